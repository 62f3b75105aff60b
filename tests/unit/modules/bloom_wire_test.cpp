// Requests and replies of Bloom filters.
#include <gtest/gtest.h>

#include "exchange.hpp"

#include <valkeyxx/modules/bloom.hpp>

namespace valkeyxx::testing::bloom_wire_test {
namespace {

using namespace commands;

TEST(bloom_wire, commands_have_the_documented_syntax) {
    EXPECT_EQ(sent(bf_reserve("k", {.capacity = 5, .error_rate = 0.1})), "BF.RESERVE k 0.1 5 EXPANSION 2");
    EXPECT_EQ(sent(bf_insert("k", {"a", "b"}, {.expansion = 0})),
              "BF.INSERT k CAPACITY 100 ERROR 0.01 NONSCALING ITEMS a b");
    EXPECT_EQ(sent(bf_insert_nocreate("k", "a")), "BF.INSERT k NOCREATE ITEMS a");
    EXPECT_EQ(sent(bf_add("k", 7)), "BF.ADD k 7");
    EXPECT_EQ(sent(bf_madd("k", {1, 2})), "BF.MADD k 1 2");
    EXPECT_EQ(sent(bf_exists("k", "a")), "BF.EXISTS k a");
    EXPECT_EQ(sent(bf_mexists("k", {"a", "b"})), "BF.MEXISTS k a b");
    EXPECT_EQ(sent(bf_card("k")), "BF.CARD k");
    EXPECT_EQ(sent(bf_info("k")), "BF.INFO k");
}

TEST(bloom_wire, an_item_is_added_or_known_or_refused) {
    const auto add = bf_madd("k", {1, 2});
    EXPECT_EQ(answered(add, "*2\r\n:1\r\n:0\r\n").value(), (bloom_added{true, false}));
    EXPECT_EQ(answered(add, "*2\r\n#t\r\n#f\r\n").value(), (bloom_added{true, false}));
    EXPECT_EQ(answered(add, "*2\r\n:1\r\n-ERR non scaling filter is full\r\n").error().text(),
              "ERR non scaling filter is full (at item 2; those before it are in the filter)");
    EXPECT_EQ(answered(add, integer(1)).error(), errc::unexpected_reply);
}

TEST(bloom_wire, the_description_is_read_by_name) {
    const auto fields = array({"+Capacity\r\n", integer(100), "+Size\r\n", integer(384), "+Number of filters\r\n",
                               integer(1), "+Number of items inserted\r\n", integer(2), "+Error rate\r\n", bulk("0.01"),
                               "+Expansion rate\r\n", nil()});
    for (const std::string& reply : {fields, as_map(fields)}) {
        const bloom_info info = answered(bf_info("k"), reply).value();
        EXPECT_EQ(std::tuple(info.capacity, info.bytes, info.filters, info.items), std::tuple(100, 384, 1, 2));
        EXPECT_EQ(info.error_rate, 0.01);
        EXPECT_FALSE(info.expansion);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::bloom_wire_test
