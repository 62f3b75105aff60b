// Bloom filters on a real server.
#include <gtest/gtest.h>

#include "module_servers.hpp"

#include <valkeyxx/modules/bloom.hpp>

namespace valkeyxx::testing::bloom_test {
namespace {

using namespace commands;

struct bloom : module_test {
    void SetUp() override { VALKEYXX_NEEDS_COMMAND("BF.ADD"); }
};
INSTANTIATE_TEST_SUITE_P(resp, bloom, ::testing::Values(2, 3));

TEST_P(bloom, has_what_was_added) {
    c.execute(bf_reserve("k", {.capacity = 1000, .error_rate = 1e-7, .expansion = 3}));
    EXPECT_TRUE(c.execute(bf_add("k", "a")));
    EXPECT_FALSE(c.execute(bf_add("k", "a")));
    EXPECT_EQ(c.execute(bf_madd("k", {"a", "b"})), (bloom_added{false, true}));
    EXPECT_EQ(c.execute(bf_insert_nocreate("k", "NONSCALING")), bloom_added{true});
    EXPECT_TRUE(c.execute(bf_exists("k", "b")));
    EXPECT_EQ(c.execute(bf_mexists("k", {"z", "a"})), (std::vector{false, true}));
    EXPECT_EQ(c.execute(bf_card("k")), 3);
    const bloom_info info = c.execute(bf_info("k"));
    EXPECT_EQ(std::tuple(info.capacity, info.filters, info.items, info.expansion), std::tuple(1000, 1, 3, 3));
}

TEST_P(bloom, a_missing_or_full_filter_is_an_error) {
    EXPECT_EQ(c.try_execute(bf_insert_nocreate("k", "a")).error(), errc::server_error);
    const error full =
        c.try_execute(bf_insert("k", {1, 2, 3}, {.capacity = 2, .error_rate = 1e-7, .expansion = 0})).error();
    EXPECT_NE(full.text().find("full (at item 3;"), std::string::npos) << full;
    EXPECT_EQ(full.executed(), executed::yes);
    EXPECT_EQ(c.execute(bf_card("k")), 2);
}

}  // namespace
}  // namespace valkeyxx::testing::bloom_test
