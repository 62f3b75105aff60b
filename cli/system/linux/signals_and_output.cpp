// Signals, stdout and sleeps on Linux.
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "cli/system/native.hpp"

namespace valkeyxx::cli::system {

namespace {

struct output_way {
    int fd = STDOUT_FILENO;
    bool is_socket = false;
};

output_way way_to_stdout() {
    struct stat facts {};
    if (::fstat(STDOUT_FILENO, &facts) != 0) return {};
    if (!S_ISFIFO(facts.st_mode)) return {.is_socket = S_ISSOCK(facts.st_mode)};
    const int own = ::open("/proc/self/fd/1", O_WRONLY | O_NONBLOCK | O_CLOEXEC);
    return {.fd = own >= 0 ? own : STDOUT_FILENO};
}

}  // namespace

blocked_signals::blocked_signals(const sigset_t& which)
    : which_{which}, descriptor_{::signalfd(-1, &which_, SFD_CLOEXEC | SFD_NONBLOCK)} {
    if (!descriptor_) throw std::system_error{errno, std::generic_category(), "cannot wait for signals"};
}

int blocked_signals::take() {
    signalfd_siginfo what{};
    return ::read(descriptor_.get(), &what, sizeof what) == sizeof what ? static_cast<int>(what.ssi_signo) : 0;
}

ssize_t write_to_stdout(std::string_view text) {
    static const output_way way = way_to_stdout();
    return way.is_socket ? ::send(way.fd, text.data(), text.size(), MSG_DONTWAIT)
                         : ::write(way.fd, text.data(), text.size());
}

// By default, a sleep ends 50 us late.
void wake_punctually() {
    ::prctl(PR_SET_TIMERSLACK, 1UL);
}

}  // namespace valkeyxx::cli::system
