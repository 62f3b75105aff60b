// What the cache has to drop for a write.
#include "features/caching/changed_keys.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "command_core/library_calls.hpp"

namespace valkeyxx::features::changed_keys_test {
namespace {

std::string changed_by(const command<value>& write, bool one_server = true) {
    const changed_keys changed = changes_of(write.encoded().facts(), write.encoded().bytes(), one_server);
    std::string text;
    for (const std::string_view key : changed.keys) text += key;
    return text + (changed.slot ? "+slot" : "") + (changed.all ? "+all" : "") + (changed.unnamed ? "+unnamed" : "");
}

TEST(a_write, changes_its_keys_but_not_its_sources) {
    EXPECT_EQ(changed_by(raw("RENAME", "a", "b")), "ab");
    EXPECT_EQ(changed_by(raw("LMOVE", "a", "b", "LEFT", "LEFT")), "ab");
    EXPECT_EQ(changed_by(raw("COPY", "a", "b")), "b");
    EXPECT_EQ(changed_by(raw("ZUNIONSTORE", "a", 2, "b", "c")), "a");
    EXPECT_EQ(changed_by(raw("BITOP", "OR", "a", "b", "c")), "a");
}

TEST(a_write, without_keys_changes_all_unless_it_manages_functions) {
    EXPECT_EQ(changed_by(raw("FLUSHDB")), "+all");
    EXPECT_EQ(changed_by(raw("FUNCTION", "FLUSH")), "");
    EXPECT_EQ(changed_by(raw("PUBLISH", "a", "b")), "");
}

TEST(a_write, by_a_users_script_may_change_other_keys) {
    EXPECT_EQ(changed_by(raw("FCALL", "f", 1, "a")), "a+unnamed");
    EXPECT_EQ(changed_by(raw("FCALL", "f", 1, "a"), false), "+slot");
    EXPECT_EQ(changed_by(raw("FCALL", "f", 0), false), "");
    EXPECT_EQ(changed_by(raw("EVAL", "redis.call('SWAPDB', 0, 1)", 0)), "+all+unnamed");
    EXPECT_EQ(changed_by(for_pattern(raw("EVAL", "return 1", 1, "a"))), "a");
}

TEST(a_write, in_progress_keeps_reads_from_the_cache) {
    using keys = std::vector<routing::key_id>;
    const auto written_by = [](const command<value>& write, bool one_server) {
        return keys_written_by(write.encoded().facts(), write.encoded().bytes(), one_server);
    };
    const keys named{routing::id_of_key("a", key_slot("a"))};
    EXPECT_EQ(written_by(raw("SET", "a", "b"), true), named);
    EXPECT_EQ(written_by(for_pattern(raw("EVAL", "return 1", 1, "a")), true), named);
    EXPECT_EQ(written_by(raw("FCALL", "f", 1, "a"), true), keys{routing::every_slot});
    EXPECT_EQ(written_by(raw("FLUSHDB"), false), keys{routing::every_slot});
    EXPECT_EQ(written_by(raw("PUBLISH", "a", "b"), true), keys{});
}

TEST(a_write, by_a_script_that_mentions_swapdb_changes_all) {
    const auto call = raw("EVALSHA", std::string(40, 'a'), 0);
    const auto changes_all = [&](const char* text) {
        return changes_of(call.encoded().facts(), call.encoded().bytes(), true, text).all;
    };
    for (const char* text : {"SWAPDB", "swapdb", "w W SwapDB", "sWAPdb', 0, 1)"})
        EXPECT_TRUE(changes_all(text)) << text;
    for (const char* text : {"", "w", "wapdb", "swapd", "swap db"}) EXPECT_FALSE(changes_all(text)) << text;
}

}  // namespace
}  // namespace valkeyxx::features::changed_keys_test
