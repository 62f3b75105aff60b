// With repeat=exactly_once, asynchronous transactions with a structure need no right to records, and keep their order.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "integration/testing/deployments.hpp"
#include "support/features.hpp"
#include "support/sample_types.hpp"
#include "support/sanitizer.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::refused_record_test {
namespace {

// The parameters are the keys that the user may use, and options of the URL.
struct first_transactions : ::testing::TestWithParam<std::tuple<std::string, std::string>> {
    static void expect_order(deployment& servers) {
        const auto& [keys, options] = GetParam();
        client{settings_for(servers)}.execute("ACL", "SETUSER", "app", "reset", "on", ">secret", keys, "+@all");
        config settings = settings_for(servers, "&repeat=exactly_once&suspect_after=30s" + options);
        settings.username = "app";
        settings.password = "secret";
        boost::asio::io_context loop;
        async_client c{loop, settings};

        // Each call pushes to one of three lists, whose length shows its place.
        constexpr std::size_t calls = sanitized ? 300 : 1200;
        std::vector<std::string> lengths(calls);
        std::size_t open = calls;
        for (std::size_t i = 0; i < calls; ++i) {
            const auto note = [&, i](const result<std::int64_t>& length) {
                lengths[i] = length ? std::to_string(*length) : length.error().message();
                --open;
            };
            const std::string list = "k{" + std::to_string(i % 3) + "}";
            const auto push = raw<std::int64_t>("RPUSH", list, i);
            if (i % 2 == 1) {
                c.execute(push.repeatable(), note);
                continue;
            }
            if (i % 4 == 2) {
                pipeline batch;
                const auto pushed = batch.add(push.repeatable());
                c.execute(std::move(batch), [note, pushed](const pipeline_result& done) { note(done[pushed]); });
                continue;
            }
            transaction t;
            t.add(write_hash(settings.cluster ? list + "hash" : "khash", samples::account{}));
            const auto pushed = t.add(push);
            c.execute(std::move(t), [note, pushed](result<pipeline_result> done) {
                note(done ? (*done)[pushed] : result<std::int64_t>{done.error()});
            });
        }
        while (open != 0) loop.run_one();
        for (std::size_t i = 0; i < calls; ++i) ASSERT_EQ(lengths[i], std::to_string(i / 3 + 1)) << i;
    }
};

INSTANTIATE_TEST_SUITE_P(with, first_transactions,
                         ::testing::Combine(::testing::Values("~k*", "~*"),
                                            ::testing::Values("", "&protocol=2", "&confirmed_by=1",
                                                              "&min_replicas_acknowledging=1",
                                                              "&when_full=wait&max_in_flight=50",
                                                              "&when_full=wait&max_in_flight_per_shard=5")));

TEST_P(first_transactions, keep_their_order_in_a_cluster) {
    expect_order(fresh<local_cluster>());
}

TEST_P(first_transactions, keep_their_order_without_a_cluster) {
    expect_order(fresh<local_sentinel>());
}

TEST(first_transaction, is_counted_by_a_later_wait) {
    async_client c{settings_for(fresh<local_sentinel>(), "&repeat=exactly_once")};
    c.execute(raw("GET", "k"), boost::asio::use_future).get();
    transaction t;
    t.add(write_hash("k", samples::account{}));
    auto written = c.execute(std::move(t), boost::asio::use_future);
    auto later = c.execute(raw<bool>("SET", "{k}2", 1), boost::asio::use_future);
    EXPECT_GE(c.execute(raw<int>("WAIT", 1, 20000), boost::asio::use_future).get(), 1);
    EXPECT_TRUE(written.get().ok() && later.get());
}

TEST(first_transaction, without_a_reply_does_not_stop_other_shards) {
    SKIP_WITHOUT("exactly-once transactions");
    auto& servers = fresh<local_cluster>();
    async_client c{settings_for(servers, "&repeat=exactly_once")};
    client admin{settings_for(servers)};
    admin.execute(raw("CLIENT", "PAUSE", 600000, "WRITE"), on_slot(key_slot("a")));
    transaction t;
    t.add(write_hash("a", samples::account{}));
    auto written = c.execute(std::move(t), boost::asio::use_future);
    EXPECT_TRUE(c.try_execute(raw("GET", "b"), boost::asio::use_future).get());
    admin.execute(raw("CLIENT", "UNPAUSE"), on_slot(key_slot("a")));
    EXPECT_TRUE(written.get().ok());
}

TEST(first_transaction, runs_while_later_calls_reach_the_limits) {
    auto& servers = fresh<local_cluster>();
    for (const std::string limit : {"&max_in_flight=10", "&max_bytes_in_flight=1000000"}) {
        boost::asio::io_context loop;
        async_client c{loop, settings_for(servers, "&repeat=exactly_once" + limit)};
        int open = 31;
        int refused = 0;
        transaction t;
        t.add(write_hash("k", samples::account{}));
        c.execute(std::move(t), [&](const result<pipeline_result>& done) {
            EXPECT_TRUE(done) << limit;
            --open;
        });
        for (int i = 0; i < 30; ++i) {
            c.execute(raw("SET", i, std::string(100'000, 'x')), [&](const result<value>& done) {
                refused += !done && done.error() == errc::queue_full ? 1 : 0;
                --open;
            });
        }
        while (open != 0) loop.run_one();
        EXPECT_EQ(refused, 21) << limit;
    }
}

}  // namespace
}  // namespace valkeyxx::testing::refused_record_test
