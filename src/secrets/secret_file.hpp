// Reads a password or a user name from a file.
#pragma once

#include <string>

#include "io/secret_files.hpp"

#include <valkeyxx/result.hpp>

namespace valkeyxx::secrets {

/// The one line of the file: see base::secret_in(). The error (`invalid_argument`) names the option and the path, and
/// shows nothing of the contents.
result<std::string> read_secret(const std::string& option, const std::string& path, io::reading when);

}  // namespace valkeyxx::secrets
