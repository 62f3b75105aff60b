// Reads the files that hold certificates, keys and passwords. Such a file may be a pipe, as with `<(command)` in a
// shell.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include <valkeyxx/result.hpp>

namespace valkeyxx::io {

enum class reading : std::uint8_t {
    first,  ///< while a client or a credential source is made: it may wait for a pipe
    again,  ///< to renew the contents, in an event loop: it does not wait
};

/// All bytes of the file. A pipe can be read only once, so the process keeps its bytes for later calls. The error
/// (`invalid_argument`) is the reason alone, without the path.
/// @param most_kib  the limit for the size, in KiB
result<std::string> read_secret_file(const std::string& path, std::size_t most_kib, reading when);

/// `name "path"`, for an error. If the path is the text of a key, only the name.
std::string named_file(const std::string& name, const std::string& path);

}  // namespace valkeyxx::io
