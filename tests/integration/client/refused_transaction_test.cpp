// Transactions where the user, or who stands between, does not allow them: nothing of them runs.
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/features.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::refused_transaction_test {
namespace {

using namespace commands;
namespace asio = boost::asio;

struct refused_transactions : ::testing::TestWithParam<int> {
    refused_transactions() {
        server().admin()({"FLUSHALL"});
        may("+@all");
    }

    /// What the client's user may do from now on.
    static void may(const std::string& rights) {
        server().admin()({"ACL", "SETUSER", "app", "on", ">pw", "~*", "&*", rights});
    }
    static config as(const std::string& user, const std::string& password) {
        config c = config_to(server().port());
        c.username = user;
        c.password = password;
        c.protocol = GetParam();
        return c;
    }

    client admin{as("", "")};
    client c{as("app", "pw")};
    transaction counts;
    pipeline::handle<std::int64_t> n = counts.add(incr("n"));
};

INSTANTIATE_TEST_SUITE_P(resp, refused_transactions, ::testing::Values(2, 3));

TEST_P(refused_transactions, run_nothing_where_multi_is_refused) {
    may("-multi");
    for (int i = 0; i < 2; ++i) {
        const auto done = c.try_execute(counts);
        ASSERT_FALSE(done.has_value());
        EXPECT_EQ(done.error().which(), errc::access_denied) << done.error().message();
        EXPECT_EQ(done.error().executed(), executed::no);
    }
    EXPECT_EQ(c.execute(get("n")), std::nullopt);
    may("+multi");
    EXPECT_EQ(c.execute(counts)[n].value(), 1) << "as soon as the user may";
}

TEST_P(refused_transactions, run_nothing_where_exec_is_refused_and_leave_the_connection_to_others) {
    may("-exec");
    EXPECT_EQ(c.try_execute(counts).error().executed(), executed::no);
    EXPECT_EQ(c.execute(set("other", "1")), true);
    EXPECT_EQ(c.execute(get("n")), std::nullopt);
}

TEST_P(refused_transactions, name_the_command_that_was_refused) {
    SKIP_WITHOUT("ACL rules that deny a subcommand");
    may("-config|get");
    for (int i = 0; i < 2; ++i) {  // the first one of a connection asks for MULTI alone
        transaction t;
        t.add(set("a", "1"));
        t.add(config_get("port"));
        t.add(get("a"));
        const auto why = c.try_execute(t).error();
        EXPECT_EQ(why.refused_command(), "CONFIG GET") << why.message();
        EXPECT_EQ(why.executed(), executed::no);
        EXPECT_TRUE(c.execute(counts)[n]);
    }
}

TEST_P(refused_transactions, keep_what_was_watched_watched) {
    may("-multi");
    session s = c.new_session();
    s.execute(raw("WATCH", "n"));
    admin.execute(set("n", "0"));  // somebody was faster
    EXPECT_FALSE(s.try_execute(counts).has_value());
    EXPECT_EQ(admin.execute(get("n")), "0");
    may("+multi");
    EXPECT_EQ(s.try_execute(counts).error().which(), errc::transaction_conflict);
}

TEST_P(refused_transactions, say_that_they_may_have_run_if_the_right_was_taken_away_since) {
    EXPECT_EQ(c.execute(counts)[n].value(), 1);
    may("-multi");
    EXPECT_TRUE(c.try_execute(counts).error().may_have_run());
    EXPECT_EQ(c.try_execute(counts).error().executed(), executed::no) << "the next one asks first";
}

TEST_P(refused_transactions, first_one_of_a_connection_keeps_the_order_of_all_others) {
    // All of them are under way at once: each transaction begins with two round trips, behind which the others wait.
    async_client many{as("app", "pw")};
    std::vector<std::future<std::int64_t>> before;
    std::vector<std::future<std::int64_t>> after;
    for (int i = 0; i < 10; ++i) before.push_back(many.execute(incr("n"), asio::use_future));
    auto middle = many.execute(counts, asio::use_future);
    for (int i = 0; i < 10; ++i) after.push_back(many.execute(incr("n"), asio::use_future));
    for (int i = 0; i < 10; ++i) EXPECT_EQ(before[static_cast<std::size_t>(i)].get(), i + 1);
    EXPECT_EQ(middle.get()[n].value(), 11);
    for (int i = 0; i < 10; ++i) EXPECT_EQ(after[static_cast<std::size_t>(i)].get(), i + 12);
}

}  // namespace
}  // namespace valkeyxx::testing::refused_transaction_test
