// Finds a key that was given in place of the path of its file, so that no output quotes it.
#pragma once

#include <span>
#include <string>

#include <valkeyxx/config.hpp>

namespace valkeyxx::cli {

/// The error, or another one in its place if it may show a part of a key in the words of the command line. A shell may
/// have split the key into many words.
[[nodiscard]] std::string without_keys(const std::string& error, std::span<const std::string> words);

/// Throws std::runtime_error if a path is the text of a key. The library does not look at paths that it does not need,
/// but `doctor` prints them.
void refuse_keys_in_paths(const config& settings);

}  // namespace valkeyxx::cli
