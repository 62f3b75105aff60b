// The exit code of a test program, from which CTest tells a skipped entry from one that has passed.
#pragma once

#include <gtest/gtest.h>

namespace valkeyxx::testing {

inline constexpr int exit_code_skipped = 77;  // SKIP_RETURN_CODE in the build files

/// Runs the chosen tests. A run in which all of them were skipped has not passed.
[[nodiscard]] inline int run_chosen_tests() {
    const int code = RUN_ALL_TESTS();
    const auto& all = *::testing::UnitTest::GetInstance();
    const bool all_skipped = all.skipped_test_count() > 0 && all.skipped_test_count() == all.test_to_run_count();
    return code == 0 && all_skipped ? exit_code_skipped : code;
}

}  // namespace valkeyxx::testing
