#include "client/connection/lifecycle/pop_ending.hpp"

#include <new>

#include "client/connection/connection.hpp"
#include "routing/own_queries.hpp"
#include "routing/retry/redirect.hpp"

namespace valkeyxx::clients {

// A pop that waits for replicas could not send its WAIT any more, so it would fail even with an element.
bool pop_ending::begin(const error& why, ended_by whom) noexcept {
    if (has_begun()) return true;
    const request* const pop = owner_.ready() && owner_.has_one_user() ? pops_.in_flight() : nullptr;
    if (pop == nullptr || !features::is_blocking_pop(pop->facts()) || pop->order.after_multi || pop->is_confirmed() ||
        !owner_.has_sent(*pop))
        return false;
    const features::block_end steps{io::clock::now(),
                                    {.sent = pops_.written_at(),
                                     .round_trip = owner_.round_trip(),
                                     .longest_wait = context_.settings().suspect_after}};
    state_ = state{.steps = steps, .why = why, .whom = whom};
    context_.timers().add(*this, steps.due());
    return true;
}

void pop_ending::look(io::time_point now) noexcept {
    constexpr int most_reads = 1024;  // enough to empty any socket
    if (!state_) return;
    const auto self = owner_.shared_from_this();
    owner_.or_fail([this] { owner_.look(most_reads); });
    if (!state_) return;
    using step = features::block_end::step;
    const step next = state_->steps.next(now, !in_.is_idle());
    if (next == step::give_up) return finish();
    context_.timers().add(*this, state_->steps.due());
    if (next == step::end_sending) end_sending();
}

// A server reads each connection once in a round of its event loop, and writes replies at the end of the round. If it
// found the end of the stream in the round that brings an element, it would drop the reply. With a PING to read first,
// it finds the end in the next round.
void pop_ending::end_sending() noexcept {
    try {
        out_.reserve(1);
        out_.add_own(routing::query_of(routing::question::ping).bytes, protocol::entry_kind::wake);
    } catch (const std::bad_alloc&) {
        // the block must end all the same
    }
    out_.flush();
    if (!state_) return;
    state_->has_ended_sending = !out_.unwritable();
    out_.end_sending();
}

// The pop goes on like one that was not sent: after disconnect() on another connection, and otherwise not at all. An
// error that is no refusal may come from a proxy, or from a module that has done a part of its work.
void pop_ending::answered_in_vain(request& pop, reply_view reply) noexcept {
    if (!state_) return;
    const bool may_have_run = reply.is_error() && routing::read_rejection(reply.text()) == routing::rejection::none;
    const auto self = owner_.shared_from_this();
    const state was = *state_;
    const connection_end how{.why = was.why,
                             .node = owner_.node(),
                             .since = owner_.ready_at(),
                             .by_server = false,
                             .served = true,
                             .by_user = was.whom == ended_by::user,
                             .was_ready = true};
    pop.move_to(request::place::nowhere);
    finish();
    const casualty one{.who = &pop, .sent = may_have_run};
    context_.request_listener().lost({&one, 1}, how);
}

void pop_ending::closed_by_peer() noexcept {
    if (state_) state_->is_closed = true;
    finish();
}

void pop_ending::finish() noexcept {
    if (!state_) return;
    const state was = *state_;  // fail() resets it
    owner_.fail(was.why, was.whom);
}

void pop_ending::reset() noexcept {
    timer_queue::remove(*this);
    state_.reset();
}

}  // namespace valkeyxx::clients
