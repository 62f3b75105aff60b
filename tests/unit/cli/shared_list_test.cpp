// Lists that store their equal items once.
#include "cli/common/shared_list.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "cli/connection/server_replies.hpp"

namespace valkeyxx::cli::shared_list_test {

namespace {

using words = std::vector<std::string>;

TEST(shared_list, short_lists_keep_their_order_and_outlive_the_pool) {
    const std::vector<words> all{{"a", "b", "c"}, {}, {"c", "d", "a", "a"}, {"b", "c", "d"}};
    std::vector<shared_list<std::string>> shared;
    {
        list_pool<std::string> pool;
        for (const words& one : all) shared.push_back(pool.share(one, std::identity{}));
    }
    for (std::size_t i = 0; i < all.size(); ++i) {
        EXPECT_EQ(shared[i].copy(), all[i]);
        EXPECT_EQ(shared[i].size(), all[i].size());
    }
}

TEST(shared_list, views_in_any_order_take_memory_only_for_what_differs) {
    constexpr std::size_t nodes = 200;
    list_pool<listed_node> pool;
    std::set<const listed_node*> stored;
    for (std::size_t own = 0; own < nodes; ++own) {
        std::vector<listed_node> view(nodes);
        for (std::size_t i = 0; i < nodes; ++i) view[i].id = std::to_string(i);
        view[own].flags = {"myself"};
        std::shuffle(view.begin(), view.end(), std::mt19937_64{own});
        const auto shared = pool.share(view, &listed_node::id);
        EXPECT_TRUE(std::ranges::is_permutation(shared.copy(), view));
        EXPECT_LE(shared.runs(), 5U);
        for (const listed_node& line : shared) stored.insert(&line);
    }
    EXPECT_EQ(stored.size(), 2 * nodes);
}

}  // namespace

}  // namespace valkeyxx::cli::shared_list_test
