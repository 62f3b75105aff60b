// What the program does differently on each operating system. The folders linux/ and posix/ each implement all of it.
#pragma once

#include <sys/types.h>

#include <csignal>
#include <memory>
#include <string>
#include <string_view>

#include "testing/system/socket.hpp"

namespace valkeyxx::cli::system {

using testing::unique_fd;

/// Receives signals that all threads block. For the main thread.
class blocked_signals {
  public:
    /// Throws std::system_error.
    explicit blocked_signals(const sigset_t& which);

    /// Readable when one has arrived; -1 if the system has nothing of the kind.
    [[nodiscard]] int descriptor() const { return descriptor_.get(); }
    /// The number of one that has arrived, or 0. Does not wait.
    int take();

  private:
    sigset_t which_;
    unique_fd descriptor_{};
};

/// As write(2) to stdout, but fails with EAGAIN instead of waiting for the reader of a pipe or socket. It leaves
/// O_NONBLOCK of stdout alone, which would also apply to other programs that write there.
ssize_t write_to_stdout(std::string_view text);

/// Makes sleeps of the calling thread end as punctually as the system can.
void wake_punctually();

/// A Unix socket that programs of the same user find by its name, and that leaves nothing behind. Its connections are
/// non-blocking streams.
class private_listener {
  public:
    /// Throws std::system_error.
    explicit private_listener(const std::string& name);

    /// Readable when a connection waits.
    [[nodiscard]] int descriptor() const { return socket_.get(); }
    /// Empty if none waits, or if it is from another user.
    unique_fd accept();

  private:
    std::shared_ptr<void> place_{};  // where the socket has its name, if that is in the file system
    unique_fd socket_{};
};

/// Empty if this user has no private_listener of that name.
unique_fd connect_privately(const std::string& name);

}  // namespace valkeyxx::cli::system
