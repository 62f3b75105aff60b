// Accepts command lines in the style of valkey-cli: options for the server come first, and a command needs no
// subcommand before it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <CLI/App.hpp>

namespace valkeyxx::cli {

using subcommand_definer = std::function<void(const std::string& name)>;

/// Returns the words in the order that the program's own parser expects: the subcommand, its options, the rest. `-h`
/// without a host becomes --help.
/// @param define  is called before a subcommand of the program is looked at, and may give it its options then
/// @param given  without the program's name
/// @param on_terminal  stdin is one: options alone then start the prompt, even if they name no server
/// Throws CLI::ValidationError for options of valkey-cli that the subcommand cannot honour.
std::vector<std::string> own_words(const CLI::App& program, const subcommand_definer& define,
                                   const std::vector<std::string>& given, bool on_terminal);

}  // namespace valkeyxx::cli
