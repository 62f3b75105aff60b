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

std::array<std::string_view, 2> once_attempts::begin_attempt(routing::node_id node, int protocol, bool is_whole) {
    // A request may run this long after its deadline, so that small differences between the clocks do not matter.
    constexpr std::chrono::milliseconds tolerance{100};
    history_ = history_of(node);
    dialogue_.begin_attempt(
        {.node = node,
         .latest = io::unix_time() + time_left(place_.whole->deadline()) + once_of(engine_).ahead(node) + tolerance,
         .protocol = protocol,
         .in_doubt = place_.call->may_have_run_before(),
         .peer = once_of(engine_).peer_at(node),
         .history = history_,
         .is_overtaken = overtaken_.has_value()});
    once_calls::attempt_room& room = once_of(engine_).room;
    room.records.clear();
    release_earlier_records();
    for (const request* const call : earlier()) {
        const auto& other = static_cast<const once_attempts&>(*call->wrapped());
        room.records.push_back(other.mark_ ? other.mark_.get() : &other.dialogue_.request().record());
        if (other.reserved_) once_of(engine_).records.keep(earlier_records_.emplace_back(*other.reserved_));
    }
    names_others_ = !room.records.empty();
    const features::once_head head{
        .earlier = room.records, .mark = mark_.get(), .has_keys = dialogue_.passes_keys(), .is_whole = is_whole};
    return {dialogue_.request().head(head, dialogue_.script(), room.head), dialogue_.request().tail()};
}

void once_attempts::release_earlier_records() noexcept {
    for (const reservation& each : earlier_records_) once_of(engine_).records.give_back(each);
    earlier_records_.clear();
}

// A record for any slot is in slot 0.
void once_attempts::note_record() const noexcept {
    once_of(engine_).note_record();
    if (has_record_elsewhere_ && place_.call->facts().slot != 0) engine_.order().once_calls().trust_other_slots();
}

std::size_t once_attempts::history_of(routing::node_id node) const noexcept {
    return engine_.connect_state_of(node).offsets.history();
}

std::span<const request* const> once_attempts::earlier() {
    std::vector<const request*>& calls = once_of(engine_).room.calls;
    place_.find_earlier(calls);
    return calls;
}

std::optional<std::string_view> once_attempts::refusal_in(reply_view reply) noexcept try {
    return dialogue_.refusal_in(reply);
} catch (const std::bad_alloc&) {
    return reply[1].text();  // The replies that came with the error are lost.
}

bool once_attempts::is_refusal(std::string_view error) const noexcept {
    return features::is_refusal_of_script(error) || features::is_without_scripts(error) ||
           features::is_slot_refusal(error);
}

bool once_attempts::is_due_to_sharing(std::string_view error) const noexcept {
    const bool can_be_overtaken = !place_.call->is_confirmed() && !engine_.is_synchronous();
    if (shared_by_ != nullptr && can_be_overtaken && features::fails_if_overtaken(error)) return true;
    const bool is_for_slots_of_pipeline = has_record_elsewhere_ && features::is_group(dialogue_.form());
    const bool slot_moves =
        shared_by_ != nullptr && once_of(engine_).has_seen_moving_slot(engine_.time_of_call(*place_.whole));
    if (shared_by_ != nullptr || is_for_slots_of_pipeline) return features::ends_sharing(error, slot_moves);
    return has_record_elsewhere_ ? features::is_slot_refusal(error)
                                 : dialogue_.request().joins_keys() && features::is_proxy_error(error);
}

// Another attempt helps if the clocks differ, if the server has another history than when it answered the call, if the
// request has another form now, or if the call before it has not run.
auto once_attempts::refused(std::string_view error) -> next_step {
    const request& call = *place_.call;
    is_refused_ = false;
    const auto clock = features::read_clock_error(error);
    if (clock) {
        const routing::node_id node = call.route.attempt.at();
        once_calls& all = once_of(engine_);
        all.learn_clock(node, dialogue_.corrected_estimate(all.ahead(node), *clock, io::unix_time()));
    }
    const bool has_changed = dialogue_.refused(error);
    const bool has_lost_it = features::is_gone_error(error) && history_of(call.route.attempt.at()) != history_;
    if (clock || has_lost_it) return next_step::start_over;
    if (is_due_to_sharing(error) && !call.may_have_run_before()) {
        if (features::is_slot_refusal(error)) once_of(engine_).note_slot_refusal();
        if (features::is_moving_slot_error(error)) once_of(engine_).note_moving_slot();
        if (features::is_lost_script(error) && call.wire.on->forget_scripts_before(call))
            engine_.order().doubt_scripts_on(*call.wire.on);
        is_refused_ = true;
        return next_step::not_run;
    }
    // An earlier call for several slots may have its record where a proxy does not let this one look.
    if (has_changed || features::is_order_error(error) || (names_others_ && features::is_slot_refusal(error)))
        return next_step::retry;
    is_refused_ = true;
    // The once_call then sends the call of a pattern without its record.
    const bool skips_record = features::is_of_pattern(call.facts()) && features::is_moving_slot_error(error);
    return (skips_record || features::is_proxy_error(error)) && !call.may_have_run_before() ? next_step::not_run
                                                                                            : next_step::as_usual;
}

// While the server refuses writes, it does not write the record again, so WAIT would count for nothing.
auto once_attempts::effect_of(reply_view reply) noexcept -> effect {
    history_ = history_of(place_.call->answered_by());
    const auto status = features::status_of(reply);
    const bool is_refused = status == features::once_status::refused;
    if (features::has_not_renewed(reply) || (is_refused && place_.call->waited.has_run)) return effect::not_replicated;
    if (is_refused) return effect::perhaps_none;  // a script that has got by without writes
    if (status && shared_by_ != nullptr && !shared_by_->end_failed_calls(features::reply_in(reply)))
        return effect::none;
    const bool has_not_run = !status || (is_single() && features::has_failed(features::reply_in(reply)));
    return has_not_run ? effect::none : effect::replicated;
}

void once_attempts::repeats_after_reply() {
    unconfirmed_.reset();
    overtaken_.reset();  // it has run before the later command
    dialogue_.answered(place_.call->answered_by(), history_);
}

// Without the record, the client cannot tell whether the server still has the effect of the write.
bool once_attempts::is_loss(std::string_view error) const noexcept {
    return features::is_gone_error(error);
}

}  // namespace valkeyxx::clients
