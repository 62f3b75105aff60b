// Reads a user's text file into memory.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "cli/common/pipe_input.hpp"

namespace valkeyxx::cli {

/// The text as text_decoder returns it, without byte-order marks at the starts of lines. Throws std::system_error if it
/// cannot be read, and std::runtime_error with the place if it cannot be converted or has a zero byte.
/// @param first_line_limit  if set, reading ends before the first CR or LF, or soon after this many bytes
std::string read_text(pipe_input& input, std::optional<std::size_t> first_line_limit = {});

}  // namespace valkeyxx::cli
