#include "cli/doctor/rules/phrases.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace valkeyxx::cli::doctor {

std::string whole(double number) {
    return std::to_string(std::llround(number));
}

std::string counted(std::size_t count, std::string_view noun) {
    return std::to_string(count) + " " + std::string{noun} + (count == 1 ? "" : "s");
}

std::string period(double seconds) {
    constexpr double minute = 60;
    constexpr double hour = 60 * minute;
    constexpr double day = 24 * hour;
    if (seconds < 2 * minute) return whole(seconds) + " s";
    if (seconds < 2 * hour) return whole(seconds / minute) + " min";
    return seconds < 2 * day ? whole(seconds / hour) + " h" : whole(seconds / day) + " days";
}

std::string some_of(std::span<const std::string> names, std::size_t unnamed) {
    const std::size_t shown = std::min<std::size_t>(names.size(), most_shown_names);
    std::string text;
    for (const auto& name : names.first(shown)) text += (text.empty() ? "" : ", ") + name;
    const std::size_t more = names.size() - shown + unnamed;
    return more == 0 ? text : text + " and " + std::to_string(more) + " more";
}

std::string slots_phrase(const slot_set& slots) {
    std::vector<std::string> ranges;
    for (std::size_t slot = 0; slot < slot_count; ++slot) {
        if (!slots[slot]) continue;
        const std::size_t first = slot;
        while (slot + 1 < slot_count && slots[slot + 1]) ++slot;
        ranges.push_back(std::to_string(first) + (slot == first ? "" : "-" + std::to_string(slot)));
    }
    if (slots.none()) return "no slots";
    return slots.count() == 1 ? "slot " + ranges.front()
                              : counted(slots.count(), "slot") + " (" + some_of(ranges) + ")";
}

}  // namespace valkeyxx::cli::doctor
