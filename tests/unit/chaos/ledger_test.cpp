// Which writes must be found, and which must not.
#include "chaos/ledger.hpp"

#include <cstdint>
#include <set>

#include <gtest/gtest.h>

namespace valkeyxx::chaos::ledger_test {
namespace {

bool fits(ledger::told what, const std::multiset<std::int64_t>& found, bool lossy) {
    ledger book;
    book.note(1, what);
    return book.contradiction(found, lossy).empty();
}

TEST(ledger, requires_a_confirmed_write_also_after_a_failover) {
    EXPECT_TRUE(fits(ledger::told::confirmed, {1}, true));
    EXPECT_FALSE(fits(ledger::told::confirmed, {}, true));
}

TEST(ledger, requires_a_write_that_only_ran_until_a_failover) {
    EXPECT_FALSE(fits(ledger::told::ran, {}, false));
    EXPECT_TRUE(fits(ledger::told::ran, {}, true));
}

TEST(ledger, lets_a_write_of_unknown_fate_run_at_most_once) {
    EXPECT_TRUE(fits(ledger::told::unknown, {}, false));
    EXPECT_TRUE(fits(ledger::told::unknown, {1}, false));
    EXPECT_FALSE(fits(ledger::told::unknown, {1, 1}, true));
}

TEST(ledger, refuses_writes_that_have_not_run_or_were_never_made) {
    EXPECT_FALSE(fits(ledger::told::not_run, {1}, true));
    EXPECT_FALSE(fits(ledger::told::unknown, {2}, true));
}

}  // namespace
}  // namespace valkeyxx::chaos::ledger_test
