// A failover that one sentinel has announced, and of which the others do not know yet.
#include <gtest/gtest.h>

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

}  // namespace
}  // namespace valkeyxx::testing::sentinel_announcement_test
