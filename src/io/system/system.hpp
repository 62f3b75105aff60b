// All that the library needs of the operating system. VALKEYXX_SYSTEM chooses the folders that implement it, and also
// io/socket_watch.hpp:
//
//   linux     linux/ and unix/
//   posix     posix/, unix/ and portable/
//   windows   windows/ and portable/
//
// The `native.hpp` of the first folder includes the system's headers for sockets, defines the functions that are inline
// here, and these constants:
//
//   registers_sockets_again     Asio can release a socket, and is handed it again once it is connected
//   destroys_thread_locals      the destructor of a thread_local object may use the variables of its thread
//   path_list_separator         in variables such as SSL_CERT_DIR
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <vector>

#include "io/tcp_options.hpp"
#include "io/transfer.hpp"

struct sockaddr;

namespace valkeyxx::io::system {

// --- sockets ---
// A socket is an int everywhere: the handles of Windows have 32 significant bits. No call raises SIGPIPE.

/// A stream socket that does not block, and that other programs do not inherit. -1: see last_socket_error().
int open_socket(int family) noexcept;
void close_socket(int socket) noexcept;
/// Why the last call of this thread for a socket has failed. It compares equal to a std::errc on all systems.
std::error_code last_socket_error() noexcept;
/// Writes the address of a Unix socket, and returns its size. Requires a path of at most base::longest_socket_path.
std::size_t local_address(std::string_view path, std::span<std::byte> into) noexcept;
/// Connects a Unix socket, which succeeds or fails at once.
std::error_code connect_locally(int socket, const sockaddr* to, std::size_t size) noexcept;
/// Sets these options and TCP_NODELAY for a connected socket. Options that the system does not have are ignored.
void tune(int socket, const tcp_options& how) noexcept;

inline transfer send(int socket, std::string_view bytes) noexcept;
/// Sends the pieces one after the other, with one system call. Ignores those after the first `most_pieces`.
transfer send_gathered(int socket, std::span<const std::string_view> pieces) noexcept;
inline constexpr std::size_t most_pieces = 64;
inline transfer receive(int socket, std::span<char> into) noexcept;
/// Required once before receive_blocking(), with the same `slice`.
void allow_blocking(int socket, std::chrono::milliseconds slice) noexcept;
/// Like receive(), but waits for up to `slice`. Other threads may send meanwhile.
inline transfer receive_blocking(int socket, std::span<char> into, std::chrono::milliseconds slice) noexcept;

/// The peer has closed the connection, or its sending direction. Only Linux tells that while there is data to read.
bool has_ended(int socket) noexcept;
/// The same, or there is data before which the system does not tell.
bool may_have_ended(int socket) noexcept;
/// Ends both directions, and the waits of the event loop for this socket.
void shut_down(int socket) noexcept;
/// Ends only the direction to the peer, after what was written.
void shut_down_sending(int socket) noexcept;
/// Discards what the peer has not acknowledged, and sends a reset: at once, or when the socket is closed.
void reset_connection(int socket) noexcept;

/// The error for a result of getaddrinfo() that only this system has; none for the others. Call it at once.
std::error_code lookup_failure(int code) noexcept;

// --- threads and processes ---

/// The thread leaves signals to those of the program. Throws std::system_error if it cannot be created.
/// It may outlive all clients, so a plugin with the library stays in memory from now on, also if it is unloaded.
std::thread start_thread(std::function<void()> body);
/// Differs among the living threads as far as is cheap, and is small. Threads that share one wake each other in vain.
std::uint32_t number_of_thread() noexcept;

/// Sleeps if `word` still has the value `expected`, until wake() names the word and one of the `bits`. May also return
/// for no reason. @param deadline  nullptr: none  @returns false if it has passed
bool sleep(const std::atomic<std::uint32_t>& word, std::uint32_t expected, std::uint32_t bits,
           const std::chrono::steady_clock::time_point* deadline) noexcept;
/// `word` may have been destroyed: only its address is used.
void wake(const void* word, std::uint32_t bits) noexcept;

/// False: the time has passed, and the mutex is not locked. Some systems wait without a limit.
bool try_lock_for(std::mutex& m, std::chrono::milliseconds time) noexcept;

std::int64_t process_id() noexcept;
/// Like pthread_atfork(). Throws std::bad_alloc. A system without fork() never calls these functions.
void on_fork(void (*before)(), void (*in_parent)(), void (*in_child)());

// --- files ---
// On Windows, paths are in UTF-8.

/// What changes if a file is written or replaced, or if a directory gets or loses a file.
struct file_version {
    std::int64_t seconds = 0;  ///< of the last change, also if the modification time is old
    std::int64_t nanoseconds = 0;
    std::uint64_t number = 0;
    std::int64_t size = 0;
    bool operator==(const file_version&) const = default;
};
/// Follows symbolic links. All numbers are 0 for a missing file.
file_version version_of(const std::string& path);

struct file_contents {
    enum class kind : std::uint8_t { regular, directory, pipe, pipe_without_writer, other };
    std::error_code failure{};
    kind is = kind::regular;
    std::string bytes{};  ///< only of a regular file or a pipe
};
/// Stops once it has more than `most` bytes. Does not wait for the writer of a pipe.
file_contents read_regular_file(const std::string& path, std::size_t most);

/// Does not open the file. Always false on Windows.
bool is_pipe(const std::string& path) noexcept;
struct pipe_limits {
    std::chrono::milliseconds for_writer;  ///< until a program has opened the pipe to write to it
    std::chrono::milliseconds for_end;     ///< until it has closed it; then the failure is `timed_out`
};
/// Stops once it has more than `most` bytes. Requires is_pipe().
file_contents read_pipe(const std::string& path, std::size_t most, pipe_limits limits);

// --- the rest ---

/// A time of std::chrono::steady_clock that is at most 10 ms old, if that is cheaper to read.
inline std::chrono::steady_clock::time_point recent_time() noexcept;
/// Advice for a block that is aligned to 2 MiB. A system may ignore it.
void use_large_pages(char* block, std::size_t size) noexcept;
/// Cryptographically secure. Requires at most 256 bytes.
std::error_code fill_randomly(std::span<unsigned char> bytes) noexcept;
/// A variable of the environment; nullopt if it is not set, or the process has more rights than who has started it.
std::optional<std::string> trusted_variable(const char* name);
/// The certificates, in DER, that the system trusts for servers. nullopt: it has them in OpenSSL's files.
std::optional<std::vector<std::string>> stored_authorities();

}  // namespace valkeyxx::io::system

#include "chosen_system.hpp"  // written by CMake: includes a native.hpp
