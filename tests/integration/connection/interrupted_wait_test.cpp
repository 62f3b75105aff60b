// A server that becomes a replica ends WAIT with an error. That is no failure of the command that a caller waits for.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <string>

#include <boost/asio/use_future.hpp>

#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::interrupted_wait_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

void wait_for_info(const valkey_server& server, const char* section, const std::string& line) {
    poll_until(line, [&] { return server.admin()({"INFO", section}).find(line) != std::string::npos; });
}

TEST(interrupted_wait, is_continued_at_the_next_primary) {
    valkey_server server;
    valkey_server other;
    server.wait();
    other.wait();
    config settings{.seeds = {{"127.0.0.1", server.port()}}};
    settings.repeat = repeat_policy::exactly_once;
    settings.min_replicas_acknowledging = 1;
    settings.command_timeout = stretched(30s);
    async_client client{settings};
    auto count = client.execute(incr("k"), boost::asio::use_future);
    wait_for_info(server, "clients", "blocked_clients:1");

    other.pause();  // so that nothing of it is copied
    server.admin()({"REPLICAOF", "127.0.0.1", std::to_string(other.port())});
    wait_for_info(server, "errorstats", "errorstat_UNBLOCKED:count=1");
    server.admin()({"REPLICAOF", "NO", "ONE"});
    other.resume();
    EXPECT_EQ(count.wait_for(0s), std::future_status::timeout) << "no replica has it";
    other.admin()({"REPLICAOF", "127.0.0.1", std::to_string(server.port())});
    EXPECT_EQ(count.get(), 1);
    EXPECT_EQ(server.admin()({"GET", "k"}), "1");
}

}  // namespace
}  // namespace valkeyxx::testing::interrupted_wait_test
