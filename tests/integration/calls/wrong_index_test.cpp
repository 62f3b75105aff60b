// An index or a handle that does not exist gives an error.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>

#include "integration/testing/deployments.hpp"

namespace valkeyxx::testing::wrong_index_test {
namespace {

using namespace commands;
using ::testing::HasSubstr;

TEST(wrong_index, of_an_earlier_attempt_of_optimistic) {
    client c{fresh<local_server>().url(patient)};
    c.execute(set("stock", 1));
    std::optional<pipeline::handle<std::int64_t>> left;
    const auto done = optimistic(c, {"stock"}, [&](session& s, transaction& t) {
        if (s.execute(get("stock").as<int>()) == 0) return;
        left = t.add(decr("stock"));
        c.execute(decr("stock"));  // a rival
    });
    ASSERT_TRUE(left);
    EXPECT_EQ(done[*left].error(), errc::invalid_argument);
    EXPECT_THAT(done[*left].error().message(), HasSubstr("earlier attempt"));
}

TEST(wrong_index, of_a_pipeline) {
    client c{fresh<local_server>().url(patient)};
    pipeline batch;
    batch.add(set("text", "a"));
    batch.add(incr("text"));
    const pipeline_result done = c.execute(batch);
    const auto later = batch.add(get("text"));
    EXPECT_EQ(done[later].error().position(), 2U);
    EXPECT_EQ(pipeline_result{}.get<void>(SIZE_MAX).error(), errc::invalid_argument);
    EXPECT_TRUE(done.failed(2));
    EXPECT_EQ(done.failure(2), errc::invalid_argument);
    EXPECT_TRUE(done.reply(2).is_error());
    EXPECT_THAT(done.failure(0).text(), HasSubstr("has not failed"));
    EXPECT_EQ(done.failure(1), errc::server_error);
    EXPECT_TRUE(done.reply(1).is_error());
}

TEST(wrong_index, of_a_reply) {
    client c{fresh<local_server>().url(patient)};
    const value reply = c.execute("EVAL", "return {1, {2}}", 0);
    EXPECT_EQ(reply[1][0].as_integer().value(), 2);
    for (const reply_view none : {reply[2], reply[0][0], reply[1][1], reply[SIZE_MAX][7], value{}[0]}) {
        EXPECT_TRUE(none.is_error());
        EXPECT_FALSE(decode<std::optional<std::string>>(none));
    }
}

TEST(wrong_index, of_a_slot) {
    const shard_map all{{shard_info{.slots = {{0, slot_count - 1}}}}};
    EXPECT_NE(all.shard_of(slot_count - 1), nullptr);
    EXPECT_EQ(all.shard_of(slot_count), nullptr);
    EXPECT_THROW(shard_map({shard_info{.slots = {{0, slot_count}}}}), exception);
    EXPECT_THROW(shard_map({shard_info{.slots = {{9, 8}}}}), exception);
}

}  // namespace
}  // namespace valkeyxx::testing::wrong_index_test
