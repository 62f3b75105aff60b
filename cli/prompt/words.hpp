// The words of a command.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <span>
#include <string_view>

#include "base/same_word.hpp"

namespace valkeyxx::cli::prompt {

/// There is at least one, unless a function says otherwise.
using word_span = std::span<const std::string_view>;

inline bool is_any_of(std::string_view word, std::initializer_list<std::string_view> names) {
    return std::ranges::any_of(names, [word](std::string_view name) { return same_word(word, name); });
}

inline bool is_quit(word_span words) {
    return words.size() == 1 && is_any_of(words[0], {"QUIT", "EXIT"});
}

}  // namespace valkeyxx::cli::prompt
