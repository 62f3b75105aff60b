// Clients that share their connections to sentinels, and clients that do not.
#include <gtest/gtest.h>

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/sentinel/three_sentinels.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_sharing_test {
namespace {

using namespace commands;
namespace asio = boost::asio;

// Connections of this library to each sentinel of three().
std::vector<int> connections_to_sentinels() {
    std::vector<int> all;
    for (int i = 0; i < three().sentinels(); ++i) {
        const auto count = [&](const std::string& text) {
            return static_cast<int>(clients_with(three().sentinel(i), text).size());
        };
        // Where they have no name, they are all but those of other sentinels and the one that asks.
        all.push_back(server_has("CLIENT SETINFO") ? count(" lib-name=valkeyxx ")
                                                   : count("id=") - count(" name=sentinel-") - 1);
    }
    return all;
}

void wait_for_connections(int each) {
    const std::vector<int> wanted(static_cast<std::size_t>(three().sentinels()), each);
    poll_until(std::to_string(each) + " connection(s) to each sentinel",
               [&] { return connections_to_sentinels() == wanted; });
}

// The sentinels of three() watch one more service, as long as this lives.
class other_service {
  public:
    other_service() {
        for (int i = 0; i < three().sentinels(); ++i) {
            three().sentinel(i).admin()(
                {"SENTINEL", "MONITOR", "other", "127.0.0.1", std::to_string(server().port()), "2"});
        }
        poll_until("the sentinels to meet", [] {
            return three().sentinel(0).admin()({"SENTINEL", "CKQUORUM", "other"}).starts_with("OK 3");
        });
    }
    other_service(const other_service&) = delete;
    other_service& operator=(const other_service&) = delete;
    ~other_service() {
        for (int i = 0; i < three().sentinels(); ++i) {
            three().sentinel(i).admin().call({"SENTINEL", "REMOVE", "other"});
        }
    }
    config settings() const {
        config c = config_for(three());
        c.service = "other";
        return c;
    }
};

TEST(sentinel_sharing, without_it_each_client_has_its_own_connections) {
    const other_service other;
    client orders{config_for(three())};
    client users{other.settings()};
    orders.execute(echo("x"));
    users.execute(echo("x"));
    wait_for_connections(2);
}

TEST(sentinel_sharing, clients_of_all_services_listen_by_one_connection_to_each_sentinel) {
    const other_service other;
    config orders = with_usual_timers(config_for(three()));
    config users = with_usual_timers(other.settings());
    orders.shared_sentinels = users.shared_sentinels = std::make_shared<sentinel_link>(orders);
    {
        client waiting{orders};
        async_client started{orders};
        async_client reads_too{users};
        client in_between{users};
        waiting.execute(set("k", "v"));
        EXPECT_EQ(started.execute(get("k"), asio::use_future).get(), "v");
        EXPECT_EQ(in_between.execute(echo("x")), "x");
        EXPECT_EQ(reads_too.execute(raw<std::string>("INFO", "server"), asio::use_future)
                          .get()
                          .find("tcp_port:" + std::to_string(server().port())) != std::string::npos,
                  true);
        wait_for_connections(1);

        auto* old = &three().primary();
        three().failover();
        wait_until_followed(started);
        EXPECT_NE(old->address(), three().primary().address());
        waiting.execute(set("k", "w"));
        EXPECT_EQ(three().primary().admin()({"GET", "k"}), "w");
        EXPECT_EQ(primary_of(in_between), server().address()) << "another service";
        EXPECT_EQ(connections_to_sentinels(), (std::vector{1, 1, 1}));

        // What is lost is made again, for all, and listened to again.
        for (int i = 0; i < three().sentinels(); ++i) {
            three().sentinel(i).admin()({"CLIENT", "KILL", "TYPE", "pubsub"});
        }
        wait_for_connections(1);
        three().wait();
        three().failover();
        wait_until_followed(started);
        EXPECT_EQ(started.execute(get("k"), asio::use_future).get(), "w");
        EXPECT_EQ(waiting.execute(get("k")), "w");
        wait_for_connections(1);
    }
    wait_for_connections(1);  // it lasts as long as somebody has it
    orders.shared_sentinels.reset();
    users.shared_sentinels.reset();
    wait_for_connections(0);
    three().heal();
}

TEST(sentinel_sharing, clients_that_come_and_go_leave_the_others_alone) {
    config orders = config_for(three());
    orders.shared_sentinels = std::make_shared<sentinel_link>(orders);
    client stays{orders};
    stays.execute(set("k", "v"));
    std::vector<std::thread> threads;
    std::atomic<int> good{0};
    for (int t = 0; t < 4; ++t) {
        threads.emplace_back([&, t] {
            for (int i = 0; i < 10; ++i) {
                // Some of them are gone before the sentinels have answered.
                if ((i + t) % 2 == 0) {
                    async_client brief{orders};
                    brief.try_execute(get("k"), [&](const auto& r) { good += r.has_value() ? 1 : 0; });
                } else {
                    client brief{orders};
                    good += brief.try_execute(get("k")).has_value() ? 1 : 0;
                }
            }
        });
    }
    for (auto& thread : threads) thread.join();
    EXPECT_GE(good, 20) << "those that waited";
    EXPECT_EQ(stays.execute(get("k")), "v");
    wait_for_connections(1);
}

TEST(sentinel_sharing, is_given_to_the_clients_that_are_made_on_an_io_context) {
    const other_service other;
    asio::io_context loop;
    auto busy = asio::make_work_guard(loop);
    std::thread runs{[&loop] { loop.run(); }};
    {
        async_sentinel watch{loop, config_for(three())};
        async_client orders = watch.primary();
        async_client users = watch.primary("other");
        async_client reads = watch.replica();
        orders.execute(set("k", "v"), asio::use_future).get();
        users.execute(echo("x"), asio::use_future).get();
        reads.execute(echo("x"), asio::use_future).get();
        wait_for_connections(1);
    }
    wait_for_connections(0);
    busy.reset();
    runs.join();
}

TEST(sentinel_sharing, sentinels_that_cannot_be_reached_are_told_to_all) {
    config nowhere = with_usual_timers(config_for(three()));
    nowhere.seeds = {{"127.0.0.1", next_port()}, {"127.0.0.1", next_port()}};  // where nobody is
    nowhere.shared_sentinels = std::make_shared<sentinel_link>(nowhere);
    for (int i = 0; i < 2; ++i) {
        client waiting{nowhere};
        const auto r = waiting.try_execute(get("k"));
        ASSERT_FALSE(r);
        EXPECT_EQ(r.error().which(), errc::no_topology);
        EXPECT_NE(r.error().message().find(nowhere.seeds[1].text()), std::string::npos) << r.error().message();
    }
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_sharing_test
