// Without a cluster, the confirmed writes of a pipeline share their records across slots. If the server refuses that,
// they run as they would by themselves.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/replicas/replication_world.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::once_pipeline_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

config as_store(config c) {
    c.repeat = repeat_policy::exactly_once;
    c.confirmed_by = 1;
    c.command_timeout = stretched(60s);
    return c;
}

std::size_t failures_in(const pipeline_result& results) {
    std::size_t count = 0;
    for (std::size_t i = 0; i < results.size(); ++i) count += results.failed(i) ? 1U : 0U;
    return count;
}

struct pipeline_of_store : ::testing::Test {
    pipeline_of_store() {
        node.wait();
        replica.wait();
        replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(node.port())});
    }

    valkey_server node;
    valkey_server replica;
    config settings = as_store(config_to(node.port()));
};

TEST_F(pipeline_of_store, leaves_few_records_even_as_the_first_call_of_its_client) {
    pipeline all;
    for (int i = 0; i < 700; ++i) {
        const std::string n = std::to_string(i);
        all.add(set("text" + n, n));
        all.add(get("text" + n));
        all.add(incr("number" + n));
        all.add(expire("number" + n, 1h));
    }
    for (const int protocol : {2, 3}) {
        node.admin()({"FLUSHALL"});
        settings.protocol = protocol;
        client c{settings};
        const auto results = c.execute(all);
        ASSERT_EQ(failures_in(results), 0U);
        EXPECT_EQ(results.get<std::string>(all.size() - 3).value(), "699");
        EXPECT_EQ(c.statistics().commands, all.size());
        EXPECT_EQ(replica.admin()({"DBSIZE"}), "1403");
    }
}

TEST_F(pipeline_of_store, fails_without_the_right_to_records) {
    node.admin()({"ACL", "SETUSER", "app", "on", ">secret", "+@all", "~k*"});
    settings.username = "app";
    settings.password = "secret";
    pipeline all;
    for (int i = 0; i < 1100; ++i) all.add(set("k" + std::to_string(i), "1"));
    all.add(set("k:brief", "1"));
    all.add(expire("k:brief", 1h));
    all.add(incr("k:number"));
    client c{settings};
    const auto results = c.execute(all);
    EXPECT_EQ(failures_in(results), all.size());
    EXPECT_EQ(results.failure(all.size() - 1).server_code(), "NOPERM");
    EXPECT_EQ(c.statistics().commands, all.size());
    EXPECT_EQ(c.statistics().under_way, 0U);
    EXPECT_EQ(node.admin()({"DBSIZE"}), "0");
}

struct pipeline_at_cluster_node : replication_test {};

TEST_F(pipeline_at_cluster_node, is_divided_if_the_server_refuses_scripts_across_slots) {
    const std::string text = key_served_by(nodes(), home, "text");
    pipeline all;
    all.add(set(text, "1"));
    all.add(incr(key));
    all.add(get(text));
    all.add(incr(key));
    for (const int protocol : {2, 3}) {
        nodes().flush_all();
        config one = as_store(config_to(home.port()));
        one.protocol = protocol;
        client c{one};
        for (const std::int64_t expected : {2, 4}) {
            const auto results = c.execute(all);
            ASSERT_EQ(failures_in(results), 0U);
            EXPECT_EQ(results.get<std::string>(2).value(), "1");
            EXPECT_EQ(results.get<std::int64_t>(3).value(), expected);
        }
    }
}

}  // namespace
}  // namespace valkeyxx::testing::once_pipeline_test
