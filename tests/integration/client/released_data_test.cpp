// The cursors, locks and exactly-once records of released versions (tests/compatibility/releases) are taken up by this
// one.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "compatibility/data/once_writes.hpp"
#include "compatibility/data/recordings.hpp"
#include "integration/fixtures/clients/client_world.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/lock.hpp>
#include <valkeyxx/scan.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::released_data_test {
namespace {

using namespace std::chrono_literals;

struct servers {
    valkey_cluster nodes{{.shards = 3, .replicas = 0, .node_timeout = stretched(5s)}};
    void wait() { nodes.wait(); }
};
const auto registered = use_world<servers>();

struct released_data : ::testing::Test {
    released_data() { world<servers>().nodes.flush_all(); }

    cluster client{config_for(world<servers>().nodes)};
};

// These cursors were written by 0.1.
TEST_F(released_data, scan_goes_on_from_a_cursor) {
    for (int i = 0; i < 1000; ++i) client.execute(commands::set("key:" + std::to_string(i), "v"));
    struct stored {
        const char* cursor;
        std::uint16_t slots_done;  // from 0 on; what was begun then was begun at a server that has gone since
    };
    for (const auto& [cursor, slots_done] : {
             stored{"1.e2b021b5..w,a109c8786b7ebbda17655fd38eb9a44da124f8f8,1,0-4838,,,4839,4839,.c6d4924a", 0},
             stored{"1.e2b021b5.0-5460.w,5a8e6c0962ab1e53cae64bb19937ed89c0759060,2,5461-10432,,,10433,43201,.cadce4cd",
                    5461},
             stored{
                 "1.e2b021b5.0-10921.w,abe9cfd3d5c98a2c7169f1d7a5ab4300ed133d26,3,10922-12496,,,12497,61649,.3e732283",
                 10922},
         }) {
        std::set<std::string> left;
        for (int i = 0; i < 1000; ++i) {
            const std::string key = "key:" + std::to_string(i);
            if (key_slot(key) >= slots_done) left.insert(key);
        }
        std::set<std::string> found;
        auto rest = scan(client, {.match = "key:*", .count = 100, .cursor = cursor});
        while (auto key = rest.next()) found.insert(*std::move(key));
        EXPECT_EQ(found, left) << cursor;
    }
}

struct released : released_data, ::testing::WithParamInterface<recording> {
    released() { GetParam().store_in(client); }
};

using released_cursor = released;
INSTANTIATE_TEST_SUITE_P(of, released_cursor, ::testing::ValuesIn(recordings_of("cursor")));

// Its servers have gone, so the shard that it was in starts again.
TEST_P(released_cursor, leads_to_all_keys_that_were_not_seen) {
    std::set<std::string> left;
    for (int i = 0; i < 60; ++i) left.insert("key:" + std::to_string(i));
    for (const std::string& key : left) client.execute(commands::set(key, "v"));
    for (const std::string_view key : GetParam().words_of("seen")) left.erase(std::string{key});
    ASSERT_FALSE(left.empty());

    std::set<std::string> found;
    auto rest = scan(client, {.match = "key:*", .count = 3, .cursor = GetParam().text_of("cursor")});
    while (auto key = rest.next()) found.insert(*std::move(key));
    EXPECT_TRUE(std::ranges::includes(found, left));
    EXPECT_LT(found.size(), 60U) << "a shard that was finished is not read again";
}

using released_lock = released;
INSTANTIATE_TEST_SUITE_P(of, released_lock, ::testing::ValuesIn(recordings_of("lock")));

TEST_P(released_lock, is_respected_until_its_lease_ends) {
    lock ours{client, "job"};
    EXPECT_FALSE(ours.try_acquire());
    EXPECT_TRUE(ours.locked());
    EXPECT_EQ(client.execute(commands::get("job")), GetParam().text_of("job"));
    client.execute(raw("PEXPIRE", "job", "1"));
    EXPECT_TRUE(ours.acquire(stretched(5s)));
}

// The records that the released library left when it ran the writes of once_writes.hpp. Their keys now hold other data
// than then, so a write that ran again would give another reply.
struct released_records : released {
    released_records() {
        client.execute(commands::set("stock:7", "100"));
        for (const char* list : {"{queue}:jobs", "{queue}:empty", "letters"}) {
            client.execute(commands::rpush(list, "new"));
        }
    }
};
INSTANTIATE_TEST_SUITE_P(of, released_records, ::testing::ValuesIn(recordings_of("exactly once")));

TEST_P(released_records, write_returns_its_first_reply_and_does_not_run_again) {
    EXPECT_EQ(client.execute(once_writes::order()), 8);
    EXPECT_EQ(client.execute(once_writes::text_taken()), "wash");
    EXPECT_EQ(client.execute(once_writes::nothing_taken()), std::nullopt);
    EXPECT_EQ(client.execute(once_writes::list_taken()), (std::vector<std::string>{"a", "b"}));
    EXPECT_EQ(client.execute(once_writes::large_count()), 9'007'199'254'740'993);
    EXPECT_EQ(client.execute(once_writes::payment()), 30);

    EXPECT_EQ(client.execute(commands::get("stock:7")), "100");
    for (const char* list : {"{queue}:jobs", "{queue}:empty", "letters"}) {
        EXPECT_EQ(client.execute(commands::llen(list)), 1) << list;
    }
    EXPECT_EQ(client.execute(commands::get("large")), std::nullopt);
    EXPECT_EQ(client.execute(commands::get("account")), std::nullopt);
}

TEST_P(released_records, outcome_is_found) {
    const auto done = client.execute(find_outcome<std::int64_t>("order-4711", "stock:7"));
    ASSERT_TRUE(done);
    EXPECT_EQ(done->reply, 8);
}

TEST_P(released_records, write_with_another_name_runs) {
    EXPECT_EQ(client.execute(commands::decrby("stock:7", 2).exactly_once("order-4712", 1h)), 98);
}

}  // namespace
}  // namespace valkeyxx::testing::released_data_test
