// The functions for files that Linux and the other POSIX systems share.
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>

#include "io/system/system.hpp"

namespace valkeyxx::io::system {
namespace {

class open_file {
  public:
    explicit open_file(const std::string& path) noexcept
        : fd_{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)} {}
    open_file(const open_file&) = delete;
    open_file& operator=(const open_file&) = delete;
    ~open_file() {
        if (fd_ >= 0) ::close(fd_);
    }

    /// Negative: it could not be opened, and errno says why.
    [[nodiscard]] int fd() const noexcept { return fd_; }

  private:
    int fd_;
};

}  // namespace

file_version version_of(const std::string& path) {
    struct stat s {};
    if (::stat(path.c_str(), &s) != 0) return {};
#ifdef __APPLE__
    const timespec changed = s.st_ctimespec;
#else
    const timespec changed = s.st_ctim;
#endif
    return {.seconds = changed.tv_sec, .nanoseconds = changed.tv_nsec, .number = s.st_ino, .size = s.st_size};
}

file_contents read_regular_file(const std::string& path, std::size_t most) {
    const auto failed = [] { return file_contents{.failure = {errno, std::generic_category()}}; };
    const open_file file{path};
    struct stat status {};
    if (file.fd() < 0 || ::fstat(file.fd(), &status) != 0) return failed();
    if (S_ISDIR(status.st_mode)) return {.is = file_contents::kind::directory};
    if (!S_ISREG(status.st_mode)) return {.is = file_contents::kind::other};
    file_contents all;
    std::array<char, 4096> part;
    while (all.bytes.size() <= most) {
        const ssize_t got = ::read(file.fd(), part.data(), part.size());
        if (got == 0) break;
        if (got > 0) {
            all.bytes.append(part.data(), static_cast<std::size_t>(got));
        } else if (errno != EINTR) {
            return failed();
        }
    }
    return all;
}

bool is_pipe(const std::string& path) noexcept {
    struct stat status {};
    return ::stat(path.c_str(), &status) == 0 && S_ISFIFO(status.st_mode);
}

// A read returns 0 whenever the pipe has no writer: also before the first one has come.
file_contents read_pipe(const std::string& path, std::size_t most, pipe_limits limits) {
    constexpr int slice_ms = 10;
    const auto failed = [](int why) { return file_contents{.failure = {why, std::generic_category()}}; };
    const auto began = std::chrono::steady_clock::now();
    const open_file file{path};
    if (file.fd() < 0) return failed(errno);
    file_contents all{.is = file_contents::kind::pipe};
    std::array<char, 4096> part;
    for (bool had_writer = false; all.bytes.size() <= most;) {
        const ssize_t got = ::read(file.fd(), part.data(), part.size());
        if (got < 0 && errno != EAGAIN && errno != EINTR) return failed(errno);
        if (got == 0 && had_writer) break;
        const auto waited = std::chrono::steady_clock::now() - began;
        if (got == 0 && waited > limits.for_writer) return {.is = file_contents::kind::pipe_without_writer};
        if (waited > limits.for_end) return failed(ETIMEDOUT);
        if (got > 0) all.bytes.append(part.data(), static_cast<std::size_t>(got));
        pollfd news{.fd = file.fd(), .events = POLLIN, .revents = 0};
        had_writer = ::poll(&news, 1, slice_ms) > 0 || got != 0 || had_writer;
    }
    return all;
}

std::optional<std::vector<std::string>> stored_authorities() {
    return std::nullopt;
}

}  // namespace valkeyxx::io::system
