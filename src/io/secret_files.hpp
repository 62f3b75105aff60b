// Reads the files that hold certificates, keys and passwords. Such a file may be a pipe, as with `<(command)` in a
// shell.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include <valkeyxx/result.hpp>

namespace valkeyxx::io {

/// A command that decrypts a key may ask for a passphrase before it writes the key to a pipe.
inline constexpr std::chrono::seconds longest_wait_for_pipe{60};

enum class reading : std::uint8_t {
    first,  ///< while a client or a credential source is made: it may wait for a pipe
    again,  ///< to renew the contents, in an event loop: it does not wait
};

struct secret_limits {
    std::size_t most_kib;                  ///< for the size
    std::chrono::milliseconds for_writer;  ///< of a named pipe, to open it
};

/// All bytes of the file. A pipe can be read only once, so the process keeps its bytes for later calls. The error
/// (`invalid_argument`) is the reason alone, without the path.
result<std::string> read_secret_file(const std::string& path, const secret_limits& limits, reading when);

/// `name "path"`, for an error. If the path is the text of a key, only the name.
std::string named_file(const std::string& name, const std::string& path);

}  // namespace valkeyxx::io
