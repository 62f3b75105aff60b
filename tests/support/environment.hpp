// What whoever runs the tests by hand has set.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>

namespace valkeyxx::testing {

/// A number from the environment.
inline std::uint64_t number_from_environment(const char* variable, std::uint64_t otherwise) {
    const char* const text = std::getenv(variable);  // NOLINT(concurrency-mt-unsafe): nothing changes the environment
    return text == nullptr ? otherwise : std::stoull(text);
}

/// The seed of tests with random input. It is fixed, so that their result depends only on the code; `make long` varies
/// it.
inline std::uint32_t input_seed() {
    return static_cast<std::uint32_t>(number_from_environment("VALKEYXX_INPUT_SEED", 1));
}

}  // namespace valkeyxx::testing
