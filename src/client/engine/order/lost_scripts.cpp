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

// See once_order. In a client with `repeat_policy::exactly_once`, the calls that it overtakes are wrapped, too.
bool is_ordered_by_server(const engine& e, const request& r) noexcept {
    return r.is_wrapped() && (e.runs_once() || r.has_waiting_siblings());
}

// Then the server may run it, although it has refused the last attempt of the call before it.
bool follows_earlier_attempt(const request& wrapped) noexcept try {
    return std::ranges::any_of(wrapped.wrapped()->earlier(), [](const request* r) { return r->may_have_record(); });
} catch (const std::bad_alloc&) {
    return true;
}

bool was_refused(const request& r, reply_view reply) {
    if (!reply.is_error()) return r.is_wrapped() && r.wrapped()->refusal_in(reply);
    return (r.is_wrapped() && r.wrapped()->is_refusal(reply.text())) ||
           routing::read_error_of(r.facts(), reply.text(), retry_on::everything).kind != routing::rejection::none;
}

// A wrapped write cannot pass a wrapped request: see once_order.
bool has_given_up_write_for(engine& e, const request& r, bool also_wrapped) {
    const abandoned_writes& given_up = e.recovery().abandoned();
    if (const auto keys = named_keys_of(r); !keys.empty())
        return std::ranges::any_of(
            keys, [&](routing::key_id key) { return given_up.have_key_on(*r.wire.on, key, also_wrapped); });
    return given_up.precede_on(*r.wire.on, r.route.attempt.ordered_by());
}

// If it ran again. The client does not read the reply to a write that it has given up.
bool could_see_later_write(engine& e, const request& read) {
    return has_given_up_write_for(e, read, !e.order().refuses_wrapped_writes_after(read));
}

}  // namespace

bool must_not_run_late(const engine& e, const request& r) noexcept {
    return e.runs_once() && r.is_confirmed() && !r.is_wrapped() && routing::harmful_twice(r.facts()) &&
           !r.own().repeatable();
}

bool wait_for_later_calls(engine& e, request& refused) {
    connection& on = *refused.wire.on;
    if (e.has_waiters() || on.has_one_user() || !refused.route.attempt.is_ordered()) return true;
    refused.order.lacks_script = refused.keeps_order_with_calls();
    // These writes have named it, or have waited for its reply.
    const bool is_first = refused.is_wrapped() && ((e.runs_once() && refused.is_confirmed()) ||
                                                   (refused.has_caller() && refused.order.caller->timed_out != 0));
    if (refused.order.lacks_script && !is_first && has_given_up_write_for(e, refused, !refused.is_wrapped())) {
        if (!refused.may_have_record()) {
            e.order().end_overtaken(refused);
            return false;
        }
        refused.order.lacks_script = false;
        slot_order::limit_to_record(refused);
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
    if (!later.order.behind_lost_script || (is_ordered_by_server(e, later) && !follows_earlier_attempt(later))) return;
    const bool is_read = routing::second_run_of(later.facts()) == routing::second_run::reads;
    if (!is_read && later.keeps_order_with_calls()) e.order().fail_lost_scripts_before(later);
}

bool runs_after_lost_script(engine& e, request& later, reply_view reply) noexcept try {
    if (was_refused(later, reply)) return false;
    later.order.behind_lost_script = false;
    if (!later.keeps_order_with_calls() || !e.order().follows_lost_script(later)) return false;
    const bool is_read = routing::second_run_of(later.facts()) == routing::second_run::reads;
    if (!is_read || reply.is_error() || could_see_later_write(e, later)) {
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
