// Only what changes nothing runs again without its caller's consent.
#include "routing/retry/repeat_rule.hpp"

#include <gtest/gtest.h>

#include <chrono>

#include "client/engine/requests/transaction.hpp"
#include "routing/retry/order_key.hpp"

#include <valkeyxx/commands.hpp>
#include <valkeyxx/sentinel_commands.hpp>
#include <valkeyxx/transaction.hpp>

namespace valkeyxx::routing::repeat_rule_test {
namespace {

using namespace commands;
using namespace std::chrono_literals;

template <class... Rs>
command_facts facts_of_transaction(const command<Rs>&... all) {
    transaction t;
    (t.add(all), ...);
    return detail::transaction_access::facts(t);
}

TEST(repeat_rule, what_changes_nothing_is_repeated) {
    for (const auto& c : {raw("GET", "k"), raw("SORT_RO", "k"), raw("EVAL_RO", "return 1", 0), raw("PING"), raw("INFO"),
                          raw("SCRIPT", "EXISTS", "0"), raw("CONFIG", "GET", "*"), raw("CLUSTER", "SHARDS"),
                          raw("XREAD", "STREAMS", "k", "0"), raw("SISMEMBER", "k", "m", "XX")}) {
        const command_facts& facts = c.encoded().facts();
        EXPECT_TRUE(facts.repeatable && only_reads(facts) && !harmful_twice(facts)) << c.encoded().name();
    }
}

TEST(repeat_rule, no_write_is_repeated_whatever_its_reply_and_its_options) {
    for (const auto& c :
         {raw("SET", "k", "v"), raw("SETEX", "k", 3600, "v"), raw("MSET", "k", "v"), raw("HMSET", "k", "f", "v"),
          raw("SETRANGE", "k", 0, "v"), raw("EXPIRE", "k", 86400), raw("GETEX", "k", "PERSIST"), raw("SORT", "k"),
          raw("JSON.SET", "k", "$", "1"), raw("CONFIG", "SET", "hz", 10), raw("SCRIPT", "FLUSH"), raw("ACL", "LOAD"),
          raw("PUBLISH", "news", "text"), raw("EVAL", "return 1", 0), raw("NOT.KNOWN", "k")}) {
        const command_facts& facts = c.encoded().facts();
        EXPECT_TRUE(!facts.repeatable && !only_reads(facts) && harmful_twice(facts)) << c.encoded().name();
    }
}

TEST(repeat_rule, only_questions_to_a_sentinel_are_repeated) {
    EXPECT_TRUE(sentinel_myid().encoded().facts().repeatable);
    EXPECT_FALSE(sentinel_set("service", "quorum", 2).encoded().facts().repeatable);
    EXPECT_FALSE(sentinel_flushconfig().encoded().facts().repeatable);
}

TEST(repeat_rule, a_read_that_would_miss_entries_is_not_repeated_and_needs_no_record) {
    const command_facts facts = raw("XREAD", "STREAMS", "k", "$").encoded().facts();
    EXPECT_FALSE(only_reads(facts));
    EXPECT_FALSE(harmful_twice(facts));
}

TEST(repeat_rule, a_transaction_is_repeated_if_it_only_reads) {
    for (const command_facts& reads :
         {facts_of_transaction(get("a"), ttl("a"), ping()), facts_of_transaction(get("a"), get("of another slot"))}) {
        EXPECT_TRUE(only_reads(reads) && is_reading_transaction(reads) && !harmful_twice(reads));
    }
    for (const command_facts& writes :
         {facts_of_transaction(set("a", "1")), facts_of_transaction(set("a", "1"), expire("a", 1h), get("a")),
          facts_of_transaction(get("a"), set("a", "1"))}) {
        EXPECT_TRUE(!writes.repeatable && !only_reads(writes) && harmful_twice(writes));
    }
}

}  // namespace
}  // namespace valkeyxx::routing::repeat_rule_test
