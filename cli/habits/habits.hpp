// The options of valkey-cli that have another name here, are not needed, or are not offered. No I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace valkeyxx::cli::habits {

/// For an option that selects a mode, such as --scan: the subcommand and its options. Empty for other words.
std::vector<std::string> mode_of(std::string_view option);

/// Whether it is an option of valkey-cli that translate() needs a value for.
bool takes_value(std::string_view option);

/// The words that replace an option which the subcommand does not have; nullopt if valkey-cli does not have it either.
/// Throws CLI::ValidationError, which says what to use, if there is no replacement.
/// @param given  the option, and its value if it has one
std::optional<std::vector<std::string>> translate(std::string_view subcommand, const std::vector<std::string>& given);

}  // namespace valkeyxx::cli::habits
