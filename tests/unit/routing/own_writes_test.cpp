// Which reads a write of the client concerns.
#include "routing/reads/own_writes.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>

namespace valkeyxx::routing::own_writes_test {
namespace {

using namespace std::chrono_literals;
using keys = own_writes::keys;
using time_point = own_writes::time_point;

constexpr time_point start{1h};
constexpr time_point never = time_point::min();
constexpr keys slot_1{key_reach::slot, 1};
constexpr keys slot_2{key_reach::slot, 2};
constexpr keys all{key_reach::everything, 0};

key_reach in_cluster(const command<value>& c) {
    return reach_of_write(c.encoded().facts(), false, false);
}
key_reach on_one_server(const command<value>& c) {
    return reach_of_write(c.encoded().facts(), true, false);
}

TEST(key_reach, of_a_write_is_its_slot_unless_it_may_use_other_keys) {
    for (const auto& c : {raw("GET", "k"), raw("PING"), raw("PUBLISH", "c", "m"), raw("EVAL_RO", "", 1, "k")}) {
        EXPECT_EQ(in_cluster(c), key_reach::nothing) << c.encoded().name();
    }
    for (const auto& c :
         {raw("SET", "k", "v"), raw("GETDEL", "k"), raw("RENAME", "{k}a", "{k}b"), raw("BLPOP", "k", 0)}) {
        EXPECT_EQ(in_cluster(c), key_reach::slot) << c.encoded().name();
        EXPECT_EQ(on_one_server(c), key_reach::slot) << c.encoded().name();
    }
    for (const auto& c : {raw("EVAL", "", 1, "k"), raw("FCALL", "f", 1, "k"), raw("MODULE.PUT", "k")}) {
        EXPECT_EQ(in_cluster(c), key_reach::shard) << c.encoded().name();
        EXPECT_EQ(on_one_server(c), key_reach::everything) << c.encoded().name();
    }
    for (const auto& c : {raw("FLUSHALL"), raw("EXEC"), raw("EVAL", "", 0), raw("SWAPDB", 0, 1)}) {
        EXPECT_EQ(in_cluster(c), key_reach::everything) << c.encoded().name();
    }
    EXPECT_EQ(in_cluster(raw("DEL", "a", "b")), key_reach::nothing) << "its parts count";
    EXPECT_EQ(on_one_server(raw("DEL", "a", "b")), key_reach::everything);
    EXPECT_EQ(on_one_server(raw("SORT", "a", "STORE", "b")), key_reach::everything);
    EXPECT_EQ(reach_of_write(raw("GET", "k").encoded().facts(), false, true), key_reach::shard);
}

TEST(key_reach, of_a_read_is_its_slot_unless_it_may_see_other_keys) {
    EXPECT_EQ(reach_of_read(raw("MGET", "{k}a", "{k}b").encoded().facts()), key_reach::slot);
    for (const auto& c : {raw("MGET", "a", "b"), raw("EVAL_RO", "", 1, "k"), raw("SORT_RO", "k", "BY", "w*")}) {
        EXPECT_EQ(reach_of_read(c.encoded().facts()), key_reach::everything) << c.encoded().name();
    }
}

TEST(own_writes, concern_the_reads_that_could_see_them) {
    const auto writes = std::make_unique<own_writes>();
    EXPECT_EQ(writes->last_write(all, 5), never);
    writes->written(slot_1, 5, start + 2s);
    writes->written(slot_1, 5, start + 1s);  // an earlier time does not count
    EXPECT_EQ(writes->last_write(slot_1, 5), start + 2s);
    EXPECT_EQ(writes->last_write(slot_2, 5), never);
    EXPECT_EQ(writes->last_write(all, 5), start + 2s);

    writes->written({key_reach::shard, 1}, 5, start + 3s);
    EXPECT_EQ(writes->last_write(slot_1, 6), start + 3s) << "its own slot, wherever that is by now";
    EXPECT_EQ(writes->last_write(slot_2, 5), start + 3s);
    EXPECT_EQ(writes->last_write(slot_2, 6), never);

    writes->written(all, 5, start + 4s);
    EXPECT_EQ(writes->last_write(slot_2, 6), start + 4s);
}

TEST(own_writes, are_in_progress_until_the_last_one_has_ended) {
    const auto writes = std::make_unique<own_writes>();
    writes->begin(slot_1);
    writes->begin({key_reach::shard, 1});
    writes->end(slot_1);
    EXPECT_TRUE(writes->is_writing(slot_1));
    EXPECT_TRUE(writes->is_writing(all));
    EXPECT_FALSE(writes->is_writing(slot_2));
    writes->end({key_reach::shard, 1});
    EXPECT_FALSE(writes->is_writing(all));

    writes->begin(all);
    EXPECT_TRUE(writes->is_writing(slot_2));
    writes->end(all);
    EXPECT_FALSE(writes->is_writing(slot_2));
}

}  // namespace
}  // namespace valkeyxx::routing::own_writes_test
