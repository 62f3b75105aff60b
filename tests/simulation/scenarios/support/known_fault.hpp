// Marks an expectation that is right, and that the client does not meet yet.
#pragma once

#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include <functional>
#include <string_view>

namespace valkeyxx::scenarios {

inline ::testing::AssertionResult fails_once_with(std::string_view symptom, const std::function<void()>& expectation) {
    ::testing::TestPartResultArray failures;
    {
        const ::testing::ScopedFakeTestPartResultReporter intercepting{&failures};
        expectation();
    }
    if (failures.size() == 0) return ::testing::AssertionFailure() << "the known fault is mended: remove the mark";
    const std::string_view first = failures.GetTestPartResult(0).message();
    if (failures.size() == 1 && first.find(symptom) != std::string_view::npos) return ::testing::AssertionSuccess();
    auto other = ::testing::AssertionFailure() << "this is not the known fault, which fails once with: " << symptom;
    for (int i = 0; i < failures.size(); ++i) other << '\n' << failures.GetTestPartResult(i).message();
    return other;
}

}  // namespace valkeyxx::scenarios

/// The expectation after `symptom` must fail once, with that text in its message. It must not wait for anything.
// NOLINTNEXTLINE(readability-identifier-naming): it stands among the macros of GoogleTest
#define KNOWN_FAULT(symptom, ...)                                              \
    do {                                                                       \
        const auto as_marked = fails_once_with(symptom, [&] { __VA_ARGS__; }); \
        if (!as_marked) ADD_FAILURE() << as_marked.message();                  \
    } while (false)
