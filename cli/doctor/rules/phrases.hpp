// Numbers and lists inside the sentences of a report.
#pragma once

#include <bitset>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include <valkeyxx/slot.hpp>

namespace valkeyxx::cli::doctor {

using slot_set = std::bitset<slot_count>;

/// Rounded: "12".
std::string whole(double number);
/// "1 node", "2 nodes".
std::string counted(std::size_t count, std::string_view noun);
/// "90 s", "12 min", "5 h", "3 days".
std::string period(double seconds);
inline constexpr std::size_t most_shown_names = 3;
/// "a, b, c and 7 more".
/// @param unnamed  how many more there are than `names`
std::string some_of(std::span<const std::string> names, std::size_t unnamed = 0);
/// "slot 5", "101 slots (0-99, 200)".
std::string slots_phrase(const slot_set& slots);

}  // namespace valkeyxx::cli::doctor
