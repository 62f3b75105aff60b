// Structures as hashes, and updates with a version.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "integration/types/both_protocols.hpp"
#include "support/sample_types.hpp"

namespace valkeyxx::testing::structures_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using samples::account;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

command<hash_update> update(const account& changed) {
    return update_hash<&account::revision>("k", changed);
}

struct structure : in_both_protocols {
    account stored() { return c.execute(read_hash<account>("k")).value(); }
    std::int64_t seconds_to_live() { return c.execute<std::int64_t>("TTL", "k"); }

    account ada;
};
INSTANTIATE_TEST_SUITE_P(resp, structure, ::testing::Values(2, 3));

TEST_P(structure, has_a_field_for_each_member) {
    EXPECT_EQ(c.execute(read_hash<account>("k")), std::nullopt);
    c.execute(write_hash("k", ada));
    const auto fields = c.execute<std::map<std::string, std::string>>(hgetall("k"));
    EXPECT_THAT(fields, ElementsAre(Pair("balance", "0"), Pair("city", "London"), Pair("name", "Ada"),
                                    Pair("revision", "0"), Pair("timeout", "30000")));
}

TEST_P(structure, ignores_and_keeps_unknown_fields) {
    c.execute(hset("k", "newer", "name", "timeout", 0));
    c.execute(write_hash("k", ada));
    EXPECT_EQ(stored(), ada);
    c.execute(update(ada));
    EXPECT_EQ(c.execute(hget("k", "newer")), "name");
}

TEST_P(structure, errors_name_the_field) {
    c.execute(write_hash("k", ada));
    c.execute(hset("k", "balance", "much"));
    EXPECT_THAT(what_is_thrown([&] { stored(); }), HasSubstr("field \"balance\": expected an integer"));
    EXPECT_THAT(what_is_thrown([&] { c.execute(read_fields<&account::name, &account::balance>("k")); }),
                HasSubstr("field \"balance\": expected an integer"));
    c.execute(hdel("k", "name"));
    EXPECT_THAT(what_is_thrown([&] { stored(); }), HasSubstr("field \"name\" is missing"));
}

TEST_P(structure, is_written_and_read_in_part) {
    c.execute(write_hash("k", ada));
    ada.name = "Grace";
    ada.balance = 7;
    ada.city.reset();
    c.execute(write_hash<&account::balance>("k", ada));
    c.execute(write_hash<&account::city>("k", ada));

    const auto [balance, name, city, timeout] =
        c.execute(read_fields<&account::balance, &account::name, &account::city, &account::timeout>("k"));
    EXPECT_EQ(balance, 7);
    EXPECT_EQ(name, "Ada");
    EXPECT_EQ(city, std::nullopt);
    EXPECT_TRUE(timeout == 30s);
    EXPECT_EQ(stored().city, std::nullopt) << "the default of the member does not count";
    EXPECT_EQ(std::get<0>(c.execute(read_fields<&account::revision>("other"))), std::nullopt);
}

TEST_P(structure, keeps_its_lifetime_until_it_gets_another) {
    c.execute(write_hash("k", ada, {.lifetime = 1h}));
    c.execute(write_hash("k", ada));
    EXPECT_THAT(seconds_to_live(), ::testing::AllOf(::testing::Gt(0), ::testing::Le(3600)));
    c.execute(update_hash<&account::revision>("k", ada, {.lifetime = std::chrono::milliseconds::max()}));
    EXPECT_GT(seconds_to_live(), 3600);
    EXPECT_THROW(static_cast<void>(write_hash("k", ada, {.lifetime = 0s})), exception);
}

TEST_P(structure, works_in_transactions_streams_and_callbacks) {
    transaction both;
    both.add(write_hash("k", ada));
    both.add(xadd("{k}:log", fields_of(ada)));
    const auto log = both.add(xrange("{k}:log").as<std::vector<std::pair<std::string, account>>>());
    EXPECT_EQ(c.execute(both)[log].value().at(0).second, ada);

    std::promise<std::optional<account>> found;
    async_cluster other{url};
    other.execute(read_hash<account>("k"),
                  [&](const result<std::optional<account>>& r) { found.set_value(r.value_or(std::nullopt)); });
    EXPECT_EQ(found.get_future().get(), ada);
}

TEST_P(structure, from_another_language_is_read_and_updated) {
    c.execute(update(ada));
    c.execute(hset("k", "balance", "20.0", "revision", "10.0", "active", "True"));
    EXPECT_EQ(stored().balance, 20);
    EXPECT_TRUE(c.execute(hget("k", "active").as<bool>()));
    EXPECT_EQ(c.execute(update(stored())).version, 11);
    c.execute(hset("k", "balance", "1.5"));
    EXPECT_TRUE(c.try_execute(read_hash<account>("k")).error().text().starts_with("field \"balance\": "));
}

TEST_P(structure, with_an_outdated_version_is_not_written) {
    EXPECT_EQ(c.execute(update(ada)).version, 1);
    ada.balance = 5;
    EXPECT_EQ(c.try_execute(update(ada)).error().which(), errc::transaction_conflict);
    EXPECT_EQ(stored().balance, 0);

    ada.revision = 1;
    ada.name = "Grace";
    ada.revision = c.execute(update_hash<&account::revision, &account::balance>("k", ada)).version;
    ada.name = "Ada";
    EXPECT_EQ(stored(), ada);

    c.execute(del("k"));
    EXPECT_EQ(c.try_execute(update(ada)).error().which(), errc::transaction_conflict);
    EXPECT_EQ(c.execute(exists("k")), 0);
}

TEST_P(structure, versions_are_exact_up_to_their_limit) {
    ada.revision = std::numeric_limits<std::int64_t>::max() - 1;
    c.execute(write_hash("k", ada));
    EXPECT_EQ(c.execute(update(ada)).version, ada.revision + 1);
    EXPECT_FALSE(c.try_execute(update(ada)));
    EXPECT_THROW(static_cast<void>(update(stored())), exception);
    ada.revision = -1;
    EXPECT_THROW(static_cast<void>(update(ada)), exception);
}

TEST_P(structure, loses_no_update_of_concurrent_writers) {
    c.execute(update(ada));
    const auto deposit = [&] {
        for (int done = 0; done < 25;) {
            account now = stored();
            ++now.balance;
            const auto written = c.try_execute(update(now));
            ASSERT_TRUE(written || written.error() == errc::transaction_conflict) << written.error();
            if (written) ++done;
        }
    };
    std::vector<std::future<void>> writers(4);
    for (auto& writer : writers) writer = std::async(std::launch::async, deposit);
    for (auto& writer : writers) writer.get();
    EXPECT_EQ(stored().balance, 100);
}

// A caller answers a conflict by applying its change again.
TEST_P(structure, a_lost_reply_is_not_reported_as_a_conflict) {
    servers.lose_next_reply("EVAL");
    const error lost = c.try_execute(update(ada)).error();
    EXPECT_EQ(lost.which(), errc::connection_lost);
    EXPECT_TRUE(lost.may_have_run());
    servers.lose_next_reply("EVAL");
    EXPECT_EQ(c.execute(update(stored()).exactly_once()).version, 2);
    EXPECT_EQ(servers.lost_replies(), 2);
    EXPECT_EQ(c.try_execute(update(ada).exactly_once()).error().which(), errc::transaction_conflict);
}

}  // namespace
}  // namespace valkeyxx::testing::structures_test
