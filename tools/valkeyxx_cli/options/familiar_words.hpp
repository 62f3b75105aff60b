// Accepts command lines in the style of valkey-cli: options for the server come first, and a command needs no
// subcommand before it.
#pragma once

#include <string>
#include <vector>

#include <CLI/App.hpp>

namespace valkeyxx::cli {

/// Returns the words in the order that the program's own parser expects: the subcommand, its options, the rest. `-h`
/// without a host becomes --help.
/// @param given  without the program's name
/// Throws CLI::ValidationError if a server is named but the subcommand does not use one.
std::vector<std::string> own_words(const CLI::App& program, const std::vector<std::string>& given);

}  // namespace valkeyxx::cli
