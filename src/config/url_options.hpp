// The URL options. Each sets a field of `config` with the same or a similar name.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include <valkeyxx/config.hpp>

namespace valkeyxx::urls {

inline constexpr std::string_view a_number = "a number";
inline constexpr std::string_view a_name = "a name";
inline constexpr std::string_view a_folder = "a folder";
inline constexpr std::string_view a_file = "a file in PEM";

struct option {
    std::string_view name;
    std::string_view shape;                   ///< what values are allowed, in words
    bool (*take)(config&, std::string_view);  ///< returns false if the value is not allowed
};

std::span<const option> own_options();

std::optional<std::uint64_t> number(std::string_view text);

}  // namespace valkeyxx::urls
