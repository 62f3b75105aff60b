// Removes URLs that were given without --url from errors, which must not show their passwords.
#pragma once

#include <span>
#include <string>

namespace valkeyxx::cli {

/// Remembers the words of the command line that look like a URL. Call this once, from main().
void remember_urls(std::span<const std::string> words);

/// Returns the sentence with each of these words replaced.
std::string without_urls(std::string sentence);

}  // namespace valkeyxx::cli
