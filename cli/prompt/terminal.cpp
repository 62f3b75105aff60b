#include "cli/prompt/terminal.hpp"

#include <poll.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <system_error>

namespace valkeyxx::cli::prompt {

namespace {

constexpr std::array handled_signals{SIGINT,  SIGWINCH, SIGTSTP, SIGTERM, SIGHUP,  SIGQUIT, SIGPIPE,
                                     SIGALRM, SIGUSR1,  SIGUSR2, SIGABRT, SIGSEGV, SIGBUS};
constexpr int gap_in_a_paste = 50;  // milliseconds

// What the signal handler shares with the program.
struct signal_state {
    termios modes_at_start{};
    std::array<struct sigaction, NSIG> actions_at_start{};
    std::atomic<bool> interrupted{false};
    std::atomic<bool> resized{false};
    std::atomic<bool> resumed{false};
};

signal_state& shared_state() {
    static constinit signal_state state;
    return state;
}

struct sigaction* action_at_start(int number) {
    return &shared_state().actions_at_start[static_cast<std::size_t>(number)];
}

// In the background, the terminal belongs to another program.
void restore_modes() {
    const pid_t foreground = ::tcgetpgrp(STDIN_FILENO);
    if (foreground < 0 || foreground == ::getpgrp()) ::tcsetattr(STDIN_FILENO, TCSANOW, &shared_state().modes_at_start);
}

// Returns only if the signal has suspended the program.
void pass_on_signal(int number) {
    termios modes{};
    ::tcgetattr(STDIN_FILENO, &modes);
    restore_modes();
    struct sigaction own {};
    ::sigaction(number, action_at_start(number), &own);
    sigset_t one{};
    sigemptyset(&one);
    sigaddset(&one, number);
    ::pthread_sigmask(SIG_UNBLOCK, &one, nullptr);
    static_cast<void>(::raise(number));  // fails only for an invalid number
    ::sigaction(number, &own, nullptr);
    ::tcsetattr(STDIN_FILENO, TCSANOW, &modes);
    shared_state().resumed = true;
}

void on_terminal_signal(int number) {
    const int saved = errno;
    if (number == SIGINT) {
        shared_state().interrupted = true;
    } else if (number == SIGWINCH) {
        shared_state().resized = true;
    } else {
        pass_on_signal(number);
    }
    errno = saved;
}

}  // namespace

bool interrupt_token::stop_requested() noexcept {
    return shared_state().interrupted;
}

terminal::terminal() {
    if (::tcgetattr(STDIN_FILENO, &shared_state().modes_at_start) != 0) {
        throw std::system_error{errno, std::generic_category(), "cannot use the terminal"};
    }
    struct sigaction own {};
    own.sa_handler = on_terminal_signal;
    own.sa_flags = SA_RESTART;
    for (const int number : handled_signals) {
        ::sigaction(number, nullptr, action_at_start(number));
        if (number == SIGINT || action_at_start(number)->sa_handler != SIG_IGN) ::sigaction(number, &own, nullptr);
    }
}

terminal::~terminal() {
    ::tcflush(STDIN_FILENO, TCIFLUSH);  // the shell would run what was pasted after QUIT
    restore_modes();
    for (const int number : handled_signals) ::sigaction(number, action_at_start(number), nullptr);
}

terminal::event terminal::wait() {
    constexpr int latest_notice = 250;  // milliseconds, of a signal that comes just before the wait
    for (;; read_more(latest_notice)) {
        if (shared_state().interrupted) return event::interrupt;
        if (shared_state().resumed.exchange(false)) return event::resumed;
        if (shared_state().resized.exchange(false)) return event::resized;
        if (!pending_.empty()) return event::input;
        if (has_ended_) return event::end;
    }
}

bool terminal::read_more(int milliseconds) {
    pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
    if (has_ended_ || ::poll(&input, 1, milliseconds) <= 0 || shared_state().interrupted) return false;
    std::array<char, 4096> part{};
    const auto count = ::read(STDIN_FILENO, part.data(), part.size());
    has_ended_ = count == 0 || (count < 0 && errno != EINTR && errno != EAGAIN);
    if (count > 0) pending_.insert(pending_.end(), part.begin(), part.begin() + count);
    return count > 0;
}

char terminal::take() {
    const char first = pending_.front();
    pending_.pop_front();
    return first;
}

const std::deque<char>& terminal::typed_ahead() {
    if (pending_.empty()) read_more(0);
    return pending_;
}

bool terminal::has_more_pasted() {
    return !pending_.empty() || read_more(gap_in_a_paste);
}

bool terminal::drop_input() {
    if (typed_ahead().empty()) return false;
    while (read_more(gap_in_a_paste)) {
    }
    const bool had_text = std::ranges::any_of(pending_, [](char c) { return c != '\r' && c != '\n'; });
    pending_.clear();
    return had_text;
}

bool terminal::take_interrupt() {
    if (!shared_state().interrupted.exchange(false)) return false;
    pending_.clear();
    return true;
}

}  // namespace valkeyxx::cli::prompt
