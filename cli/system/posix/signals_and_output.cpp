// Signals, stdout and sleeps with the calls of POSIX.
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstddef>

#include "cli/system/native.hpp"

namespace valkeyxx::cli::system {

namespace {

bool stdout_has_reader() {
    struct stat facts {};
    return ::fstat(STDOUT_FILENO, &facts) == 0 && (S_ISFIFO(facts.st_mode) || S_ISSOCK(facts.st_mode));
}

}  // namespace

blocked_signals::blocked_signals(const sigset_t& which) : which_{which} {}

// macOS has no sigtimedwait().
int blocked_signals::take() {
    sigset_t pending{};
    if (::sigpending(&pending) != 0) return 0;
    for (int number = 1; number < NSIG; ++number) {
        if (sigismember(&which_, number) != 1 || sigismember(&pending, number) != 1) continue;
        int taken = 0;
        return ::sigwait(&which_, &taken) == 0 ? taken : 0;
    }
    return 0;
}

ssize_t write_to_stdout(std::string_view text) {
    static const bool has_reader = stdout_has_reader();
    if (!has_reader) return ::write(STDOUT_FILENO, text.data(), text.size());
    pollfd room{STDOUT_FILENO, POLLOUT, 0};
    if (::poll(&room, 1, 0) == 0) {
        errno = EAGAIN;
        return -1;
    }
    // A pipe that is ready takes this much at once.
    return ::write(STDOUT_FILENO, text.data(), std::min<std::size_t>(text.size(), PIPE_BUF));
}

void wake_punctually() {}

}  // namespace valkeyxx::cli::system
