// Which expiries a later command outlives.
#include "cli/pipe/expiry_ledger.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "cli/common/split.hpp"

namespace valkeyxx::testing::expiry_ledger_test {
namespace {

// The numbers of these commands, and "?" if a passed expiry is not followed.
std::string outlived(const std::string& commands) {
    constexpr std::chrono::seconds now{100};
    std::string found;
    cli::expiry_ledger ledger{[&found](const auto& one) { found += std::to_string(one.line); }};
    std::uint64_t number = 0;
    for (const auto line : cli::parts_of(commands, ";")) ledger.add(++number, cli::parts_of(line, " "), now);
    const auto& other = ledger.earliest_other();
    return other && other->time < now ? found + "?" : found;
}

TEST(expiry_ledger, knows_each_way_to_set_and_to_extend) {
    for (const std::string set : {"SET k v PXAT 5", "set k pxat nx exat 5", "PEXPIREAT k 5", "EXPIREAT k 5 NX",
                                  "GETEX k PXAT 5", "RESTORE k 5 bytes REPLACE ABSTTL"}) {
        for (const auto* later :
             {";PEXPIREAT k 99999999 GT", ";PERSIST k", ";EXPIRE k 9", ";SET k w XX", ";INCR k;MSET a 1 k 2",
              ";RENAME k n;PERSIST n", ";MOVE k 2;SELECT 2;PERSIST k", ";MOVE k 2 REPLACE;SELECT 2;PERSIST k",
              ";SET k w KEEPTTL;PERSIST k", ";LMOVE k n LEFT LEFT;DEL k"}) {
            EXPECT_EQ(outlived(set + later), "1") << set << later;
        }
        for (const auto* later :
             {"", ";INCR k", ";UNLINK a k;PERSIST k", ";SET k w", ";SELECT 1;PERSIST k", ";RENAME n k;PERSIST k"}) {
            EXPECT_EQ(outlived(set + later), "") << set << later;
        }
    }
}

// Whether the last command needs a key whose time has passed.
bool needs_lost_key(const std::string& commands) {
    constexpr std::chrono::seconds now{100};
    cli::expiry_ledger ledger;
    std::optional<cli::expiry_ledger::expiry> needed;
    for (const auto line : cli::parts_of(commands, ";")) needed = ledger.add(1, cli::parts_of(line, " "), now);
    return needed && needed->time < now;
}

TEST(expiry_ledger, knows_which_commands_need_a_key) {
    for (const std::string later :
         {"INCR k", "PERSIST k", "EXPIREAT k 101", "SET k w XX", "SET k w KEEPTTL", "COPY k n", "RENAME k n",
          "SUNIONSTORE n k", "JSON.SET k . 1", "EXPIREAT k 6;PERSIST k"}) {
        EXPECT_TRUE(needs_lost_key("SET k v PXAT 5;" + later)) << later;
    }
    for (const std::string later : {"GET k", "TTL k", "DEL k", "SET k w", "SADD index k", "PUBLISH gone k", "INCR n",
                                    "EXPIREAT k 6", "DEL k;INCR k", "SELECT 1;INCR k"}) {
        EXPECT_FALSE(needs_lost_key("SET k v PXAT 5;" + later)) << later;
    }
}

TEST(expiry_ledger, says_what_it_does_not_follow) {
    for (const auto* commands : {"HPEXPIREAT h 5 FIELDS 1 f", "HSETEX h PXAT 5 FIELDS 1 f v", "MSETEX 1 k v PXAT 5",
                                 "PEXPIREAT k 5;COPY k n;PERSIST k", "PEXPIREAT k 5;SWAPDB 0 1;PERSIST k"}) {
        EXPECT_EQ(outlived(commands), "?") << commands;
    }
}

TEST(expiry_ledger, ignores_what_is_no_absolute_time) {
    EXPECT_EQ(outlived("SET;SET k PXAT 5;SET k v PXAT;PEXPIREAT k x;RESTORE k 0 b ABSTTL;RESTORE k;PERSIST k"), "");
    EXPECT_EQ(outlived("EXPIREAT k 9223372036854775807;PERSIST k"), "");
}

}  // namespace
}  // namespace valkeyxx::testing::expiry_ledger_test
