// A silent connection of any kind is kept while its server is busy, and replaced when it is dead.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/server_report.hpp"
#include "testing/proxy/fault_proxy.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::silence_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using boost::asio::use_future;

struct silence : ::testing::Test {
    silence() {
        server().admin()({"FLUSHALL"});
        server().admin()({"CONFIG", "RESETSTAT"});
        settings.suspect_after = 20ms;
        settings.connect_timeout = stretched(200ms);
        settings.subscription_timeout = stretched(400ms);
        settings.blocking_check_interval = 50ms;
        settings.watcher = seen;
    }

    /// By then the client has had several reasons and opportunities to give up.
    void wait_for_unanswered_questions() {
        poll_until("questions that get no answer",
                   [this, before = proxy.accepted()] { return proxy.accepted() >= before + 4; });
    }

    fault_proxy proxy{server().port()};
    std::shared_ptr<recorder> seen = std::make_shared<recorder>();
    config settings = with_usual_timers(config_to(proxy.port()));
};

struct silence_in : silence, ::testing::WithParamInterface<int> {
    silence_in() { settings.protocol = GetParam(); }
};
INSTANTIATE_TEST_SUITE_P(resp, silence_in, ::testing::Values(2, 3));

TEST_P(silence_in, a_server_that_stands_still_ends_nothing_that_has_time) {
    settings.command_timeout = stretched(200ms);
    async_client c{settings};
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    ASSERT_EQ(feed.next(use_future).get().what, message_kind::subscribed);
    auto job = c.try_execute(blpop({"jobs"}, 0s), use_future);
    c.execute(ping().within(1min), use_future).get();
    c.execute(ping().apart().within(1min), use_future).get();
    wait_for_blocked(server(), 1);

    std::future<result<std::int64_t>> shared;
    std::future<result<std::int64_t>> apart;
    std::future<result<std::int64_t>> without_retries;
    {
        const paused_node still{server()};
        shared = c.try_execute(incr("shared").within(1min), use_future);
        apart = c.try_execute(incr("apart").apart().within(1min), use_future);
        EXPECT_EQ(c.try_execute(get("impatient"), use_future).get().error(), errc::timed_out);
        wait_for_unanswered_questions();
        const auto later = c.try_execute(incr("later"), use_future).get();
        EXPECT_EQ(later.error().executed(), executed::no) << later.error();
        without_retries = c.try_execute(incr("once").retry(retry_on::nothing).within(1min), use_future);
    }
    server().admin()({"PUBLISH", "news", "text"});
    server().admin()({"RPUSH", "jobs", "job"});
    EXPECT_EQ(shared.get().value(), 1);
    EXPECT_EQ(apart.get().value(), 1);
    EXPECT_EQ(without_retries.get().value(), 1);
    EXPECT_EQ(job.get().value().value().element, "job");
    const message heard = feed.next(use_future).get();
    EXPECT_EQ(heard.what, message_kind::message);
    EXPECT_EQ(heard.payload, "text");
}

TEST_F(silence, of_many_workers_in_a_write_pause_takes_one_more_connection) {
    constexpr int workers = 40;
    settings.command_timeout = stretched(200ms);
    settings.connect_timeout = stretched(1s);  // attempts that time out would be counted
    settings.max_exclusive_connections = workers;
    async_client c{settings};
    std::vector<std::future<result<std::optional<popped_element>>>> jobs;
    for (int i = 0; i < workers; ++i) jobs.push_back(c.try_execute(blpop({"jobs"}, 0s), use_future));
    wait_for_blocked(server(), workers);
    auto admin = server().admin();
    admin({"CLIENT", "PAUSE", "600000", "WRITE"});
    const stopwatch paused;
    poll_until("more than the limits for a silent connection", [&] {
        return paused.elapsed() > 2 * (settings.command_timeout + settings.connect_timeout) &&
               calls_of(server(), "client|list") > 2;
    });
    admin({"CLIENT", "UNPAUSE"});
    for (int i = 0; i < workers; ++i) admin({"RPUSH", "jobs", "job"});
    for (auto& job : jobs) EXPECT_TRUE(job.get().value());
    EXPECT_EQ(proxy.accepted(), workers + 1);
}

TEST_F(silence, ends_the_state_down_with_the_reply) {
    settings.when_down = down_policy::fail;
    client c{settings};
    c.connect();
    for (int round = 1; round <= 3; ++round) {
        std::future<result<std::int64_t>> next;
        {
            const paused_node still{server()};
            next = std::async(std::launch::async, [&c] {
                c.execute(ping().within(1min));
                return c.try_execute(incr("n"));
            });
            poll_until("the suspicion", [&c] { return c.node_statistics().front().suspected; });
        }
        EXPECT_EQ(next.get().value(), round);
    }
}

TEST_F(silence, of_a_dead_connection_is_found_although_the_pool_is_dead_and_full) {
    settings.command_timeout = 1min;
    settings.max_exclusive_connections = 4;
    async_client c{settings};
    c.execute(set("k", "v"), use_future).get();
    std::vector<std::future<std::optional<popped_element>>> workers;
    for (int i = 0; i < 4; ++i) workers.push_back(c.execute(blpop({"jobs"}, 0s), use_future));
    wait_for_blocked(server(), 4);
    server().admin()({"RPUSH", "jobs", "1", "2", "3", "4"});
    for (auto& worker : workers) worker.get();
    proxy.forget_open(true, true);
    EXPECT_EQ(c.execute(get("k"), use_future).get(), "v");
    EXPECT_EQ(c.execute(incr("n").apart(), use_future).get(), 1) << "the idle connections were closed, too";
}

TEST_F(silence, of_a_dead_exclusive_connection_is_found_before_the_deadline) {
    settings.command_timeout = 1min;
    client c{settings};
    c.execute(set("k", "v").apart());
    proxy.forget_open(true, true);
    EXPECT_EQ(c.execute(get("k").apart()), "v");
}

TEST_P(silence_in, an_unchecked_connection_gets_no_write) {
    settings.ping_interval = 20ms;
    client c{settings};
    session own = c.new_session();
    c.execute(incr("shared"));
    own.execute(incr("session"));
    c.execute(incr("apart").apart());
    proxy.forget_open(true, true);
    std::this_thread::sleep_for(200ms);  // the program has other things to do
    EXPECT_EQ(c.execute(incr("apart").apart()), 2);
    EXPECT_EQ(c.execute(incr("shared")), 2);
    const auto in_session = own.try_execute(incr("session"));
    ASSERT_FALSE(in_session);
    EXPECT_EQ(in_session.error().executed(), executed::no) << in_session.error();
}

TEST_F(silence, adds_no_check_to_the_transaction_of_a_session) {
    settings.ping_interval = 20ms;
    client c{settings};
    session own = c.new_session();
    own.execute(raw("MULTI"));
    std::this_thread::sleep_for(200ms);  // the program has other things to do
    own.execute(raw("INCR", "n"));
    EXPECT_EQ(own.execute(raw("EXEC")).view().size(), 1U);
}

}  // namespace
}  // namespace valkeyxx::testing::silence_test
