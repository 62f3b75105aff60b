// Which replica a sentinel may promote, also when its news is old.
#include "cli/sentinel/unsynced_heir.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace valkeyxx::cli::heirs::unsynced_heir_test {

namespace {

constexpr standing empty{.priority = 100, .offset = 1, .is_unsynced = true};
constexpr standing synced{.priority = 100, .offset = 500};

bool refuses(const std::vector<candidate>& all) {
    return unsynced_heir(all) != nullptr;
}

TEST(unsynced_heir, loses_by_priority_and_then_by_offset) {
    EXPECT_FALSE(refuses({}));
    EXPECT_TRUE(refuses({{.listed = empty}}));
    EXPECT_TRUE(refuses({{.listed = empty}, {.listed = empty}}));
    EXPECT_FALSE(refuses({{.listed = empty}, {.listed = synced}}));
    EXPECT_TRUE(refuses({{.listed = empty}, {.listed = {.priority = 101, .offset = 500}}}));
    EXPECT_TRUE(refuses({{.listed = empty}, {.listed = {.priority = 0, .offset = 500}}}));
    EXPECT_FALSE(refuses({{.listed = empty}, {.listed = {.priority = 99, .offset = 0}}}));
    EXPECT_FALSE(refuses({{.listed = {.priority = 0, .is_unsynced = true}}}));
}

TEST(unsynced_heir, can_win_with_the_offset_that_it_had_before_its_restart) {
    EXPECT_TRUE(refuses({{.listed = synced, .own = empty}, {.listed = synced, .own = synced}}));
    EXPECT_FALSE(refuses({{.listed = synced, .own = empty}, {.listed = {.priority = 100, .offset = 501}}}));
}

TEST(unsynced_heir, is_none_if_it_has_synchronized_since_the_last_news) {
    EXPECT_FALSE(refuses({{.listed = empty, .own = synced}}));
}

TEST(unsynced_heir, is_read_from_info) {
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

}  // namespace

}  // namespace valkeyxx::cli::heirs::unsynced_heir_test
