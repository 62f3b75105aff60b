// Commands for any number of keys that have none.
#include "command_core/without_keys.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "command_core/table.hpp"

#include <valkeyxx/commands.hpp>

namespace valkeyxx::without_keys_test {
namespace {

using namespace commands;

const std::vector<std::string> nothing;

/// The result without a server.
template <class R>
result<R> result_of(const command<R>& c) {
    const command_facts& facts = c.encoded().facts();
    EXPECT_EQ(facts.how, handling::without_keys) << facts.info->name;
    return decode<R>(reply_without_keys(facts.info->id).value());
}

TEST(without_keys, results_are_clear) {
    EXPECT_EQ(result_of(del(nothing)).value(), 0);
    EXPECT_EQ(result_of(exists(nothing)).value(), 0);
    EXPECT_EQ(result_of(touch(nothing)).value(), 0);
    EXPECT_EQ(result_of(unlink(nothing)).value(), 0);
    EXPECT_EQ(result_of(pfcount(nothing)).value(), 0);
    EXPECT_TRUE(result_of(mget(nothing)).value().empty());
    EXPECT_TRUE(result_of(sunion(nothing)).value().empty());
    EXPECT_TRUE(result_of(mset(std::vector<std::pair<std::string, std::string>>{})));
    EXPECT_TRUE(result_of(across_slots(mget(nothing))).value().empty());
    EXPECT_TRUE(result_of(mget(nothing).cached(std::chrono::seconds{1})).value().empty());
}

TEST(without_keys, others_are_for_the_server_to_refuse) {
    EXPECT_EQ(sinter(nothing).encoded().facts().how, handling::ordinary);
    EXPECT_EQ(raw("MGET").encoded().facts().how, handling::ordinary) << "whoever writes the words gets the error";
    EXPECT_EQ(mget("a").encoded().facts().how, handling::ordinary);
}

}  // namespace
}  // namespace valkeyxx::without_keys_test
