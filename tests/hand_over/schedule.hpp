// Runs threads one at a time and, run by run, in every order that matters: at each pause any thread may go on that can.
//
// Time passes only when nobody can. The order of a run follows from its choices alone, and up to `preemptions` times a
// thread is stopped though it could go on: nearly all faults of this kind need two at most.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <mutex>
#include <random>
#include <string>
#include <thread>
#include <vector>

namespace valkeyxx::model {

class schedule {
  public:
    using time = std::int64_t;
    static constexpr time never = std::numeric_limits<time>::max();

    /// Keeps this thread, and those that it makes, on one processor: they hand over ten times as fast.
    /// @param sample  0: every order. Else so many of them at random, the same each time
    explicit schedule(int preemptions, int sample = 0);

    /// Prepares the next run; false: all orders have been tried.
    bool next();
    /// A thread for this run. Before go() they wait; one that is made by another one goes on when it is chosen.
    void add(std::string name, std::function<void()> body);
    /// Returns when all threads have ended.
    void go();

    /// Called by a thread: others may go on. Returns when `ready` says so (true) or the time has come (false). Ends the
    /// program if nobody can ever go on, with what each thread waits for.
    bool pause(const char* what, const std::function<bool()>& ready, time until = never);
    [[nodiscard]] time now() const noexcept { return now_; }
    [[nodiscard]] int runs() const noexcept { return runs_; }
    /// Ends the program with the choices of this run.
    [[noreturn]] void fail(const std::string& why) const;

  private:
    struct member {
        std::string name;
        const char* waits_for = "its turn";
        std::function<bool()> ready = [] { return true; };
        time until = never;
        bool over = false;
        std::condition_variable turn = {};
        std::thread thread = {};
    };
    struct choice {
        std::size_t taken = 0;
        std::size_t of = 1;
    };

    [[nodiscard]] std::vector<std::size_t> able() const;
    void hand_on(std::size_t from);
    std::size_t choose(const std::vector<std::size_t>& able);

    const int most_;
    const int sample_;
    std::mt19937 dice_;
    int runs_ = 0;
    time now_ = 0;
    std::mutex mutex_;
    std::condition_variable end_;
    std::vector<std::unique_ptr<member>> members_;
    std::size_t current_ = 0;
    std::vector<choice> choices_;
    std::size_t made_ = 0;
    int preemptions_ = 0;
};

/// The one that the fakes pause in.
schedule& running();
void set_running(schedule* s);

}  // namespace valkeyxx::model
