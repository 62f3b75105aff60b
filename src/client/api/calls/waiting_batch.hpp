// A pipeline that a thread waits for.
#pragma once

#include <mutex>

#include "client/api/calls/thread_scopes.hpp"
#include "client/engine/threads/leader_follower.hpp"
#include "client/pipeline/batch.hpp"

namespace valkeyxx::clients {

class waiting_batch final : public detail::batch::owner, public waiter {
  public:
    waiting_batch(engine& e, leader_follower& b, detail::batch& running)
        : engine_{e}, leader_follower_{b}, batch_{running} {}

    void batch_done() noexcept override { leader_follower_.finish(*this); }
    connection* awaited() noexcept override { return batch_.awaited(); }

    /// Returns when each command has its result. Requires the engine's lock.
    void wait(std::unique_lock<std::mutex>& lock) {
        allow_cancelling(*this);
        while (!leader_follower_.wait(lock, *this, batch_.deadline())) {
            if (takes_cancellation(*this) && !engine_.inherited()) {
                batch_.cancel();
                if (!done()) engine_.run_timers(io::clock::now());  // a pop goes on, and has a step to take
            } else {
                batch_.expire(io::clock::now());
            }
            engine_.flush_soon();  // others may wait for its room
        }
    }

  private:
    engine& engine_;
    leader_follower& leader_follower_;
    detail::batch& batch_;
};

}  // namespace valkeyxx::clients
