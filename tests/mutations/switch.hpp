// Switches one mutation on at run time. scripts/test/mutate.py includes this file in front of every file that it
// compiles.
#pragma once

#include <cstdlib>
#include <string_view>

namespace valkeyxx::testing {

/// The value of VALKEYXX_MUTATION when the program started to ask for it.
inline std::string_view chosen_mutation() noexcept {
    static const char* const name = std::getenv("VALKEYXX_MUTATION");
    return name != nullptr ? name : "";
}

/// False in constant expressions: what the compiler computes cannot be mutated.
constexpr bool mutated(std::string_view name) noexcept {
    if (__builtin_is_constant_evaluated()) return false;  // CMake tries the compiler without C++20
    return chosen_mutation() == name;
}

}  // namespace valkeyxx::testing
