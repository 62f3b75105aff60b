// Reads a duration as it is written in a URL or on a command line.
#pragma once

#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <system_error>

namespace valkeyxx::base {

/// A whole number of at most a billion and its unit: "250ms", "5s", "2m". Only 0 needs no unit.
inline std::optional<std::chrono::milliseconds> read_duration(std::string_view text) noexcept {
    std::uint64_t count = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), count);
    if (failure != std::errc{} || count > 1'000'000'000) return std::nullopt;
    const auto unit = text.substr(static_cast<std::size_t>(end - text.data()));
    if (unit == "ms" || (unit.empty() && count == 0)) return std::chrono::milliseconds{count};
    if (unit == "s") return std::chrono::seconds{count};
    if (unit == "m") return std::chrono::minutes{count};
    return std::nullopt;
}

}  // namespace valkeyxx::base
