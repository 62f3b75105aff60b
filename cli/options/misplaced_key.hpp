// Finds a key that was given in place of the path of its file, so that no error quotes it.
#pragma once

#include <optional>
#include <span>
#include <string>

namespace valkeyxx::cli {

/// The error for the first option for a file whose value is PEM; nullopt if there is none. A shell may have split the
/// key into many words, and an error about any of these would show a part of it.
[[nodiscard]] std::optional<std::string> misplaced_key_in(std::span<const char* const> words);

}  // namespace valkeyxx::cli
