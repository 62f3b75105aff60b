// The state is global, since signal handlers use it.
#include "cli/top/screen.hpp"

#include <poll.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <system_error>

#include "cli/output/show.hpp"

namespace valkeyxx::cli::top {
namespace {

// The alternate screen, without a cursor and without wrapping; and back.
constexpr std::string_view enter_screen = "\x1b[?1049h\x1b[?25l\x1b[?7l";
constexpr std::string_view leave_screen = "\x1b[m\r\n\x1b[?7h\x1b[?25h\x1b[?1049l";

constexpr std::array handled_signals{SIGTSTP, SIGCONT, SIGWINCH, SIGINT,  SIGTERM, SIGHUP,  SIGQUIT,
                                     SIGABRT, SIGSEGV, SIGBUS,   SIGFPE,  SIGILL,  SIGTRAP, SIGPIPE,
                                     SIGALRM, SIGUSR1, SIGUSR2,  SIGXCPU, SIGXFSZ};

using signal_action = struct sigaction;

std::array<signal_action, NSIG> earlier_actions{};
termios earlier_settings{};
std::atomic<signal_wait*> to_wake{nullptr};
std::atomic<bool> is_entered{false};
std::atomic<bool> is_outdated{false};
std::atomic<bool> wants_suspension{false};

signal_action* earlier_action(int number) {
    return &earlier_actions[static_cast<std::size_t>(number)];
}

std::string_view variable(const char* name) {
    const char* const text = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): see terminal_abilities()
    return text != nullptr ? text : "";
}

// By its name, since the locale of an SSH client need not be installed here.
bool has_utf8_locale() {
    for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
        const auto locale = variable(name);
        if (!locale.empty()) return locale.find("UTF") != locale.npos || locale.find("utf") != locale.npos;
    }
    return false;
}

bool is_in_background() {
    const pid_t owner = ::tcgetpgrp(STDIN_FILENO);
    return owner > 0 && owner != ::getpgrp();
}

// Sets the mode each time: after SIGSTOP, the shell has set its own.
void enter() {
    const bool is_new = !is_entered;
    if (is_new && ::tcgetattr(STDIN_FILENO, &earlier_settings) != 0) {
        throw std::system_error{errno, std::generic_category(), "cannot use the terminal"};
    }
    is_entered = true;
    termios single_keys = earlier_settings;
    single_keys.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
    single_keys.c_iflag &= ~static_cast<tcflag_t>(IXON);
    single_keys.c_cc[VMIN] = 0;
    single_keys.c_cc[VTIME] = 0;
    ::tcsetattr(STDIN_FILENO, TCSANOW, &single_keys);  // if the terminal is gone, writing reports it
    if (is_new) write_result(enter_screen);
}

// Safe in a signal handler. Errors mean that the terminal is gone.
void leave() {
    if (!is_entered.exchange(false)) return;
    if (!is_in_background()) ::tcsetattr(STDIN_FILENO, TCSANOW, &earlier_settings);
    pollfd room{STDOUT_FILENO, POLLOUT, 0};
    if (::poll(&room, 1, 1000) == 0) return;
    [[maybe_unused]] const auto written = ::write(STDOUT_FILENO, leave_screen.data(), leave_screen.size());
}

void raise_unhandled(int number) {
    leave();
    ::sigaction(number, earlier_action(number), nullptr);
    static_cast<void>(::raise(number));  // the number is valid
}

void on_signal(int number) {
    const int earlier_error = errno;
    if (number == SIGTSTP || number == SIGCONT || number == SIGWINCH) {
        if (number != SIGWINCH) wants_suspension = number == SIGTSTP;
        is_outdated = true;
        if (signal_wait* const waiting = to_wake) waiting->wake();
    } else {
        raise_unhandled(number);
    }
    errno = earlier_error;
}

void handle(int number) {
    ::sigaction(number, nullptr, earlier_action(number));
    if (earlier_action(number)->sa_handler == SIG_IGN) return;
    signal_action action{};
    action.sa_handler = on_signal;
    action.sa_flags = SA_RESTART;
    ::sigaction(number, &action, nullptr);
}

}  // namespace

std::optional<abilities> terminal_abilities() {
    if (::isatty(STDIN_FILENO) == 0 || ::isatty(STDOUT_FILENO) == 0 || variable("TERM") == "dumb") return std::nullopt;
    // The fonts of the Linux console lack most of the bars.
    return abilities{.colours = variable("NO_COLOR").empty(), .utf8 = has_utf8_locale() && variable("TERM") != "linux"};
}

screen::screen(abilities of_terminal, signal_wait& main_thread) : abilities_{of_terminal} {
    to_wake = &main_thread;
    for (const int number : handled_signals) handle(number);
}

screen::~screen() {
    leave();
    for (const int number : handled_signals) ::sigaction(number, earlier_action(number), nullptr);
    to_wake = nullptr;
}

bool screen::needs_drawing() {
    if (wants_suspension.exchange(false)) {
        raise_unhandled(SIGTSTP);
        handle(SIGTSTP);
    }
    return is_outdated.exchange(false);
}

window screen::size() {
    winsize told{};
    if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &told) != 0 || told.ws_col == 0 || told.ws_row == 0) return {};
    return {told.ws_col, told.ws_row};
}

void screen::draw(const std::vector<text_line>& lines) const {
    if (is_in_background()) return;
    enter();
    const int columns = size().columns;
    std::string frame = "\x1b[H";
    for (const text_line& one : lines) {
        if (&one != lines.data()) frame += "\r\n";
        frame += one.text(abilities_);
        if (one.width() < columns) frame += "\x1b[K";  // in a full line, it would erase the last character
    }
    write_result(frame);
}

int screen::keyboard() {
    return is_entered && !is_in_background() ? STDIN_FILENO : -1;
}

std::optional<std::string> screen::read_keys() {
    std::array<char, 256> bytes{};
    const auto count = ::read(STDIN_FILENO, bytes.data(), bytes.size());
    if (count > 0) return std::string{bytes.data(), static_cast<std::size_t>(count)};
    if (::isatty(STDIN_FILENO) == 0) return std::nullopt;
    return "";  // Ctrl-Z discards what was typed
}

}  // namespace valkeyxx::cli::top
