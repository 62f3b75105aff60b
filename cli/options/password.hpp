// Passwords from a file or the terminal, which appear neither on the command line nor in the environment.
#pragma once

#include <string>

namespace valkeyxx::cli {

/// The first line of a text file. Throws std::runtime_error if it cannot be read or is empty.
std::string password_in(const std::string& file);

/// Asks for the password on the terminal, even if stdin is something else, and does not show what is typed. Throws
/// std::runtime_error without a terminal, and on Ctrl-C.
std::string ask_for_password();

}  // namespace valkeyxx::cli
