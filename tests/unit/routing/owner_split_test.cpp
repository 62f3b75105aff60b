// What becomes of a command that names slots of several primaries.
#include "routing/fanout/owner_split.hpp"
#include "routing/request_text.hpp"

#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing::owner_split_test {
namespace {

using parts = std::vector<std::string>;

struct owner_split : ::testing::Test {
    owner_split() {
        routes.adopt(shard_map{{{.primary = {.address = {"a", 1}}, .slots = {{0, 99}, {200, 299}}},
                                {.primary = {.address = {"b", 2}}, .slots = {{100, 199}}}}},
                     routes.tick());
    }

    /// "a:1 DELSLOTS 1 2", one for each part; "any ..." if it has no slot, "no owner ..." if its slot has no owner.
    parts split(const std::string& request) {
        std::vector<std::string> owned;
        std::istringstream in{request};
        for (std::string word; in >> word;) owned.push_back(word);
        const std::vector<std::string_view> words(owned.begin(), owned.end());
        const encoded_command whole{std::span{words}};
        EXPECT_EQ(spread_of(whole.facts()), spread::owners);
        parts all;
        const split_command made = split_by_owner(whole.bytes(), whole.facts(), routes);
        for (const fragment& f : made.fragments) {
            EXPECT_EQ(spread_of(f.facts), spread::one);
            std::string& text = all.emplace_back("any");
            if (f.facts.route == key_route::slot) {
                const node_id owner = routes.primary(f.facts.slot);
                text = owner != no_node ? routes.at(owner).text() : "no owner";
            }
            const auto sent = words_of(f.bytes);
            for (std::size_t i = 1; i < sent.size(); ++i) text += " " + std::string{sent[i]};
        }
        return all;
    }

    router routes{1};
};

TEST_F(owner_split, each_primary_gets_its_own_slots) {
    EXPECT_EQ(split("CLUSTER DELSLOTS 1 150 2 250"), (parts{"a:1 DELSLOTS 1 2 250", "b:2 DELSLOTS 150"}));
    EXPECT_EQ(split("CLUSTER DELSLOTS 7"), (parts{"a:1 DELSLOTS 7"}));
}

TEST_F(owner_split, ranges_are_cut_where_the_owner_changes) {
    EXPECT_EQ(split("CLUSTER DELSLOTSRANGE 90 210 5 6"),
              (parts{"a:1 DELSLOTSRANGE 90 99 200 210 5 6", "b:2 DELSLOTSRANGE 100 199"}));
}

TEST_F(owner_split, moves_keep_their_destinations) {
    EXPECT_EQ(split("CLUSTER MIGRATESLOTS SLOTSRANGE 99 100 NODE x SLOTSRANGE 5 5 150 150 NODE y"),
              (parts{"a:1 MIGRATESLOTS SLOTSRANGE 99 99 NODE x SLOTSRANGE 5 5 NODE y",
                     "b:2 MIGRATESLOTS SLOTSRANGE 100 100 NODE x SLOTSRANGE 150 150 NODE y"}));
}

TEST_F(owner_split, slots_without_an_owner_wait_for_one) {
    EXPECT_EQ(split("CLUSTER DELSLOTS 300 1 301"), (parts{"no owner DELSLOTS 300 301", "a:1 DELSLOTS 1"}));
}

TEST_F(owner_split, invalid_slots_go_to_any_node) {
    EXPECT_EQ(split("CLUSTER DELSLOTS 1 x"), (parts{"any DELSLOTS 1 x"}));
}

TEST_F(owner_split, slot_that_is_named_twice_stays_so) {
    EXPECT_EQ(split("CLUSTER DELSLOTS 1 1"), (parts{"a:1 DELSLOTS 1 1"}));  // the server refuses it
}

}  // namespace
}  // namespace valkeyxx::routing::owner_split_test
