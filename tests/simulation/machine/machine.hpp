// The computer on which clients run: its threads, of which one runs at a time until it waits, and freezes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "dice.hpp"
#include "machine/fiber.hpp"
#include "scheduler.hpp"

namespace valkeyxx::simulation {

class network;
class simulated_thread;

/// What a condition variable is to real threads.
class wakeup {
  public:
    /// For a thread. False: the deadline has passed, and the condition does not hold.
    template <class Condition>
    bool wait_until(time_point deadline, Condition holds) {
        while (!holds()) {
            if (scheduler::now() >= deadline) return false;
            sleep_until(deadline);
        }
        return true;
    }
    template <class Condition>
    void wait(Condition holds) {
        wait_until(time_point::max(), holds);
    }
    /// Returns after notify() or at the deadline; later if the machine is frozen.
    void sleep_until(time_point deadline);
    void notify();

  private:
    std::vector<simulated_thread*> sleepers_;
};

class simulated_thread : public std::enable_shared_from_this<simulated_thread> {
  public:
    explicit simulated_thread(task<> body) : fiber_{std::move(body)} {}

    [[nodiscard]] bool finished() const noexcept { return fiber_.finished(); }
    /// For another thread. False: the deadline has passed.
    bool join_until(time_point deadline) {
        return ended_.wait_until(deadline, [this] { return finished(); });
    }

  private:
    friend class machine;

    fiber fiber_;
    wakeup ended_;
    std::uint64_t turns_ = 0;  // an event that was to wake it before its last turn is outdated
};

/// One at a time in each real thread, like the scheduler.
class machine {
  public:
    machine(scheduler& time, network& net, dice& random) noexcept : time_{time}, net_{net}, random_{random} {
        latest = this;
    }
    machine(const machine&) = delete;
    machine& operator=(const machine&) = delete;
    ~machine() { latest = nullptr; }

    [[nodiscard]] static machine& current() noexcept { return *latest; }
    [[nodiscard]] scheduler& time() noexcept { return time_; }
    [[nodiscard]] network& net() noexcept { return net_; }
    [[nodiscard]] dice& random() noexcept { return random_; }

    std::shared_ptr<simulated_thread> start_thread(task<> body);
    /// Null: the scheduler itself runs.
    [[nodiscard]] simulated_thread* this_thread() const noexcept { return running_; }
    [[nodiscard]] std::size_t unfinished_threads() const noexcept { return unfinished_.size(); }
    /// For a thread.
    void sleep_for(duration time);

    /// No thread runs for so long. The kernel still receives what arrives.
    void freeze(duration length) noexcept;
    [[nodiscard]] bool frozen() const noexcept { return scheduler::now() < frozen_until_; }

  private:
    friend class wakeup;

    void pause_until(time_point deadline);
    void wake_at(time_point when, simulated_thread& who);
    void run(simulated_thread& who);

    static inline thread_local machine* latest = nullptr;

    scheduler& time_;
    network& net_;
    dice& random_;
    std::vector<std::shared_ptr<simulated_thread>> unfinished_;
    simulated_thread* running_ = nullptr;
    time_point frozen_until_{};
};

}  // namespace valkeyxx::simulation
