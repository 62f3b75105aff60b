// The state of a node in the statistics, the metrics and the log.
#include <gtest/gtest.h>

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "integration/fixtures/clients/either_client.hpp"
#include "integration/fixtures/clients/observability_world.hpp"
#include "integration/fixtures/faults/outage_world.hpp"

namespace valkeyxx::testing::observed_states_test {
namespace {

using namespace commands;

TEST(observed_states, are_shown_and_each_change_is_logged_and_counted) {
    valkey_server node;
    node.wait();
    const auto book = std::make_shared<log_book>();
    const auto counts = std::make_shared<metrics>();
    config settings = with_long_limits(with_usual_timers(config_to(node.port())));
    settings.watcher = std::make_shared<observers>(std::vector<std::shared_ptr<observer>>{
        counts, std::make_shared<log_observer>([book](const log_record& r) { book->write(r); })});
    async_client client{settings};
    const auto expect_state = [&](node_state state, const std::string& level, const std::string& fields) {
        const std::string name{to_string(state)};
        wait_for_state(client, node, state);
        const exposition_parser page{counts->prometheus_text()};
        EXPECT_EQ(page.count("valkeyxx_node_state"), 4U);
        EXPECT_EQ(page.sum("valkeyxx_node_state"), 1);
        EXPECT_EQ(page.sum("valkeyxx_node_state", {{"node", node.address()}, {"kind", name}}), 1) << name;
        EXPECT_EQ(page.sum("valkeyxx_events_total", {{"node", node.address()}, {"kind", "node_" + name}}), 1) << name;
        EXPECT_EQ(page.count("valkeyxx_in_flight_limit", {{"node", node.address()}}), 1U);
        EXPECT_EQ(book->count("level=" + level + " event=node_" + name + " node=" + node.address() + fields), 1U)
            << book->text();
    };

    poll_until("the latency to be measured", [&] {
        execute(client, llen("list"));
        return exposition_parser{counts->prometheus_text()}.sum("valkeyxx_node_latency_seconds") > 0;
    });
    EXPECT_GT(seen_of(client, node).latency.count(), 0);
    EXPECT_EQ(book->count("event=node_"), 0U) << book->text();

    refuse_writes(node);
    started_calls calls;
    calls.push(client, "list", 1);
    expect_state(node_state::refusing, "warning", " kind=server_error:NOREPLICAS");
    accept_writes(node);
    calls.wait();
    expect_state(node_state::healthy, "info", "");
    node.kill9();
    calls.start(client, llen("list"));
    expect_state(node_state::unreachable, "warning", " kind=cannot_connect reason=");
}

}  // namespace
}  // namespace valkeyxx::testing::observed_states_test
