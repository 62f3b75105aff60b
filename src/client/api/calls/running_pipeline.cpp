#include <valkeyxx/command_stream.hpp>

#include "client/api/client_state.hpp"
#include "io/mutex.hpp"

namespace valkeyxx::detail {

// While the thread runs other code than the client's, the client may do nothing for the commands under way. So that
// time does not count for them.
struct pipeline_sequence::state {
    void came_back() noexcept { away += io::clock::now() - left_at; }
    void leaves() noexcept { left_at = io::clock::now(); }

    clients::caller caller;
    running_pipeline::state* latest = nullptr;  // nullptr: it has ended
    io::time_point left_at = io::clock::now();
    io::clock::duration away{};  // all such time so far
};

struct running_pipeline::state {
    state(client::state& whose, batch& commands, pipeline_sequence::state& part_of)
        : of{whose}, running{commands}, sequence{part_of}, waiting{*whose.engine, whose.waiters, commands} {}

    // Returns when all commands have their results.
    void wait(std::unique_lock<std::mutex>& lock) {
        if (sequence.latest == this) sequence.latest = nullptr;
        // First of all: what arrives now may lead to further steps, which need the time.
        sequence.came_back();
        if (!waiting.done()) running.postpone(sequence.away - away_before);
        // Replies that have arrived since the start are in time, even if the caller was busy with the next pipeline for
        // long.
        of.arrive(lock);
        waiting.wait(lock);
        sequence.leaves();
        has_waited = true;
    }

    bool has_waited = false;
    client::state& of;
    batch& running;
    pipeline_sequence::state& sequence;
    io::clock::duration away_before{};
    clients::waiting_batch waiting;
};

pipeline_sequence::pipeline_sequence() : state_{std::make_unique<state>()} {}
pipeline_sequence::~pipeline_sequence() = default;

running_pipeline::running_pipeline(client& c, const pipeline& commands, pipeline_result& into,
                                   pipeline_sequence& part_of) {
    client::state& of = *c.state_;
    pipeline_sequence::state& sequence = *part_of.state_;
    state_ = std::make_unique<state>(of, batch::of(into), sequence);
    auto lock = io::locked(of.engine->mutex());
    if (sequence.latest != nullptr && sequence.latest->running.must_end_before(commands)) sequence.latest->wait(lock);
    sequence.came_back();
    state_->away_before = sequence.away;
    of.start(lock, commands, into, state_->waiting, &sequence.caller);
    sequence.latest = state_.get();
    sequence.leaves();
}

running_pipeline::~running_pipeline() {
    auto lock = io::locked(state_->of.engine->mutex());
    if (!state_->has_waited) state_->wait(lock);
}

}  // namespace valkeyxx::detail
