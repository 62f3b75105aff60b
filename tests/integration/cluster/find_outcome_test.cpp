// Whether a named command has run, which only its primary knows for certain.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "integration/fixtures/servers/replicated_cluster.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"

namespace valkeyxx::testing::find_outcome_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

TEST(find_outcome, asks_the_primary_although_the_client_reads_from_replicas) {
    auto& nodes = world<replicated_cluster>().nodes;
    nodes.flush_all();
    forget_counts(nodes);
    config settings = config_for(nodes);
    settings.reads = read_from::prefer_replica;
    cluster client{settings};
    const std::string key = key_served_by(nodes, nodes.primary(0), "key:");
    poll_until("reads from the replica", [&] {
        client.execute(get(key));
        return gets(nodes.replica(0)) != 0;
    });
    EXPECT_EQ(client.execute(incr(key).exactly_once("order", 1h)), 1);
    const auto question = find_outcome<std::int64_t>("order", key);
    for (int i = 0; i < 5; ++i) {
        const auto done = client.execute(question);
        ASSERT_TRUE(done);
        EXPECT_EQ(done->reply, 1);
    }
    EXPECT_EQ(calls_of(nodes.replica(0), "eval_ro"), 0);

    transaction together;
    const auto done = together.add(question);
    const auto now = together.add(get(key));
    if (!server_has("EVAL_RO")) {
        const auto refused = client.try_execute(together);
        ASSERT_FALSE(refused);
        EXPECT_NE(refused.error().text().find("EVAL_RO needs"), std::string::npos) << refused.error().text();
        return;
    }
    const auto both = client.execute(together);
    EXPECT_EQ(both[done].value()->reply, 1);
    EXPECT_EQ(both[now].value(), "1");
}

}  // namespace
}  // namespace valkeyxx::testing::find_outcome_test
