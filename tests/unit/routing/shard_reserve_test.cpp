#include "routing/nodes/shard_reserve.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <numeric>
#include <vector>

#include "base/random.hpp"

namespace valkeyxx::routing::shard_reserve_test {
namespace {

// Shards that never answer.
struct hung_shards {
    std::size_t limit;
    std::vector<std::size_t> held;

    [[nodiscard]] std::size_t total() const { return std::accumulate(held.begin(), held.end(), std::size_t{0}); }
    bool offer(std::size_t to) {
        const shard_reserve reserve{limit, held.size()};
        std::size_t kept = 0;
        for (std::size_t other = 0; other < held.size(); ++other) {
            if (other != to) kept += reserve.kept_for(held[other]);
        }
        const bool takes = total() < limit && reserve.takes(total() + 1, held[to] + 1, kept);
        held[to] += takes ? 1 : 0;
        return takes;
    }
};

TEST(shard_reserve, leaves_half_of_a_clusters_limits_to_other_shards) {
    EXPECT_EQ(routing::limit_of_shard(0, 100, false), 50U);
    EXPECT_EQ(routing::limit_of_shard(0, 100, true), 100U);
    EXPECT_EQ(routing::limit_of_shard(0, 1, false), 1U);
    EXPECT_EQ(routing::limit_of_shard(70, 100, false), 70U) << "as the user says";
}

TEST(shard_reserve, leaves_each_shard_its_share_whatever_the_others_have_taken) {
    base::random dice{1};
    for (int run = 0; run < 200; ++run) {
        const std::size_t shards = 2 + dice.below(20);
        hung_shards all{.limit = 8 * shards + dice.below(500), .held = std::vector<std::size_t>(shards)};
        for (std::size_t i = 0; i < 2 * all.limit; ++i) {
            const std::size_t hung_so_far = 1 + i * (shards - 1) / (2 * all.limit);
            all.offer(1 + dice.below(hung_so_far));
        }
        for (std::size_t i = 0; i < shard_reserve::of(all.limit) / shards; ++i)
            ASSERT_TRUE(all.offer(0)) << "run " << run;
    }
}

TEST(shard_reserve, lets_shards_that_are_equally_busy_use_the_whole_limit) {
    hung_shards all{.limit = 1000, .held = std::vector<std::size_t>(4)};
    for (std::size_t i = 0; i < all.limit; ++i) ASSERT_TRUE(all.offer(i % 4));
}

TEST(shard_reserve, keeps_at_most_an_eighth) {
    hung_shards all{.limit = 80, .held = std::vector<std::size_t>(100)};
    for (int i = 0; i < 80; ++i) all.offer(0);
    EXPECT_EQ(all.total(), 70U);
}

}  // namespace
}  // namespace valkeyxx::routing::shard_reserve_test
