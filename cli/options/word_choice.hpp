// Options whose value is one of a few words, which are listed in the order of their enumerators.
#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <string_view>

#include <CLI/Validators.hpp>

namespace valkeyxx::cli {

inline std::size_t index_in(std::span<const std::string_view> list, std::string_view word) {
    return static_cast<std::size_t>(std::ranges::find(list, word) - list.begin());
}

/// The list must outlive the validator.
inline CLI::Validator one_of(std::span<const std::string_view> list) {
    const auto check = [list](const std::string& word) {
        std::string names;
        for (const auto name : list) names.append(names.empty() ? "" : ", ").append(name);
        return index_in(list, word) < list.size() ? "" : "\"" + word + "\" is not one of " + names;
    };
    return CLI::Validator{check, "", "word"};
}

}  // namespace valkeyxx::cli
