// What is tried again, and after which pauses: as the configuration says, and as one command says.
#include <gtest/gtest.h>

#include <atomic>
#include <mutex>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/fakes/fake_node.hpp"
#include "support/thrown.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::retries_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

// Answers GET with the error as often as it is told to, and then with a value.
class reluctant_server {
  public:
    reluctant_server(std::string error, int times) : error_{std::move(error)}, left_{times} {}

    config settings() const { return with_usual_timers(config_to(server_.port())); }
    int asked() {
        int count = 0;
        for (const auto& r : server_.requests()) count += is_command(r, "GET") ? 1 : 0;
        return count;
    }

  private:
    std::string error_;
    std::atomic<int> left_;
    fake_server server_{fake_server::handler{[this](const fake_server::request& r) {
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        return answer{left_-- > 0 ? "-" + error_ + "\r\n" : std::string{"$1\r\nv\r\n"}};
    }}};
};

constexpr auto loading = "LOADING Valkey is loading the dataset in memory";
constexpr auto busy = "BUSY Valkey is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";
constexpr auto full = "OOM command not allowed when used memory > 'maxmemory'.";

TEST(retries, are_for_what_the_configuration_says) {
    for (const char* error : {busy, full}) {
        reluctant_server server{error, 3};
        config settings = server.settings();
        EXPECT_EQ(client{settings}.try_execute(get("k")).error().text(), error) << "by default";
        settings.retries = retry_on::everything;
        EXPECT_EQ(client{settings}.execute(get("k")), "v");
        EXPECT_EQ(server.asked(), 4);
    }
    reluctant_server server{loading, 3};
    config settings = server.settings();
    settings.retries = ~retry_on::not_ready;
    const auto refused = async_client{settings}.try_execute(get("k"), asio::use_future).get();
    EXPECT_EQ(refused.error().text(), loading);
    EXPECT_EQ(refused.error().executed(), executed::no);
    settings.retries = retry_on::usual;
    EXPECT_EQ(async_client{settings}.execute(get("k"), asio::use_future).get(), "v");
}

TEST(retries, are_for_what_one_command_says) {
    reluctant_server server{loading, 2};
    client c{server.settings()};
    EXPECT_EQ(c.try_execute(get("k").retry(retry_on::nothing)).error().text(), loading);
    pipeline batch;
    const auto once = batch.add(get("k").retry(retry_on::connection));
    EXPECT_EQ(c.execute(batch)[once].error().text(), loading);
    EXPECT_EQ(c.execute(get("k")), "v");
    EXPECT_EQ(server.asked(), 3);
}

TEST(retries, are_none_for_a_server_that_is_not_there_if_told_so) {
    config settings{.seeds = {{"127.0.0.1", next_port()}}};
    settings.command_timeout = 60s;
    const stopwatch since;
    client c{settings};
    EXPECT_EQ(c.try_execute(get("k").retry(retry_on::nothing)).error(), errc::cannot_connect);
    settings.retries = ~retry_on::connection;
    EXPECT_EQ(async_client{settings}.try_execute(get("k"), asio::use_future).get().error(), errc::cannot_connect);
    EXPECT_LT(since.elapsed(), stretched(10s));
}

TEST(retries, wait_as_long_as_a_function_says) {
    reluctant_server server{loading, 4};
    config settings = server.settings();
    std::mutex mutex;
    std::vector<int> asked;
    settings.pause_before = [&](int retry) {
        const std::lock_guard lock{mutex};
        asked.push_back(retry);
        if (retry == 2) throw std::runtime_error{"no idea"};
        return 2ms;
    };
    client c{settings};
    EXPECT_EQ(c.execute(get("k")), "v");
    EXPECT_EQ(asked, (std::vector{1, 2, 3, 4}));
    EXPECT_EQ(c.statistics().exceptions, 1U);
}

TEST(retries, wait_as_long_as_the_configuration_says) {
    reluctant_server server{loading, 3};
    config settings = server.settings();
    settings.retry_delay = 40ms;
    settings.max_retry_delay = 1s;
    settings.pauses = retry_pauses::doubling;
    const stopwatch since;
    EXPECT_EQ(client{settings}.execute(get("k")), "v");
    EXPECT_GE(since.elapsed(), 40ms + 80ms + 160ms);
}

TEST(refreshes, happen_only_on_request_if_told_so) {
    fake_node to{[](const auto&) { return resp::status("there"); }};
    fake_node from{[&](const fake_node::request& r) {
        return answer{"-MOVED " + std::to_string(key_slot(r.at(1))) + " 127.0.0.1:" + std::to_string(to.port()) +
                      "\r\n"};
    }};
    config settings = parse_url(from.url()).value();
    settings.command_timeout = stretched(5s);
    settings.refresh_interval = 0ms;
    settings.auto_refresh = false;
    cluster c{settings};
    const auto refreshes = [&] { return c.statistics().refreshes; };
    for (const char* key : {"a", "b", "c"}) EXPECT_EQ(c.execute(raw<std::string>("GET", key)), "there");
    EXPECT_EQ(refreshes(), 1U);
    c.refresh_topology();
    EXPECT_EQ(refreshes(), 2U);

    settings.auto_refresh = true;
    cluster eager{settings};
    for (const char* key : {"a", "b", "c"}) eager.execute(raw<std::string>("GET", key));
    EXPECT_GT(eager.statistics().refreshes, 1U) << "without a minimum between them";
}

}  // namespace
}  // namespace valkeyxx::testing::retries_test
