// The signals stay blocked, and are fetched after each poll().
#include "cli/common/signal_wait.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <limits>
#include <system_error>

namespace valkeyxx::cli {

namespace {

constexpr std::array ending_signals{SIGINT, SIGTERM, SIGHUP};

std::atomic<int> reported_signal{0};  // the first one that wait() has reported; 0: none

void end_program_by(int number) {
    sigset_t one{};
    sigemptyset(&one);
    sigaddset(&one, number);
    ::pthread_sigmask(SIG_UNBLOCK, &one, nullptr);
    ::raise(number);
}

sigset_t ending_set() {
    sigset_t all{};
    sigemptyset(&all);
    for (const int number : ending_signals) sigaddset(&all, number);
    return all;
}

sigset_t block_ending_signals() {
    const sigset_t all = ending_set();
    ::pthread_sigmask(SIG_BLOCK, &all, nullptr);
    return all;
}

int milliseconds_until(std::optional<signal_wait::clock::time_point> until) {
    if (!until) return -1;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(*until - signal_wait::clock::now()).count();
    return static_cast<int>(std::clamp<std::int64_t>(left, 0, std::numeric_limits<int>::max()));
}

}  // namespace

signal_wait::signal_wait() : signals_{block_ending_signals()} {}

signal_wait::reason signal_wait::wait(std::optional<clock::time_point> until, int input) {
    constexpr std::chrono::milliseconds between_looks{20};  // for signals that cannot end a poll()
    // poll() ignores -1.
    std::array<pollfd, 3> all{
        {{signals_.descriptor(), POLLIN, 0}, {woken_.descriptor().get(), POLLIN, 0}, {input, POLLIN, 0}}};
    while (true) {
        auto next_look = until;
        if (signals_.descriptor() < 0) {
            if (take_signal()) return reason::signal;
            next_look = std::min(until.value_or(clock::time_point::max()), clock::now() + between_looks);
        }
        const int ready = ::poll(all.data(), static_cast<nfds_t>(all.size()), milliseconds_until(next_look));
        if (ready < 0 && errno != EINTR) {
            throw std::system_error{errno, std::generic_category(), "cannot wait for signals"};
        }
        if (take_signal()) return reason::signal;
        if (woken_.take()) return reason::woken;
        if (ready > 0 && all[2].revents != 0) return reason::readable;
        if (ready == 0 && until && clock::now() >= *until) return reason::time;
    }
}

// Whether the first signal has arrived.
bool signal_wait::take_signal() {
    while (const int number = signals_.take()) {
        const auto now = clock::now();
        if (!first_) {
            first_ = now;
            reported_signal = number;
            return true;
        }
        if (now - *first_ < std::chrono::seconds{1}) continue;
        end_program_by(number);
    }
    return false;
}

void signal_wait::wake() noexcept {
    woken_.set();
}

void wait_for_reader(int output) {
    constexpr int tolerated = 1000;  // milliseconds
    pollfd room{output, POLLOUT, 0};
    // A signal that arrives while the reader is only slow is left to signal_wait.
    if (::poll(&room, 1, tolerated) != 0) return;
    const sigset_t ending = ending_set();
    sigset_t before{};
    ::pthread_sigmask(SIG_UNBLOCK, &ending, &before);
    do {
        // After this signal, the program would end if it did not wait for the reader.
        if (reported_signal != 0) end_program_by(reported_signal);
    } while (::poll(&room, 1, tolerated) == 0);
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace valkeyxx::cli
