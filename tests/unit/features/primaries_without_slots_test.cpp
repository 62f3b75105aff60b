// Which nodes of CLUSTER NODES may hold keys without having slots.
#include "features/membership/primaries_without_slots.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "support/wire.hpp"

namespace valkeyxx::features::primaries_without_slots_test {
namespace {

using testing::bulk;
using testing::reply_from;

constexpr const char* others =
    "b 10.0.0.2:1@2,b.test master - 0 0 0 connected\n"
    "c 10.0.0.3:1@2,c.test master,fail? - 0 0 0 connected\n"
    "d 10.0.0.4:1@2 master,fail - 0 0 0 disconnected\n"
    "e 10.0.0.5:1@2 slave b 0 0 0 connected\n"
    "f 10.0.0.6:1@2 handshake - 0 0 0 connected\n"
    "g :0@0 master,noaddr - 0 0 0 disconnected\n";

std::string nodes_with(const std::string& migrations) {
    return bulk("a 10.0.0.1:1@2,a.test myself,master - 0 0 1 connected 0-16383" + migrations + "\n" + others);
}

shard_map map_at(const std::string& host) {
    return shard_map{{{.primary = {.id = "a", .address = {host, 1}}, .slots = {{0, slot_count - 1}}}}};
}

std::vector<std::string> hosts_in(const shard_map& map) {
    std::vector<std::string> hosts;
    for (const shard_info& shard : map.shards()) hosts.push_back(shard.primary.address.host);
    return hosts;
}

TEST(nodes_without_slots, are_the_primaries_that_have_not_failed_under_the_usual_kind_of_address) {
    primaries_without_slots extra;
    extra.take_list(reply_from(nodes_with("")), map_at("10.0.0.1"));
    EXPECT_EQ(hosts_in(extra.added_to(map_at("10.0.0.1"))),
              (std::vector<std::string>{"10.0.0.1", "10.0.0.2", "10.0.0.3"}));
    extra.take_list(reply_from(nodes_with("")), map_at("a.test"));
    EXPECT_EQ(hosts_in(extra.added_to(map_at("a.test"))), (std::vector<std::string>{"a.test", "b.test", "c.test"}));
    extra.take_list(reply_from(bulk("nonsense")), map_at("a.test"));
    EXPECT_TRUE(extra.found().empty());
}

TEST(nodes_without_slots, that_are_silent_count_only_if_a_slot_migrates_to_them) {
    primaries_without_slots extra;
    extra.take_list(reply_from(nodes_with("")), map_at("a.test"));
    extra.note_silent("b");
    extra.note_silent("c");
    extra.take_migrations(reply_from(nodes_with(" [7->-c]")));
    EXPECT_EQ(hosts_in(extra.added_to(map_at("a.test"))), (std::vector<std::string>{"a.test", "c.test"}));
}

}  // namespace
}  // namespace valkeyxx::features::primaries_without_slots_test
