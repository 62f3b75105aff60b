// The table of features, and its copy in the documentation.
#include <gtest/gtest.h>

#include <fstream>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>

#include "support/features.hpp"

namespace valkeyxx::testing::support_features_test {
namespace {

std::string cell_for(const std::optional<version_number>& first) {
    return first ? std::to_string(first->major) + "." + std::to_string(first->minor) : "no";
}

/// The rows of the page's table of features, without the marks for code.
std::set<std::string> rows_on_the_page() {
    std::ifstream page{VALKEYXX_DOCS "/../tests/integration/README.md"};
    std::string line;
    while (std::getline(page, line) && !line.starts_with("| feature |")) continue;
    std::getline(page, line);  // below the heading
    std::set<std::string> rows;
    while (std::getline(page, line) && line.starts_with("|")) {
        std::erase(line, '`');
        rows.insert(line);
    }
    return rows;
}

TEST(support_features, are_those_in_the_documentation) {
    std::set<std::string> rows = rows_on_the_page();
    for (const server_feature& each : server_features()) {
        const std::string row =
            "| " + std::string{each.name} + " | " + cell_for(each.valkey) + " | " + cell_for(each.redis) + " |";
        EXPECT_EQ(rows.erase(row), 1U) << "tests/integration/README.md lacks " << row;
    }
    EXPECT_EQ(rows, std::set<std::string>{});
}

TEST(support_features, that_are_not_in_the_table_are_an_error) {
    EXPECT_THROW(server_has("no such feature"), std::invalid_argument);
}

TEST(support_features, that_are_missing_are_named_with_their_servers) {
    EXPECT_EQ(needs_text("CLUSTER SHARDS"), "needs CLUSTER SHARDS (Valkey 7.2, Redis 7.0)");
    EXPECT_EQ(needs_text("cluster-databases"), "needs cluster-databases (Valkey 9.0)");
}

}  // namespace
}  // namespace valkeyxx::testing::support_features_test
