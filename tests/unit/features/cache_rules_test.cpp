// Which replies the configuration allows to be cached.
#include "features/caching/cache_rules.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "support/thrown.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::features::cache_rules_test {
namespace {

bool allows(const cache_options& options, const std::vector<std::string_view>& words) {
    const encoded_command c{words};
    return cache_rules{options}.allow(*c.facts().info, c.bytes());
}

TEST(cache_rules, without_options_everything_is_allowed) {
    EXPECT_TRUE(allows({}, {"GET", "a"}));
}

TEST(cache_rules, commands_are_allowed_or_excluded_by_name) {
    const cache_options only{.commands = {"get", "HGETALL"}};
    EXPECT_TRUE(allows(only, {"GET", "a"}));
    EXPECT_TRUE(allows(only, {"HGETALL", "a"}));
    EXPECT_FALSE(allows(only, {"MGET", "a"}));
    const cache_options others{.excluded_commands = {"GET"}};
    EXPECT_FALSE(allows(others, {"GET", "a"}));
    EXPECT_TRUE(allows(others, {"MGET", "a"}));
}

TEST(cache_rules, keys_are_allowed_or_excluded_by_their_beginnings) {
    const cache_options some{.key_prefixes = {"user:", "item:"}, .excluded_key_prefixes = {"user:secret:"}};
    EXPECT_TRUE(allows(some, {"GET", "user:1"}));
    EXPECT_TRUE(allows(some, {"MGET", "user:1", "item:2"}));
    EXPECT_FALSE(allows(some, {"MGET", "user:1", "other"}));
    EXPECT_FALSE(allows(some, {"GET", "use"}));
    EXPECT_FALSE(allows(some, {"GET", "user:secret:1"}));
    EXPECT_TRUE(allows({.excluded_key_prefixes = {"a"}}, {"GET", "b"}));
}

TEST(cache_rules, commands_that_cannot_be_cached_are_refused) {
    for (const char* name : {"SET", "TTL", "NO.SUCH", ""}) {
        EXPECT_EQ(testing::thrown_by([&] { return cache_rules{{.commands = {name}}}; }), errc::invalid_argument)
            << name;
        EXPECT_EQ(testing::thrown_by([&] { return cache_rules{{.excluded_commands = {name}}}; }),
                  errc::invalid_argument)
            << name;
    }
}

}  // namespace
}  // namespace valkeyxx::features::cache_rules_test
