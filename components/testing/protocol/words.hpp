// Comparing and showing the words of commands.
#pragma once

#include <charconv>
#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include <valkeyxx/testing/command_pattern.hpp>

namespace valkeyxx::testing {

std::string in_upper_case(std::string_view word);

/// Whether the command begins with one of these names, in any case: {"PING", "CLUSTER SLOTS"}.
bool is_any_of(const command_words& words, std::initializer_list<std::string_view> names);

/// Whether the client also sends such a command by itself: for the handshake, the topology or its other upkeep.
bool is_upkeep(const command_words& words);

/// Whether it belongs to a transaction without being one of its commands.
bool frames_transaction(const command_words& words);

/// The position of the time for which the command blocks, or 0.
std::size_t blocking_time_at(const command_words& words);

/// One line that is safe for a terminal. Long words and commands are cut.
std::string command_text(const command_words& words);

/// nullopt unless the whole word is such a number.
template <class Number>
std::optional<Number> whole_number(std::string_view word) {
    Number number{};
    const auto [end, problem] = std::from_chars(word.data(), word.data() + word.size(), number);
    return problem == std::errc{} && end == word.data() + word.size() ? std::optional{number} : std::nullopt;
}

}  // namespace valkeyxx::testing
