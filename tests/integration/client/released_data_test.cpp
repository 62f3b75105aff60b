// What released versions (tests/compatibility/releases.sh) left on servers, and with their users, is taken up by this
// one. The cursors and the lock here were written by 0.1, the exactly-once records by 0.2.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "compatibility/once_writes.hpp"
#include "integration/fixtures/clients/client_world.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/lock.hpp>
#include <valkeyxx/scan.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::released_data_test {
namespace {

using namespace std::chrono_literals;
using namespace std::string_view_literals;

struct servers {
    valkey_cluster nodes{{.shards = 3, .replicas = 0, .node_timeout = stretched(5s)}};
    void wait() { nodes.wait(); }
};
const auto registered = use_world<servers>();

class released_data : public ::testing::Test {
  protected:
    released_data() { world<servers>().nodes.flush_all(); }

    cluster client{config_for(world<servers>().nodes)};
};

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

TEST_F(released_data, lock_is_respected_until_its_lease_ends) {
    client.execute(raw("SET", "job", "6d4afb2785605285aa088cec28357bb7", "PX", "3600000"));
    lock ours{client, "job"};
    EXPECT_FALSE(ours.try_acquire());
    EXPECT_TRUE(ours.locked());
    EXPECT_EQ(client.execute(commands::get("job")), "6d4afb2785605285aa088cec28357bb7");
    client.execute(raw("PEXPIRE", "job", "1"));
    EXPECT_TRUE(ours.acquire(stretched(5s)));
}

// Programs of both versions share locks, and servers keep the scripts of either by their digests.
TEST_F(released_data, scripts_of_locks_are_the_same) {
    constexpr const char* release =
        "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end\n"
        "return redis.call('DEL', KEYS[1])";
    auto& nodes = world<servers>().nodes;
    auto& owner = nodes.node_serving(key_slot("job"));
    const std::string digest = other_primary(nodes, key_slot("job")).admin()({"SCRIPT", "LOAD", release});
    auto admin = owner.admin();
    admin({"SCRIPT", "FLUSH"});

    lock ours{client, "job"};
    ASSERT_TRUE(ours.try_acquire());
    ASSERT_TRUE(ours.release());  // which leaves our script there
    ASSERT_TRUE(ours.try_acquire());
    EXPECT_EQ(admin({"EVALSHA", digest, "1", "job", "somebody else's token"}), "0");
    EXPECT_EQ(admin({"EVALSHA", digest, "1", "job", ours.token()}), "1");
    EXPECT_FALSE(ours.owned());
}

// The records that the released library left when it ran the writes of once_writes.hpp. Their keys now hold other data
// than then, so a write that ran again would give another reply.
class released_records : public released_data {
  protected:
    released_records() {
        const std::initializer_list<std::pair<std::string_view, std::string_view>> records{
#include "compatibility/once_records.inc"
        };
        for (const auto& [key, record] : records) client.execute(commands::set(key, record, 1h));
        client.execute(commands::set("stock:7", "100"));
        for (const char* list : {"{queue}:jobs", "{queue}:empty", "letters"}) {
            client.execute(commands::rpush(list, "new"));
        }
    }
};

TEST_F(released_records, write_returns_its_first_reply_and_does_not_run_again) {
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

TEST_F(released_records, outcome_is_found) {
    const auto done = client.execute(find_outcome<std::int64_t>("order-4711", "stock:7"));
    ASSERT_TRUE(done);
    EXPECT_EQ(done->reply, 8);
}

TEST_F(released_records, write_with_another_name_runs) {
    EXPECT_EQ(client.execute(commands::decrby("stock:7", 2).exactly_once("order-4712", 1h)), 98);
}

}  // namespace
}  // namespace valkeyxx::testing::released_data_test
