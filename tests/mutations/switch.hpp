// Switches one mutation on at run time. scripts/test/mutate.py includes this file in front of every file that it
// compiles.
#pragma once

#include <cstdlib>
#include <string>
#include <string_view>

namespace valkeyxx::testing {

/// The value of VALKEYXX_MUTATION when the program started to ask for it.
inline std::string_view chosen_mutation() noexcept {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment
    static const char* const name = std::getenv("VALKEYXX_MUTATION");
    return name != nullptr ? name : "";
}

/// False in constant expressions: what the compiler computes cannot be mutated.
constexpr bool mutated(std::string_view name) noexcept {
    if (__builtin_is_constant_evaluated()) return false;  // CMake tries the compiler without C++20
    return chosen_mutation() == name;
}

/// The script with one of the two forms in place of each ⟦name¦original¦mutated⟧.
inline std::string chosen_lua(std::string lua) {
    constexpr std::string_view opening = "⟦";
    constexpr std::string_view divider = "¦";
    constexpr std::string_view closing = "⟧";
    for (auto begin = lua.find(opening); begin != std::string::npos; begin = lua.find(opening, begin)) {
        auto end = begin + opening.size();
        const auto part_before = [&](std::string_view mark) {
            const auto from = end;
            const auto to = lua.find(mark, from);
            end = to + mark.size();
            return lua.substr(from, to - from);
        };
        const std::string name = part_before(divider);
        const std::string original = part_before(divider);
        const std::string instead = part_before(closing);
        lua.replace(begin, end - begin, mutated(name) ? instead : original);
    }
    return lua;
}

}  // namespace valkeyxx::testing
