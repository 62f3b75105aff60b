// How threads wait: sleep() and wake() with a futex.
#include <pthread.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <bit>
#include <cerrno>
#include <climits>
#include <ctime>

#include "io/system/system.hpp"

namespace valkeyxx::io::system {
namespace {

// From <linux/futex.h>, which Alpine has in a package of its own.
constexpr int private_wait_bitset = 128 | 9;
constexpr int private_wake_bitset = 128 | 10;

// The number of a thread as long as it lives: the lowest that is free, so that few futexes are in use.
class thread_number {
  public:
    thread_number() noexcept {
        for (std::uint32_t word = 0; word < taken.size(); ++word) {
            std::uint32_t now = taken[word].load(std::memory_order_relaxed);
            while (now != ~0U) {
                const auto bit = static_cast<std::uint32_t>(std::countr_one(now));
                if (!taken[word].compare_exchange_weak(now, now | 1U << bit, std::memory_order_relaxed)) continue;
                number_ = word * 32 + bit;
                return;
            }
        }
        static std::atomic<std::uint32_t> others{0};
        number_ = others.fetch_add(1, std::memory_order_relaxed);
        is_shared_ = true;
    }
    thread_number(const thread_number&) = delete;
    thread_number& operator=(const thread_number&) = delete;
    ~thread_number() {
        if (!is_shared_) taken[number_ / 32].fetch_and(~(1U << number_ % 32), std::memory_order_relaxed);
    }
    [[nodiscard]] std::uint32_t get() const noexcept { return number_; }

  private:
    // In a forked child, those of the parent's threads stay taken.
    static constinit std::array<std::atomic<std::uint32_t>, 32> taken;

    std::uint32_t number_ = 0;
    bool is_shared_ = false;
};
constinit std::array<std::atomic<std::uint32_t>, 32> thread_number::taken{};

timespec timespec_of(std::chrono::nanoseconds time) noexcept {
    const auto whole = std::chrono::floor<std::chrono::seconds>(time);
    timespec parts{};
    parts.tv_sec = whole.count();
    parts.tv_nsec = (time - whole).count();
    return parts;
}

}  // namespace

std::uint32_t number_of_thread() noexcept {
#ifdef __clang__
#    pragma clang diagnostic push
#    pragma clang diagnostic ignored "-Wexit-time-destructors"  // the number is free when the thread ends
#endif
    static thread_local const thread_number mine;
#ifdef __clang__
#    pragma clang diagnostic pop
#endif
    return mine.get();
}

// The futex and steady_clock both use CLOCK_MONOTONIC.
bool sleep(const std::atomic<std::uint32_t>& word, std::uint32_t expected, std::uint32_t bits,
           const std::chrono::steady_clock::time_point* deadline) noexcept {
    const timespec until = deadline != nullptr ? timespec_of(deadline->time_since_epoch()) : timespec{};
    const long failed = ::syscall(SYS_futex, &word, private_wait_bitset, expected,
                                  deadline != nullptr ? &until : nullptr, nullptr, bits);
    return failed == 0 || errno != ETIMEDOUT;
}

void wake(const void* word, std::uint32_t bits) noexcept {
    ::syscall(SYS_futex, word, private_wake_bitset, INT_MAX, nullptr, nullptr, bits);
}

// musl has no such function for the steady clock. If the time is set back, one wait only lasts as long as in lock().
bool try_lock_for(std::mutex& m, std::chrono::milliseconds time) noexcept {
    const timespec until = timespec_of(std::chrono::system_clock::now().time_since_epoch() + time);
    return ::pthread_mutex_timedlock(m.native_handle(), &until) == 0;
}

}  // namespace valkeyxx::io::system
