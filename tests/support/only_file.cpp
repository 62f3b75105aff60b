#include "support/only_file.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <string>
#include <string_view>

#include "support/sanitizer.hpp"

namespace valkeyxx::testing {
namespace {

/// Whether it is the run in RESP2 of a test that also runs in RESP3, with the same threads.
bool repeats_in_resp2(const ::testing::TestInfo& test) {
    const std::string_view suite = test.test_suite_name();
    const bool by_protocol = suite.starts_with("resp/") || suite.starts_with("protocols/");
    return by_protocol && test.value_param() != nullptr && std::string_view{test.value_param()} == "2";
}

/// A sanitizer seldom finds more in RESP2. The release check sets the variable.
bool leaves_out_resp2() {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): no test has started a thread yet
    return sanitized && std::getenv("VALKEYXX_TEST_BOTH_PROTOCOLS") == nullptr;
}

/// A filter that fits the tests of this file and no others.
std::string tests_of(std::string_view file) {
    std::string filter;
    const auto& all = *::testing::UnitTest::GetInstance();
    for (int i = 0; i < all.total_test_suite_count(); ++i) {
        const auto& suite = *all.GetTestSuite(i);
        for (int k = 0; k < suite.total_test_count(); ++k) {
            const auto& test = *suite.GetTestInfo(k);
            if (std::filesystem::path{test.file()}.stem() != file) continue;
            if (leaves_out_resp2() && repeats_in_resp2(test)) continue;
            filter += std::string{suite.name()} + '.' + test.name() + ':';
        }
    }
    return filter;
}

}  // namespace

bool choose_file(int argc, char** argv) {
    constexpr std::string_view option = "--only=";
    for (int i = 1; i < argc; ++i) {
        const std::string_view word = argv[i];
        if (!word.starts_with(option)) {
            std::cerr << "unknown option: " << word << "; there are --only=FILE and those of --help\n";
            return false;
        }
        const std::string_view file = word.substr(option.size());
        if (GTEST_FLAG_GET(filter) != "*") {
            std::cerr << "give --only or --gtest_filter, not both\n";
            return false;
        }
        const std::string filter = tests_of(file);
        if (filter.empty()) {
            std::cerr << "this program has no tests of " << file << ".cpp\n";
            return false;
        }
        GTEST_FLAG_SET(filter, filter);
    }
    return true;
}

}  // namespace valkeyxx::testing
