// Searches at servers that know ALLSHARDS, and at those that refuse it.
#include <gtest/gtest.h>

#include <future>
#include <string>
#include <vector>

#include "integration/testing/deployments.hpp"

#include <valkeyxx/modules/search.hpp>
#include <valkeyxx/session.hpp>

namespace valkeyxx::testing::all_shards_test {
namespace {

using namespace commands;

// The parameter is the protocol.
struct all_shards : ::testing::TestWithParam<int> {
    std::string url() const { return server.url(patient + ("&protocol=" + std::to_string(GetParam()))); }
    void refuse_the_option(const char* with) {
        server.allow(partial, reply::array({1, "f1"}));
        server.allow(whole, reply::error(with));
    }

    const command<search::found_keys> whole = ft_search_keys("films", {});
    const command<search::found_keys> partial = ft_search_keys("films", {}, {.all_shards = false});
    scripted_server server;
};
INSTANTIATE_TEST_SUITE_P(resp, all_shards, ::testing::Values(2, 3));

TEST_P(all_shards, search_that_fails_for_a_shard_is_not_sent_again_without_the_option) {
    server.expect(whole, reply::error("ERR Search operation cancelled due to timeout"));
    EXPECT_EQ(cluster{url()}.try_execute(whole).error(), errc::server_error);
    EXPECT_EQ(server.problems(), "");
}

TEST_P(all_shards, server_that_refuses_the_option_gets_the_search_without_it) {
    for (const char* refusal : {"Unknown argument `ALLSHARDS` at position 4 for <main>", "ERR syntax error"}) {
        refuse_the_option(refusal);
        client c{url()};
        EXPECT_EQ(c.execute(whole).total, 1);
        EXPECT_EQ(c.execute(whole.apart()).total, 1);
        EXPECT_EQ(cluster{url()}.execute(whole).total, 1);
        session own = c.new_session();
        for (int i = 0; i < 2; ++i) EXPECT_EQ(own.execute(whole).total, 1);
        const auto [first, second] = c.execute(whole, whole);
        EXPECT_EQ(first.total + second.total, 2);
    }
    EXPECT_EQ(server.problems(), "");
}

TEST_P(all_shards, search_is_not_sent_again_behind_a_later_write_for_its_slot) {
    refuse_the_option("ERR syntax error");
    server.expect(del("{films}1"), 1);
    pipeline batch;
    const auto found = batch.add(whole);
    batch.add(del("{films}1"));
    EXPECT_FALSE(client{url()}.execute(batch)[found].has_value());
    EXPECT_EQ(server.problems(), "");
}

TEST_P(all_shards, many_open_searches_are_all_sent_again) {
    refuse_the_option("ERR syntax error");
    std::vector<std::promise<result<search::found_keys>>> all(10'000);
    async_client c{url()};
    for (auto& one : all) c.execute(whole, [&one](result<search::found_keys> got) { one.set_value(std::move(got)); });
    for (auto& one : all) ASSERT_EQ(one.get_future().get().value().total, 1);
}

TEST_P(all_shards, error_that_does_not_come_from_the_option_is_returned) {
    server.expect("FT.SEARCH", reply::error("ERR syntax error"), 3);
    client c{url()};
    EXPECT_EQ(c.try_execute(whole).error().attempts(), 2);
    EXPECT_EQ(c.try_execute(partial).error().attempts(), 1);
    EXPECT_EQ(server.problems(), "");
}

}  // namespace
}  // namespace valkeyxx::testing::all_shards_test
