// What the commands and query languages of several modules have in common.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

#include "commands/arguments.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::detail {

/// A command for the slot of its first argument.
template <class R = void>
command<R> by_first(command_id id, const arguments& args) {
    return args.as<R>(id, encoded_command::keys::first);
}

/// Adds an option, unless its number is 0.
inline void add_if_set(arguments& args, std::string_view name, std::int64_t number) {
    if (number != 0) args << name << number;
}

/// Without an exponent, which valkey-search 1.0 and the filters of vector sets do not read.
inline std::string plain_decimal(double number) {
    std::array<char, 330> digits{};  // the smallest double has 324 decimal places
    return {digits.data(),
            std::to_chars(digits.data(), digits.data() + digits.size(), number, std::chars_format::fixed).ptr};
}

constexpr bool is_name_character(char c) noexcept {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

/// valkey-search has no escapes in the names of fields.
inline std::string_view checked_field(std::string_view name) {
    if (name.empty() || !std::ranges::all_of(name, is_name_character)) {
        refuse("the name of a search field must consist of ASCII letters, digits and _; give others as its `source`");
    }
    return name;
}

}  // namespace valkeyxx::detail
