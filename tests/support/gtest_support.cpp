// A listener that remembers the first failure.
#include "support/gtest_support.hpp"

#include <gtest/gtest.h>

#include <atomic>

#include "testing/servers/failure.hpp"

namespace valkeyxx::testing {

namespace {

std::atomic<bool> failed{false};

// Not asked from GoogleTest at the end: a shared server ends after the last test, one inside a test before its end.
class failure_listener : public ::testing::EmptyTestEventListener {
    void OnTestPartResult(const ::testing::TestPartResult& result) override {
        if (result.failed()) failed = true;
    }
};

}  // namespace

void watch_for_failures() {
    ::testing::UnitTest::GetInstance()->listeners().Append(new failure_listener);  // which GoogleTest deletes
    set_failure_hook([] { return failed.load(); });
}

bool runs_tests_of(std::string_view file) {
    const auto& all = *::testing::UnitTest::GetInstance();
    for (int i = 0; i < all.total_test_suite_count(); ++i) {
        const auto& suite = *all.GetTestSuite(i);
        for (int k = 0; k < suite.total_test_count(); ++k) {
            const auto& test = *suite.GetTestInfo(k);
            if (test.should_run() && test.file() == file) return true;
        }
    }
    return false;
}

}  // namespace valkeyxx::testing
