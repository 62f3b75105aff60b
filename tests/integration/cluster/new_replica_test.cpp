// A command for all nodes reaches a replica that CLUSTER SLOTS omits, and does without one that is not ready.
#include <gtest/gtest.h>

#include <atomic>
#include <cstdint>
#include <string>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/sharding_proxy.hpp"

namespace valkeyxx::testing::new_replica_test {
namespace {

using request = fake_server::request;

TEST(new_replica, gets_a_command_for_all_nodes_unless_it_is_loading) {
    const std::string primary_id(40, 'a');
    const std::string replica_id(40, 'b');
    std::atomic<bool> is_loading = true;
    std::atomic<int> runs = 0;
    std::atomic<std::uint16_t> port{0};
    const auto slots = [&] {
        const std::string node = resp::array({resp::bulk("127.0.0.1"), resp::integer(port), resp::bulk(primary_id)});
        return resp::array({resp::array({resp::integer(0), resp::integer(16383), node})});
    };
    fake_server replica{fake_server::handler{[&](const request& r) -> answer {
        if (is_command(r, "CLUSTER") && r[1] == "MYID") return resp::bulk(replica_id);
        if (is_command(r, "CLUSTER") && r[1] == "SLOTS" && !is_loading) return slots();
        if (!is_command(r, "SCRIPT")) return answer_greeting(r).value_or(resp::error("LOADING the dataset"));
        if (is_loading) return resp::error("LOADING the dataset");
        ++runs;
        return resp::status("OK");
    }}};
    fake_server primary{fake_server::handler{[&](const request& r) -> answer {
        if (!is_command(r, "CLUSTER")) return answer_greeting(r).value_or(resp::status("OK"));
        if (r[1] == "MYID") return resp::bulk(primary_id);
        if (r[1] == "INFO")
            return resp::bulk("cluster_state:ok\r\ncluster_known_nodes:2\r\ncluster_current_epoch:1\r\n");
        if (r[1] == "NODES") {
            return resp::bulk(primary_id + " 127.0.0.1:" + std::to_string(port) +
                              "@1 myself,master - 0 0 1 connected 0-16383\n" + replica_id + " 127.0.0.1:" +
                              std::to_string(replica.port()) + "@2 slave " + primary_id + " 0 0 1 connected\n");
        }
        return slots();
    }}};
    port = primary.port();

    cluster c{config_to(primary.port())};
    const auto flushed = c.try_execute(raw("SCRIPT", "FLUSH"));
    EXPECT_TRUE(flushed) << flushed.error().message();
    is_loading = false;
    c.execute(raw("SCRIPT", "FLUSH"));
    EXPECT_EQ(runs, 1);
}

}  // namespace
}  // namespace valkeyxx::testing::new_replica_test
