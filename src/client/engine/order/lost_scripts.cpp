#include "client/engine/order/lost_scripts.hpp"

#include <algorithm>
#include <memory>
#include <new>

#include "client/connection/connection.hpp"
#include "client/connection/wrapped_command.hpp"
#include "client/engine/engine.hpp"
#include "routing/apart/apart_rule.hpp"
#include "routing/retry/program_error.hpp"

namespace valkeyxx::clients {
namespace {

bool keeps_order_with_calls(const request& r) noexcept {
    return r.route.attempt.is_ordered() && !r.facts().info->has(command_flags::of_pattern);
}

// The server runs such requests of one pipeline only in their order: see once_order.
bool is_ordered_by_server(const request& r) noexcept {
    return r.is_wrapped() && r.has_caller();
}

bool was_refused(const request& r, reply_view reply) {
    if (!reply.is_error()) return false;
    return (r.is_wrapped() && r.wrapped()->is_refusal(reply.text())) ||
           routing::read_error_of(r.facts(), reply.text(), retry_on::everything).kind != routing::rejection::none;
}

bool has_given_up_write_for(engine& e, const request& r) {
    return std::ranges::any_of(
        routing::slots_of(r.route.attempt.ordered_by(), r.facts(), r.bytes()),
        [&](routing::order_key slot) { return e.recovery().abandoned().precede_on(*r.wire.on, slot); });
}

}  // namespace

bool wait_for_later_calls(engine& e, request& refused) {
    connection& on = *refused.wire.on;
    if (e.has_waiters() || on.has_one_user() || !refused.route.attempt.is_ordered()) return true;
    // If an earlier attempt has run, that was in its order.
    refused.order.lacks_script = keeps_order_with_calls(refused) && !refused.may_have_run_before();
    const bool sibling_timed_out = is_ordered_by_server(refused) && refused.order.caller->timed_out != 0;
    if (refused.order.lacks_script && !sibling_timed_out && has_given_up_write_for(e, refused)) {
        e.order().end_overtaken(refused);
        return false;
    }
    if (refused.order.behind_lost_script && e.order().is_held(refused)) return true;

    // The other scripts on the connection will probably be refused, too. A read of several slots may run again.
    routing::key_marks keys;
    keys.add(refused.route.attempt.ordered_by());
    on.track_plain();
    on.for_each_in_flight([&keys](request& later) {
        later.order.behind_lost_script = true;
        if (later.facts().how == handling::script || later.is_wrapped() ||
            later.route.attempt.ordered_by() == routing::every_slot)
            keys.add(later.route.attempt.ordered_by());
    });
    if (!on.is_in_side_channel()) e.order().hold_until_answered(on.shared_from_this(), keys);
    // The requests in the side channel have to return from there, too.
    if (e.nodes().side_channel_to(on.node()) != nullptr)
        e.order().hold_until_answered(e.nodes().side_source(on.node()), keys);
    return true;
}

void may_have_passed_lost_script(engine& e, const request& later) noexcept {
    if (is_ordered_by_server(later) && later.has_waiting_siblings()) return;
    const bool is_read = routing::second_run_of(later.facts()) == routing::second_run::reads;
    if (later.order.behind_lost_script && !is_read && keeps_order_with_calls(later))
        e.order().fail_lost_scripts_before(later);
}

bool runs_after_lost_script(engine& e, request& later, reply_view reply) noexcept try {
    if (was_refused(later, reply)) return false;
    later.order.behind_lost_script = false;
    if (!keeps_order_with_calls(later) || !e.order().follows_lost_script(later)) return false;
    const bool is_read = routing::second_run_of(later.facts()) == routing::second_run::reads;
    if (!is_read || reply.is_error()) {
        e.order().fail_lost_scripts_before(later);
        return false;
    }
    if (later.facts().how == handling::cached) e.cache()->forget_request(later.bytes());
    e.order().read_again_after_script(later, std::make_unique<value>(reply));
    return true;
} catch (const std::bad_alloc&) {
    e.order().fail_lost_scripts_before(later);
    return false;
}

}  // namespace valkeyxx::clients
