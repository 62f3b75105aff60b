// Durations as people write them on a command line.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace valkeyxx::cli {

/// "250ms", "5s" or "2m", from 1 ms to 1000 hours; nullopt for anything else.
std::optional<std::chrono::milliseconds> parse_duration(std::string_view text);

/// Also seconds without a unit, as valkey-cli takes them: "0", "0.5". Rounds up.
std::optional<std::chrono::milliseconds> parse_seconds(const std::string& text);
/// For CLI::Validator: empty if parse_seconds() accepts the text.
std::string check_seconds(const std::string& text);

}  // namespace valkeyxx::cli
