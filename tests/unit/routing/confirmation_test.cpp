// The rules for confirmed writes that need no server.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <random>

#include "routing/replication/confirmation_rules.hpp"
#include "routing/replication/doubtful_writes.hpp"
#include "routing/replication/later_writes.hpp"
#include "routing/replication/slot_turns.hpp"
#include "topology/node_facts.hpp"

#include <valkeyxx/commands.hpp>

namespace valkeyxx::routing::confirmation_test {
namespace {

using namespace std::chrono_literals;

template <class R>
int replicas_of(const command<R>& c, int of_client) {
    return replicas_for(c.encoded().facts(), c.encoded().options(), of_client);
}

TEST(wait_command, has_room_for_the_largest_numbers) {
    wait_room room{};
    EXPECT_EQ(wait_command(room, 1, 500ms), raw("WAIT", "1", "500").encoded().bytes());
    EXPECT_EQ(wait_command(room, 2'147'483'647, std::chrono::milliseconds::max()),
              raw("WAIT", "2147483647", "9223372036854775807").encoded().bytes());
}

TEST(replicas_for, takes_the_number_of_the_call_before_that_of_the_client) {
    const auto write = raw("INCR", "n");
    EXPECT_EQ(replicas_of(write, 0), 0);
    EXPECT_EQ(replicas_of(write, 2), 2);
    EXPECT_EQ(replicas_of(write.confirmed_by(1), 2), 1);
    EXPECT_EQ(replicas_of(write.confirmed_by(0), 2), 0);
    EXPECT_EQ(replicas_of(write.confirmed_by(0).confirmed_by(3), 2), 3);
}

TEST(replicas_for, leaves_out_what_replicas_do_not_get_and_pops_that_do_not_ask) {
    for (const auto& c : {raw("GET", "k"), raw("PUBLISH", "news", "x"), raw("EVAL_RO", "return 1", 0), raw("LPOP", "k"),
                          raw("BZPOPMIN", "k", 1), raw("JSON.ARRPOP", "k")}) {
        EXPECT_EQ(replicas_of(c, 1), 0) << c.encoded().name();
    }
    for (const auto& c : {raw("RPOPLPUSH", "k", "k"), raw("EVAL", "return 1", 0), raw("FLUSHALL"),
                          raw("JSON.SET", "k", "$", "1"), raw("NOT.KNOWN", "k"), raw("LPOP", "k").confirmed_by(1)}) {
        EXPECT_EQ(replicas_of(c, 1), 1) << c.encoded().name();
    }
}

TEST(is_covered_by_wait, holds_only_if_the_run_has_certainly_changed_something) {
    const auto is_covered = [](const command<value>& c, const char* integer) {
        const resp::node reply{.at = 0, .size = 1, .span = 1, .kind = value_kind::integer};
        return is_covered_by_wait(c.encoded().facts(), {integer, &reply});
    };
    EXPECT_TRUE(is_covered(raw("INCR", "n"), "0"));
    EXPECT_TRUE(is_covered(raw("SADD", "k", "m"), "1"));
    EXPECT_FALSE(is_covered(raw("SADD", "k", "m"), "0"));
    EXPECT_FALSE(is_covered(raw("EVAL", "return 1", 0), "1"));
    EXPECT_FALSE(is_covered_by_wait(raw("SET", "k", "v", "NX").encoded().facts(), {}));
    EXPECT_FALSE(is_covered_by_wait(raw("BLMOVE", "a", "a", "LEFT", "LEFT", 0).encoded().facts(), value::of_text("x")));
}

TEST(is_repeated_if_unconfirmed, needs_consent_and_never_holds_for_a_pop) {
    const auto repeats = [](const command<value>& c, repeat_policy policy = repeat_policy::at_most_once) {
        return is_repeated_if_unconfirmed(c.encoded().facts(), c.encoded().options(), policy);
    };
    for (const auto& write : {raw("SET", "k", "v"), raw("MSET", "k", "v"), raw("SADD", "k", "m")}) {
        EXPECT_FALSE(repeats(write));
        EXPECT_FALSE(repeats(write, repeat_policy::exactly_once));
        EXPECT_TRUE(repeats(write, repeat_policy::at_least_once));
        EXPECT_TRUE(repeats(write.repeatable()));
    }
    for (const auto& pop : {raw("LPOP", "k"), raw("BLMOVE", "a", "a", "LEFT", "LEFT", 0)}) {
        EXPECT_FALSE(repeats(pop.repeatable(), repeat_policy::at_least_once));
    }
}

struct doubtful_writes_test : ::testing::Test {
    const doubtful_writes::time_point now = doubtful_writes::time_point{} + 1h;
};

TEST_F(doubtful_writes_test, end_when_wait_on_each_of_their_connections_has_confirmed_them) {
    doubtful_writes doubts{false};
    doubts.add(1, {7, 1}, 10, now);
    doubts.add(2, {7, 1}, 11, now + 1s);
    EXPECT_EQ(doubts.latest_for({7, 1}, now), now + 1s);
    EXPECT_FALSE(doubts.latest_for({8, 1}, now));
    EXPECT_TRUE(doubts.latest_for({every_slot, 1}, now));
    doubts.counted(1, 0);
    doubts.counted(2, 1);
    EXPECT_EQ(doubts.latest_for({7, 1}, now), now);
    doubts.counted(1, 1);
    EXPECT_TRUE(doubts.empty());
}

TEST_F(doubtful_writes_test, last_for_writes_that_need_more_replicas_than_have_answered) {
    doubtful_writes doubts{true};
    doubts.add(1, {7, 3}, 10, now);
    EXPECT_EQ(doubts.wanted_on(1), 1);
    doubts.counted(1, 1);
    doubts.proved({8, 2}, 10);
    EXPECT_EQ(doubts.wanted_on(1), 3);
    EXPECT_FALSE(doubts.latest_for({7, 2}, now));
    EXPECT_TRUE(doubts.latest_for({7, 3}, now));
}

TEST_F(doubtful_writes_test, of_a_lost_connection_need_the_proof_of_a_later_write_for_their_slot) {
    doubtful_writes doubts{false};
    doubts.add(doubtful_writes::no_carrier, {7, 1}, 5, now);
    doubts.add(1, {7, 1}, 10, now);
    doubts.lost(1);
    EXPECT_EQ(doubts.wanted_on(1), 0);
    doubts.counted(1, 1);
    doubts.proved({7, 1}, 9);
    doubts.proved({8, 1}, 10);
    EXPECT_TRUE(doubts.latest_for({7, 1}, now));
    doubts.proved({7, 1}, 10);
    EXPECT_TRUE(doubts.empty());
}

TEST_F(doubtful_writes_test, for_all_keys_of_one_shard_end_with_any_proof) {
    doubtful_writes doubts{true};
    doubts.add(1, {every_slot, 1}, 10, now);
    EXPECT_TRUE(doubts.latest_for({8, 1}, now));
    doubts.proved({9, 1}, 10);
    EXPECT_TRUE(doubts.empty());
}

TEST_F(doubtful_writes_test, of_one_shard_agree_with_a_list_from_which_each_proof_removes_the_earlier_ones) {
    std::mt19937_64 random{3};  // NOLINT(cert-msc32-c,cert-msc51-cpp,bugprone-random-generator-seed): repeatable
    doubtful_writes doubts{true};
    std::map<order_key, std::uint64_t> open;  // the number of the next command at the last failure
    for (std::uint64_t next = 50; next < 10'000; ++next) {
        const auto slot = static_cast<order_key>(random() % 20);
        if (random() % 2 == 0) {
            doubts.add(random() % 3, {slot, 1}, open[slot] = next, now);
        } else {
            const std::uint64_t number = next - 1 - (random() % 10);
            doubts.proved({slot, 1}, number);
            std::erase_if(open, [number](const auto& each) { return each.second <= number; });
        }
        if (random() % 4 == 0) doubts.lost(1 + (random() % 2));
        ASSERT_EQ(doubts.empty(), open.empty()) << next;
        for (order_key each = 0; each < 20; ++each)
            ASSERT_EQ(doubts.latest_for({each, 1}, now).has_value(), open.contains(each)) << next;
    }
}

TEST_F(doubtful_writes_test, without_a_slot_concern_a_whole_cluster_for_a_limited_time) {
    doubtful_writes doubts{false};
    doubts.add(1, {every_slot, 1}, 10, now);
    doubts.proved({every_slot, 1}, 10);  // perhaps at another shard
    EXPECT_TRUE(doubts.latest_for({7, 1}, now + doubtful_writes::longest));
    EXPECT_FALSE(doubts.latest_for({7, 1}, now + doubtful_writes::longest + 1s));
    EXPECT_TRUE(doubts.empty());
}

TEST(slot_turns, agree_with_a_map_also_when_their_numbers_pass_32_bits) {
    std::mt19937_64 random{7};  // NOLINT(cert-msc32-c,cert-msc51-cpp,bugprone-random-generator-seed): repeatable
    slot_turns turns;
    turns.reserve();
    std::map<order_key, std::uint64_t> last;
    std::uint64_t turn = (std::uint64_t{1} << 32U) - 5000;
    for (order_key slot = 0; slot < 50; ++slot) turns.note(slot, last[slot] = turn);
    for (int i = 0; i < 10'000; ++i) {
        const auto slot = static_cast<order_key>(random() % 50);
        const std::uint64_t noted = ++turn - random() % 20;  // a retry has an earlier number
        turns.note(slot, noted);
        last[slot] = std::max(last[slot], noted);
        const auto asked = static_cast<order_key>(random() % 50);
        const std::uint64_t first = turn - random() % 100;
        ASSERT_EQ(turns.has_since(asked, first), last[asked] >= first) << i;
    }
    turns.note(every_slot, turn + 1);
    EXPECT_TRUE(turns.has_since(3, turn + 1));
    EXPECT_FALSE(turns.has_since(every_slot, turn + 2));
}

TEST(later_writes, follow_a_write_if_they_may_have_one_of_its_keys) {
    const auto follows = [](const command<value>& first, const command<value>& second) {
        later_writes all;
        all.begin();
        all.note(first.encoded().facts(), first.encoded().bytes(), 1);
        all.note(second.encoded().facts(), second.encoded().bytes(), 2);
        EXPECT_FALSE(all.follow(second.encoded().facts(), second.encoded().bytes(), 2));
        return all.follow(first.encoded().facts(), first.encoded().bytes(), 1);
    };
    const auto set = raw("SET", "{u}a", "1");
    EXPECT_TRUE(follows(set, raw("INCR", "{u}a")));
    EXPECT_FALSE(follows(set, raw("INCR", "{u}b")));
    EXPECT_TRUE(follows(set, raw("RENAME", "{u}b", "{u}a")));
    EXPECT_TRUE(follows(set, raw("EVAL", "return 1", 1, "{u}b")));
    EXPECT_FALSE(follows(set, raw("RENAME", "{v}b", "{v}a")));
    EXPECT_TRUE(follows(set, raw("FLUSHALL")));
    EXPECT_TRUE(follows(raw("MSET", "{u}a", "1", "{u}b", "2"), raw("INCR", "{u}b")));
}

TEST(replica_offsets, count_only_replicas_that_are_online_and_have_acknowledged) {
    const auto facts = topology::read_replica_offsets(
        value::of_text("# Replication\r\nrole:master\r\nconnected_slaves:4\r\n"
                       "slave0:ip=10.0.0.2,port=6379,state=online,offset=90,lag=0\r\n"
                       "slave1:ip=10.0.0.3,port=6379,state=wait_bgsave,offset=100,lag=0\r\n"
                       "slave2:ip=10.0.0.4,port=6379,state=online,offset=0,lag=0\r\n"
                       "slave3:ip=10.0.0.5,port=6379,state=online,offset=100,lag=0,type=replica\r\n"
                       "master_replid:abc\r\nmaster_repl_offset:100\r\nrepl_backlog_active:1\r\n"));
    ASSERT_TRUE(facts);
    EXPECT_EQ(facts->history, "abc");
    EXPECT_EQ(facts->produced, 100);
    EXPECT_EQ(facts->count_from(0), 2);
    EXPECT_EQ(facts->count_from(91), 1);
    EXPECT_FALSE(topology::read_replica_offsets(value::of_text("role:slave\r\nmaster_link_status:up\r\n")));
}

}  // namespace
}  // namespace valkeyxx::routing::confirmation_test
