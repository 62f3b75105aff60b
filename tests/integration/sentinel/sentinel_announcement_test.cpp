// A failover that one sentinel has announced, and of which the others do not know yet, or that none has announced.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/fakes/fake_service.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/asio/optimistic.hpp>
#include <valkeyxx/async_client.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_announcement_test {
namespace {

using namespace std::chrono_literals;

struct announced_failover : ::testing::Test {
    announced_failover() {
        for (auto* const each : {&one, &two, &leader}) {
            for (auto* const other : {&one, &two, &leader}) {
                if (other != each) each->add_peer(*other);
            }
        }
        write();
        poll_until("all sentinels to have answered",
                   [this] { return one.rounds() > 0 && two.rounds() > 0 && leader.rounds() > 0; });
    }
    void write() { client.execute(commands::set("k", "v"), boost::asio::use_future).get(); }

    fake_server old{fake_server::handler{[](const fake_server::request& r) -> answer {
        if (is_command(r, "MULTI")) return answer::silence();
        return primary_called("old")(r);
    }}};
    fake_server promoted{primary_called("promoted")};
    fake_sentinel one{'1', old.port()};
    fake_sentinel two{'2', old.port()};
    fake_sentinel leader{'3', old.port()};
    async_client client{url_of("127.0.0.1", one, two, leader)};
};

TEST_F(announced_failover, stops_writes_to_the_old_primary_although_most_sentinels_still_name_it) {
    const int writes = count_at(old, "SET");
    const int rounds = one.rounds();
    const auto begin = std::chrono::steady_clock::now();
    leader.name(promoted.port(), 2, 30ms);  // when the others have answered already
    leader.announce_promotion(old.port(), promoted.port());
    poll_until("the client to ask about it", [&] { return one.rounds() > rounds; });
    for (int i = 0; i < 10; ++i) write();
    // The client holds writes for at most 500 ms.
    if (std::chrono::steady_clock::now() - begin > 400ms) GTEST_SKIP() << "the machine is too slow to tell";
    EXPECT_EQ(count_at(old, "SET"), writes);
    EXPECT_EQ(count_at(promoted, "SET"), 10);
}

TEST_F(announced_failover, makes_optimistic_transactions_begin_again_at_the_new_primary) {
    const auto build = [](async_session& /*s*/, transaction& t) -> boost::asio::awaitable<void> {
        t.add(commands::set("k", "v"));
        co_return;
    };
    auto done = boost::asio::co_spawn(
        client.context(),
        [&]() -> boost::asio::awaitable<bool> {
            std::vector<std::string> keys{"k"};
            auto run = try_optimistic(client, std::move(keys), build);
            const auto outcome = co_await std::move(run);
            EXPECT_TRUE(outcome) << outcome.error().message();
            co_return outcome.has_value();
        },
        boost::asio::use_future);
    poll_until("the transaction to have begun", [this] { return count_at(old, "MULTI") > 0; });
    leader.name(promoted.port(), 2);
    leader.announce_promotion(old.port(), promoted.port());
    EXPECT_TRUE(done.get());
    EXPECT_EQ(count_at(promoted, "EXEC"), 1);
}

TEST_F(announced_failover, that_there_was_not_costs_no_more_than_the_answer_of_its_sentinel) {
    two.name(old.port(), 1, 10s);                     // as if it hung
    std::chrono::steady_clock::duration least = 10s;  // of several, since a busy machine may delay one
    for (int i = 0; i < 5; ++i) {
        const int rounds = one.rounds();
        leader.announce_promotion(old.port(), promoted.port());
        poll_until("the client to ask about it", [&] { return one.rounds() > rounds; });
        const auto begin = std::chrono::steady_clock::now();
        write();
        least = std::min(least, std::chrono::steady_clock::now() - begin);
    }
    EXPECT_LT(least, 200ms) << "nobody waits for the third one";
    EXPECT_EQ(count_at(promoted, "SET"), 0);
}

TEST(failover_without_announcement, is_found_by_a_refresh_that_is_demanded_during_another_one) {
    fake_server old{primary_called("old")};
    fake_server promoted{primary_called("promoted")};
    fake_sentinel watcher{'1', old.port()};
    config c = parse_url(url_of("127.0.0.1", watcher)).value();
    c.sentinel_events = false;
    c.refresh_every = 1h;
    async_client client{c};
    const auto answering = [&] { return client.execute(commands::get("k"), boost::asio::use_future).get(); };
    EXPECT_EQ(answering(), "old");
    watcher.name(old.port(), 1, 300ms);
    const int rounds = watcher.rounds();
    client.refresh_topology();
    poll_until("the client to ask", [&] { return watcher.rounds() > rounds; });
    watcher.name(promoted.port(), 2);
    client.refresh_topology();
    poll_until("the new primary", [&] { return answering() == "promoted"; });
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_announcement_test
