// Which replica a sentinel may promote, also when its news is old.
#include "cli/sentinel/unsynced_successor.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace valkeyxx::cli::sentinel::unsynced_successor_test {

namespace {

constexpr standing empty{.priority = 100, .offset = 1, .is_unsynced = true};
constexpr standing synced{.priority = 100, .offset = 500};

bool refuses(const std::vector<candidate>& all) {
    return unsynced_successor(all) != nullptr;
}

TEST(unsynced_successor, loses_by_priority_and_then_by_offset) {
    EXPECT_FALSE(refuses({}));
    EXPECT_TRUE(refuses({{.listed = empty}}));
    EXPECT_TRUE(refuses({{.listed = empty}, {.listed = empty}}));
    EXPECT_FALSE(refuses({{.listed = empty}, {.listed = synced}}));
    EXPECT_TRUE(refuses({{.listed = empty}, {.listed = {.priority = 101, .offset = 500}}}));
    EXPECT_TRUE(refuses({{.listed = empty}, {.listed = {.priority = 0, .offset = 500}}}));
    EXPECT_FALSE(refuses({{.listed = empty}, {.listed = {.priority = 99, .offset = 0}}}));
    EXPECT_FALSE(refuses({{.listed = {.priority = 0, .is_unsynced = true}}}));
}

TEST(unsynced_successor, can_win_with_the_offset_that_it_had_before_its_restart) {
    EXPECT_TRUE(refuses({{.listed = synced, .own = empty}, {.listed = synced, .own = synced}}));
    EXPECT_FALSE(refuses({{.listed = synced, .own = empty}, {.listed = {.priority = 100, .offset = 501}}}));
}

TEST(unsynced_successor, is_none_if_it_has_synchronized_since_the_last_news) {
    EXPECT_FALSE(refuses({{.listed = empty, .own = synced}}));
}

TEST(unsynced_successor, is_read_from_info) {
    const auto is_unsynced = [](const char* info) {
        candidate one{.listed = synced};
        read_own_standing(info, one);
        return refuses({one});
    };
    EXPECT_TRUE(is_unsynced("role:slave\r\nmaster_link_down_since_seconds:-1\r\n"));
    EXPECT_TRUE(is_unsynced("role:master\r\n"));
    EXPECT_FALSE(is_unsynced("role:slave\r\nmaster_link_down_since_seconds:7\r\n"));
    EXPECT_FALSE(is_unsynced("role:slave\r\nmaster_link_status:up\r\n"));
    EXPECT_FALSE(is_unsynced("OK"));
}

TEST(unsynced_successor, is_judged_by_both_ids_and_the_offsets) {
    const data_history primary{.id = "b", .former_id = "a", .offset = 900, .fork_at = 501};
    EXPECT_EQ(kinship_of({.id = "b", .offset = 950}, primary), kinship::copy);
    EXPECT_EQ(kinship_of({.id = "a", .offset = 500}, primary), kinship::copy);
    EXPECT_EQ(kinship_of({.id = "a", .offset = 501}, primary), kinship::overtaken);
    EXPECT_EQ(kinship_of({.id = "x", .offset = 500}, primary), kinship::foreign);
    EXPECT_EQ(kinship_of({.id = "x", .former_id = "b", .offset = 700, .fork_at = 701}, primary), kinship::copy);
    EXPECT_EQ(kinship_of({.id = "x", .former_id = "b", .offset = 701, .fork_at = 701}, primary), kinship::foreign);
    EXPECT_EQ(kinship_of({.id = "x", .former_id = "00", .fork_at = 1}, {.id = "b", .former_id = "00"}),
              kinship::foreign);
    EXPECT_EQ(kinship_of({}, primary), kinship::unknown);
    EXPECT_EQ(kinship_of(primary, {}), kinship::unknown);
}

// The first of the replicas has the highest offset. Each is given by its ID and more lines of its INFO.
bool refuses_with(const std::string& of_primary, const std::vector<std::string>& replicas,
                  const std::string& cached = "") {
    std::vector<candidate> all;
    for (const std::string& rest : replicas) {
        candidate one{.listed = {.priority = 100, .offset = all.empty() ? 900 : 500}};
        read_own_standing("role:slave\r\nmaster_replid:" + rest + "\r\n", one);
        all.push_back(one);
    }
    mark_foreign(all, {.host = "p", .port = 1}, of_primary, cached);
    return refuses(all);
}

TEST(unsynced_successor, has_the_data_of_another_primary) {
    const std::string primary = "master_replid:b\r\nmaster_replid2:a\r\nsecond_repl_offset:501\r\n";
    EXPECT_TRUE(refuses_with(primary, {"x"}));
    EXPECT_TRUE(refuses_with(primary, {"x", "x", "b"}));
    EXPECT_FALSE(refuses_with(primary, {"b", "x", "x"}));
    EXPECT_FALSE(refuses_with(primary, {"a\r\nmaster_repl_offset:500"}));
    EXPECT_FALSE(refuses_with(primary, {"a\r\nmaster_repl_offset:900"}));
}

TEST(unsynced_successor, is_compared_with_the_other_replicas_if_the_primary_does_not_tell) {
    const std::string link = "\r\nmaster_link_status:up\r\nmaster_host:p\r\nmaster_port:";
    EXPECT_TRUE(refuses_with("", {"x", "x", "b" + link + "1"}));
    EXPECT_FALSE(refuses_with("", {"b" + link + "1", "x", "x"}));
    EXPECT_TRUE(refuses_with("", {"x" + link + "2", "b", "b"}));
    EXPECT_TRUE(refuses_with("", {"x", "b"}));
    EXPECT_FALSE(refuses_with("", {"b", "b", "x"}));
    EXPECT_FALSE(refuses_with("", {"b"}));
    EXPECT_FALSE(refuses_with("", {"a", "b\r\nmaster_replid2:a"}));
    EXPECT_FALSE(refuses_with("", {"b", "x\r\nmaster_link_down_since_seconds:-1"}));
}

TEST(unsynced_successor, is_compared_with_the_last_info_that_the_sentinel_has_of_the_primary) {
    const std::string cached = "master_replid:b\r\nmaster_replid2:a\r\nsecond_repl_offset:501\r\n";
    EXPECT_TRUE(refuses_with("", {"x"}, cached));
    EXPECT_TRUE(refuses_with("", {"x", "x", "b"}, cached));
    EXPECT_FALSE(refuses_with("", {"b", "x", "x"}, cached));
    EXPECT_FALSE(refuses_with("", {"a"}, cached));
    // Newer news counts.
    EXPECT_FALSE(refuses_with("", {"c\r\nmaster_replid2:b\r\nmaster_repl_offset:900"}, cached));
    EXPECT_FALSE(refuses_with("master_replid:x\r\n", {"x"}, cached));
    EXPECT_FALSE(refuses_with("", {"x\r\nmaster_link_status:up\r\nmaster_host:p\r\nmaster_port:1"}, cached));
    EXPECT_EQ(cached_info_of_primary({}), "");
}

}  // namespace

}  // namespace valkeyxx::cli::sentinel::unsynced_successor_test
