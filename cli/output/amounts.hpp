// Amounts and names for places with little room, such as a column or an axis.
#pragma once

#include <string>
#include <string_view>

namespace valkeyxx::cli {

/// With three digits: "0.5", "12.3k", "1M".
std::string short_count(double count);
/// "512B", "1.5M", in powers of 1024 as in INFO.
std::string short_bytes(double bytes);
/// "85us", "1.25ms", "3s".
std::string short_time(double seconds);

/// Writes all bytes but printable ASCII as \xNN, so that each character takes one column and controls nothing.
std::string ascii_text(std::string_view text);

}  // namespace valkeyxx::cli
