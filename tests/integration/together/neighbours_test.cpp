// The options of one command do not weaken those of another one in its pipeline or transaction.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "integration/testing/deployments.hpp"
#include "support/features.hpp"

namespace valkeyxx::testing::neighbours_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct neighbours : ::testing::Test {
    local_cluster& servers = fresh<local_cluster>();
    cluster c{servers.url(patient)};
};

TEST_F(neighbours, apart_does_not_send_a_cached_read_to_a_replica) {
    SKIP_WITHOUT("client-side caching");
    cluster reader{servers.url(patient + std::string{"&cache=yes&read_from=prefer_replica"})};
    c.execute(set("k", "old").confirmed_by(1));
    servers.stall_replication("k");
    c.execute(set("k", "new"));
    poll_until("a read at the replica", [&] { return reader.execute(get("k")) == "old"; });
    pipeline batch;
    const auto one = batch.add(get("k").cached(1h));
    const auto split = batch.add(across_slots(mget("k", "other")).cached(1h));
    batch.add(get("video").apart());
    const auto done = reader.execute(batch);
    EXPECT_EQ(done[one].value(), "new");
    EXPECT_EQ(done[split].value()[0], "new");
}

TEST_F(neighbours, each_exactly_once_command_of_a_pipeline_has_its_own_retries) {
    for (const bool is_first : {true, false}) {
        const std::string key = is_first ? "{t}a" : "{t}b";
        const auto impatient = incr("{t}impatient").exactly_once().retry(retry_on::nothing);
        pipeline batch;
        if (is_first) batch.add(impatient);
        const auto usual = batch.add(incr(key).exactly_once());
        if (!is_first) batch.add(impatient);
        servers.lose_next_reply("INCR {t}impatient");
        const auto done = c.execute(batch);
        EXPECT_EQ(done[usual].value(), 1);
        EXPECT_EQ(done.first_failed(), is_first ? 0U : 1U);
    }
}

TEST_F(neighbours, a_transaction_is_retried_only_as_each_retry_allows) {
    transaction t;
    t.add(get("k").retry(retry_on::topology));
    t.add(get("k").retry(retry_on::everything));
    servers.lose_next_reply("GET k");
    EXPECT_FALSE(c.try_execute(t));
    t.clear();
    t.add(get("k"));
    servers.lose_next_reply("GET k");
    EXPECT_TRUE(c.try_execute(t));
    EXPECT_EQ(servers.lost_replies(), 2U);
}

TEST_F(neighbours, optimistic_follows_the_retry_of_its_transaction) {
    for (const retry_on allowed : {retry_on::nothing, retry_on::connection}) {
        int attempts = 0;
        const auto done = try_optimistic(c, {"k"}, [&](session& own, transaction& t) {
            if (++attempts == 1) {
                servers.lose_next_reply("GET k");
                EXPECT_FALSE(own.try_execute(get("k")));
            }
            t.add(set("k", "1").retry(allowed));
        });
        EXPECT_EQ(static_cast<bool>(done), allowed == retry_on::connection);
        EXPECT_EQ(attempts, done ? 2 : 1);
    }
}

TEST_F(neighbours, exactly_once_of_a_transaction_covers_all_and_outlasts_clear) {
    SKIP_WITHOUT("exactly-once transactions");
    transaction t;
    t.exactly_once();
    t.clear();
    t.add(incr("k"));
    const auto count = t.add(incr("k"));
    servers.lose_next_reply("INCR k");
    EXPECT_EQ(c.execute(t)[count].value(), 2);
    EXPECT_EQ(servers.lost_replies(), 1U);
    EXPECT_THAT(what_is_thrown([&] { static_cast<void>(c.new_session().execute(t)); }),
                ::testing::HasSubstr("exactly_once() cannot be used in a session"));
}

TEST_F(neighbours, exec_has_only_their_replies_in_a_session_that_has_followed_ask) {
    c.execute(set("k", "1"));
    servers.half_move_slot("k");
    auto own = c.new_session();
    own.execute("WATCH", "k");
    own.execute("MULTI");
    own.execute("INCR", "k");
    own.execute("INCR", "k");
    EXPECT_THAT(own.execute<std::vector<int>>("EXEC"), ::testing::ElementsAre(2, 3));
}

}  // namespace
}  // namespace valkeyxx::testing::neighbours_test
