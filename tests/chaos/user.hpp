// A thread that uses a client in one way, round after round, until it is stopped or told what cannot be true.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace valkeyxx::chaos {

/// Its owner calls stop() before it is destroyed.
class user {
  public:
    /// @param good_rounds  so many in a row show that the client has recovered
    explicit user(std::uint64_t good_rounds) : enough_{good_rounds} {}
    user(const user&) = delete;
    user& operator=(const user&) = delete;
    virtual ~user() = default;

    void start();
    /// Waits for the end of the round.
    void stop();
    /// The run is over: a round need not wait for its results.
    void abandon() { abandoned_ = true; }

    /// What cannot be explained; empty: everything can.
    [[nodiscard]] std::string contradiction() const;
    [[nodiscard]] bool has_recovered() const { return good_rounds_ >= enough_; }

  protected:
    using clock = std::chrono::steady_clock;

    /// Who waits for so long waits for ever.
    static clock::duration for_ever();

    /// Throws what cannot be explained. @return whether all its calls have succeeded
    virtual bool round() = 0;
    /// After the last round, when all servers are well. Throws as round() does.
    virtual void conclude() {}

    /// Makes a call that has a deadline. It is a contradiction if the call does not end.
    template <class Call>
    auto watched(const Call& call) {
        called_at_ = clock::now().time_since_epoch().count();
        auto outcome = call();
        called_at_ = 0;
        return outcome;
    }
    /// Sleeps as programs do between calls, but no longer than until stop() or until `enough` returns true.
    void rest(clock::duration time, const std::function<bool()>& enough = {}) const;
    [[nodiscard]] bool is_abandoned() const { return abandoned_; }

  private:
    void work();

    const std::uint64_t enough_;
    std::atomic<bool> over_ = false;
    std::atomic<bool> abandoned_ = false;
    std::atomic<std::uint64_t> good_rounds_ = 0;
    std::atomic<clock::rep> called_at_ = 0;  // 0: it is not in a call
    mutable std::mutex mutex_;               // of contradiction_
    std::string contradiction_;
    std::thread thread_;
};

}  // namespace valkeyxx::chaos
