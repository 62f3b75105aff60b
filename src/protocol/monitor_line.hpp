// Reads the lines in which a server reports commands after MONITOR.
//
//   1339518083.107412 [0 127.0.0.1:60866] "SET" "k\xff" "two words"
#pragma once

#include <string>
#include <string_view>

#include <valkeyxx/command_monitor.hpp>

namespace valkeyxx::protocol {

/// Whether a simple string may be such a line: it begins with a time.
[[nodiscard]] constexpr bool is_monitor_line(std::string_view text) noexcept {
    return !text.empty() && text.front() >= '0' && text.front() <= '9';
}

/// Adds the escapes to a line of a server that writes quotation marks and backslashes as they are. Such a line is
/// ambiguous: `" "` is taken to separate two words, and what looks like the escape of an unprintable byte to be one.
[[nodiscard]] std::string with_monitor_escapes(std::string_view line);

/// Fills in time, database, client and words. If the line is not in this format, even with_monitor_escapes(), it
/// becomes the only word.
void read_monitor_line(std::string_view line, monitored_command& into);

}  // namespace valkeyxx::protocol
