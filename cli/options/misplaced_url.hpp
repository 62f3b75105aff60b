// Removes URLs that were given without --url from errors, which must not show their passwords.
#pragma once

#include <string>

namespace valkeyxx::cli {

/// Remembers the words of the command line that look like a URL. Call this once, from main().
void remember_urls(int argc, char** argv);

/// Returns the sentence with each of these words replaced.
std::string without_urls(std::string sentence);

}  // namespace valkeyxx::cli
