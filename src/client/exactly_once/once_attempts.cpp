#include "client/exactly_once/once_attempts.hpp"

#include <algorithm>
#include <new>

#include "client/engine/engine.hpp"
#include "client/exactly_once/once_calls.hpp"
#include "features/exactly_once/once_member.hpp"

namespace valkeyxx::clients {

std::chrono::milliseconds time_left(io::time_point deadline) noexcept {
    constexpr std::chrono::milliseconds longest_call = std::chrono::hours{24};
    return std::min(std::chrono::duration_cast<std::chrono::milliseconds>(deadline - io::clock::now()), longest_call);
}

auto once_attempts::begin_attempt(routing::node_id node, int protocol) -> script_call {
    // A request may run this long after its deadline, so that small differences between the clocks do not matter.
    constexpr std::chrono::milliseconds tolerance{100};
    dialogue_.begin_attempt(
        {.node = node,
         .latest = io::unix_time() + time_left(place_.whole->deadline()) + once_of(engine_).ahead(node) + tolerance,
         .protocol = protocol,
         .in_order = once_order::follows(place_),
         .in_doubt = place_.call->may_have_run_before(),
         .may_be_proxy = engine_.connect_state_of(node).may_be_proxy == true});
    return {.digest = dialogue_.script().digest, .bytes = dialogue_.bytes()};
}

std::pair<std::string, std::string_view> once_attempts::with_script() const {
    auto whole = features::with_script(dialogue_.bytes(), dialogue_.script());
    return {std::move(whole.head), whole.tail};
}

void once_attempts::run_after(const wrapped_command& earlier) {
    dialogue_.request().run_after(static_cast<const once_attempts&>(earlier).dialogue_.request());
}

std::optional<std::string_view> once_attempts::refusal_in(reply_view reply) noexcept try {
    return dialogue_.refusal_in(reply);
} catch (const std::bad_alloc&) {
    return reply[1].text();  // The replies that came with the error are lost.
}

bool once_attempts::is_refusal(std::string_view error) const noexcept {
    return features::is_refusal_of_script(error);
}

// Another attempt helps if the clocks differ, if the request has another form now, or if the call before it has not
// run.
auto once_attempts::refused(std::string_view error) -> next_step {
    const request& call = *place_.call;
    const bool has_changed = dialogue_.refused(error);
    const auto clock = features::read_clock_error(error);
    if (clock) once_of(engine_).learn_clock(call.route.attempt.at(), *clock - io::unix_time());
    if (clock || has_changed || (features::is_order_error(error) && call.has_caller())) return next_step::start_over;
    // If it skips its record, the once_call then sends the command without one.
    const bool skips_record = features::skips_record_after(call.facts(), error);
    return (skips_record || features::is_proxy_error(error)) && !call.may_have_run_before() ? next_step::not_run
                                                                                            : next_step::as_usual;
}

// While the server refuses writes, it does not write the record again, so WAIT would count for nothing.
auto once_attempts::effect_of(reply_view reply) const noexcept -> effect {
    const auto status = features::status_of(reply);
    const bool is_refused = status == features::once_status::refused;
    if (features::has_not_renewed(reply) || (is_refused && place_.call->waited.has_run)) return effect::not_replicated;
    const bool has_not_run = !status || is_refused || (is_single() && features::reply_in(reply).is_error());
    return has_not_run ? effect::none : effect::replicated;
}

void once_attempts::repeats_after_reply() {
    unconfirmed_.reset();
    dialogue_.answered(place_.call->answered_by());
}

// Without the record, the client cannot tell whether the server still has the effect of the write.
bool once_attempts::is_loss(std::string_view error) const noexcept {
    return features::is_gone_error(error);
}

}  // namespace valkeyxx::clients
