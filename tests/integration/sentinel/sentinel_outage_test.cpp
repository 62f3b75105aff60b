// Sentinels that cannot be reached, while others can.
#include <gtest/gtest.h>

#include <chrono>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/fakes/fake_service.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/sentinel.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_outage_test {
namespace {

using namespace std::chrono_literals;

TEST(sentinel_outage, of_one_costs_the_others_no_more_questions) {
    for (const bool hangs : {true, false}) {
        fake_server primary{primary_called("it")};
        fake_sentinel live{'1', primary.port()};
        fake_sentinel also{'2', primary.port()};
        fake_sentinel dead{'3', primary.port(), [](int, const auto&) { return answer::silence(); }};
        if (!hangs) dead.server().refuse(true);
        live.add_peer(also);
        also.add_peer(live);
        config c = parse_url(url_of("127.0.0.1", live, also, dead)).value();
        c.suspect_after = 60s;  // a suspicion starts another round
        async_client client{c};
        const stopwatch time;
        poll_until("some seconds with the outage", [&] {
            EXPECT_EQ(client.execute(commands::get("k"), boost::asio::use_future).get(), "it");
            return time.elapsed() > 2500ms;
        });
        EXPECT_LE(live.rounds(), 2) << (hangs ? "hangs" : "refuses");
        EXPECT_LE(dead.server().accepted(), 2);
    }
}

TEST(sentinel_outage, of_all_but_one_leaves_that_one_to_the_class_sentinel) {
    for (const std::size_t dead : {1U, 3U}) {
        fake_sentinel live{'1', 1};
        config c = with_usual_timers(config_to(static_cast<std::uint16_t>(live.port())));
        for (std::size_t i = 0; i < dead; ++i) c.seeds.push_back({"127.0.0.1", next_port()});  // where nobody is
        sentinel watch{c};
        for (int i = 0; i < 5; ++i) {
            const auto id = watch.try_execute(commands::sentinel_myid());
            ASSERT_TRUE(id) << dead << ": " << id.error().message();
            EXPECT_EQ(*id, live.id());
            live.server().close_all();
        }
    }
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_outage_test
