// Metrics by themselves: what they make of what a client tells them.
#include <gtest/gtest.h>

#include <chrono>
#include <fstream>
#include <string>

#include "base/refused_login.hpp"
#include "support/exposition_parser.hpp"
#include "support/thrown.hpp"
#include "unit/telemetry/telemetry_samples.hpp"

#include <valkeyxx/metrics.hpp>
#include <valkeyxx/monitor.hpp>

namespace valkeyxx::testing::metrics_test {
namespace {

using namespace std::chrono_literals;
using namespace telemetry_samples;

TEST(metrics, count_commands_by_node_and_class) {
    metrics m;
    EXPECT_TRUE(m.wants_commands());
    m.command_ended(ended(a));
    m.command_ended(ended(a));
    m.command_ended(ended(b, command_class::write, 3ms));
    ended_command nowhere = ended(a, command_class::other);
    const error why = failure(errc::no_topology, "", executed::no);
    nowhere.node = nullptr;
    nowhere.why = &why;
    m.command_ended(nowhere);
    const auto text = parsed(m);
    EXPECT_EQ(text.sum("valkeyxx_commands_total"), 4);
    EXPECT_EQ(text.sum("valkeyxx_commands_total", {{"node", "10.0.0.1:6379"}, {"class", "read"}}), 2);
    EXPECT_EQ(text.sum("valkeyxx_commands_total", {{"node", "10.0.0.2:6379"}, {"class", "write"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_commands_total", {{"node", "none"}, {"class", "other"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_errors_total", {{"node", "none"}, {"kind", "no_topology"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_command_duration_seconds_bucket", {{"node", "10.0.0.1:6379"}, {"le", "0.0001"}}), 2);
    EXPECT_DOUBLE_EQ(text.sum("valkeyxx_command_duration_seconds_sum", {{"class", "write"}}), 0.003);
}

TEST(metrics, a_group_counts_as_often_as_it_has_commands) {
    metrics m;
    EXPECT_TRUE(m.takes_groups());
    ended_command group = ended(a, command_class::read, 3ms);
    group.count = 40;
    m.command_ended(group);
    const auto text = parsed(m);
    EXPECT_EQ(text.sum("valkeyxx_commands_total", {{"node", "10.0.0.1:6379"}, {"class", "read"}}), 40);
    EXPECT_EQ(text.sum("valkeyxx_command_duration_seconds_bucket", {{"le", "0.0025"}}), 0);
    EXPECT_EQ(text.sum("valkeyxx_command_duration_seconds_bucket", {{"le", "0.005"}}), 40);
    EXPECT_DOUBLE_EQ(text.sum("valkeyxx_command_duration_seconds_sum"), 0.12);
}

TEST(metrics, add_up_durations_of_more_than_292_years) {
    metrics m;
    ended_command group = ended(a, command_class::read, 1h);
    group.count = 10'000'000;
    m.command_ended(group);
    EXPECT_DOUBLE_EQ(parsed(m).sum("valkeyxx_command_duration_seconds_sum"), 3.6e10);
}

TEST(metrics, parts_count_at_their_nodes_and_only_the_whole_fails) {
    metrics m;
    const error down = failure(errc::cannot_connect, "refused", executed::no);
    const error partly = failure(errc::partly_failed, "1 of 2", executed::unknown);
    ended_command part = ended(a);
    part.of = ended_command::scope::part;
    m.command_ended(part);
    part.node = &b;
    part.why = &down;
    m.command_ended(part);
    m.command_ended({.name = "DBSIZE", .of = ended_command::scope::several, .why = &partly});
    const auto text = parsed(m);
    EXPECT_EQ(text.sum("valkeyxx_commands_total", {{"node", "several"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_commands_total"), 3);
    EXPECT_EQ(text.sum("valkeyxx_errors_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_errors_total", {{"node", "several"}, {"kind", "partly_failed"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_errors_may_have_run_total"), 1);
}

TEST(metrics, failed_read_does_not_count_as_may_have_run) {
    metrics m;
    const error lost = failure(errc::connection_lost, "reset", executed::unknown);
    m.command_ended({.name = "XREAD", .what = command_class::blocking, .why = &lost, .only_reads = true});
    m.command_ended({.name = "BLPOP", .what = command_class::blocking, .why = &lost});
    EXPECT_EQ(parsed(m).sum("valkeyxx_errors_total"), 2);
    EXPECT_EQ(parsed(m).sum("valkeyxx_errors_may_have_run_total"), 1);
}

TEST(metrics, of_what_servers_say_only_codes_become_labels) {
    metrics m;
    const auto fail = [&m](const std::string& says) {
        const error why = failure(errc::server_error, says, executed::yes);
        ended_command e = ended(a);
        e.why = &why;
        m.command_ended(e);
    };
    fail("WRONGTYPE Operation against a key");
    fail("hush-hush is my password");
    fail("PASSWORD=hush-hush");
    for (int i = 0; i < 200; ++i) fail("MADEUP" + std::to_string(i) + " by a script");
    m.retried("GET", "LOADING it is");
    m.retried("GET", "closed by the server");
    const std::string all = m.prometheus_text();
    const exposition_parser text{all};
    EXPECT_EQ(text.sum("valkeyxx_errors_total", {{"kind", "server_error:WRONGTYPE"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_errors_total", {{"kind", "server_error:other"}}), 2);
    EXPECT_EQ(text.sum("valkeyxx_errors_total"), 203);
    EXPECT_LE(text.count("valkeyxx_errors_total"), 65U);
    EXPECT_EQ(text.sum("valkeyxx_retries_total", {{"kind", "LOADING"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_retries_total", {{"kind", "lost"}}), 1);
    EXPECT_EQ(all.find("hush"), std::string::npos);
}

TEST(metrics, have_a_bounded_number_of_nodes) {
    metrics m{{.most_nodes = 3}};
    for (std::uint16_t port = 1; port <= 100; ++port) {
        const endpoint node{"10.0.0.1", port};
        m.connected(node, 3);
        m.command_ended(ended(node));
    }
    const auto text = parsed(m);
    EXPECT_EQ(text.values_of("valkeyxx_commands_total", "node"),
              (std::set<std::string>{"10.0.0.1:1", "10.0.0.1:2", "10.0.0.1:3", "other"}));
    EXPECT_EQ(text.sum("valkeyxx_commands_total"), 100);
    EXPECT_EQ(text.sum("valkeyxx_connections", {{"node", "other"}}), 97);
}

// Else the rate of a counter does not show its first event.
TEST(metrics, are_there_with_0_before_the_first_event) {
    metrics m;
    m.connected(b, 3);
    const auto text = parsed(m);
    const auto expect_0 = [&text](const std::string& name, const std::string& node, const std::string& kind) {
        EXPECT_EQ(text.count(name, {{"node", node}, {"kind", kind}}), 1U) << kind;
        EXPECT_EQ(text.sum(name, {{"node", node}, {"kind", kind}}), 0) << kind;
    };
    for (const char* name :
         {"messages_dropped", "late_write_possible", "once_records_evictable", "confirmation_limited", "found_done",
          "exclusive_connections_full", "node_slow", "node_refusing", "node_unreachable", "node_healthy", "wrong_node",
          "deployment_replaced", "shard_down", "failover_stuck"}) {
        expect_0("valkeyxx_events_total", "10.0.0.2:6379", name);
    }
    expect_0("valkeyxx_events_total", "none", "cache_not_shared");
    for (const char* name : {"timed_out", "connection_lost", "cannot_connect"}) {
        expect_0("valkeyxx_errors_total", "10.0.0.2:6379", name);
    }
}

TEST(metrics, of_nodes_that_have_left_go_on_in_one_sum) {
    metrics m{{.forget_after = 0s}};
    m.connected(a, 3);
    m.connected(b, 3);
    m.command_ended(ended(a));
    m.command_ended(ended(b));
    m.closed(b);
    EXPECT_EQ(parsed(m).values_of("valkeyxx_commands_total", "node").count("10.0.0.2:6379"), 1U);  // heard of just now
    const auto later = parsed(m);
    EXPECT_EQ(later.values_of("valkeyxx_commands_total", "node"), (std::set<std::string>{"10.0.0.1:6379", "gone"}));
    EXPECT_EQ(later.sum("valkeyxx_commands_total"), 2);
    EXPECT_EQ(later.sum("valkeyxx_connects_total", {{"node", "gone"}}), 1);
    EXPECT_EQ(later.values_of("valkeyxx_connections", "node"), (std::set<std::string>{"10.0.0.1:6379"}));
    m.connected(b, 3);
    m.command_ended(ended(b));
    EXPECT_EQ(parsed(m).sum("valkeyxx_commands_total"), 3);
}

TEST(metrics, can_be_told_to_forget_no_node) {
    metrics m{{.forget_after = std::chrono::seconds::max()}};
    m.command_ended(ended(a));
    for (int i = 0; i < 3; ++i) {
        EXPECT_EQ(parsed(m).values_of("valkeyxx_commands_total", "node"), (std::set<std::string>{"10.0.0.1:6379"}));
    }
}

TEST(metrics, count_connections_topologies_and_subscriptions) {
    metrics m;
    m.attached(monitor{});  // whose client is gone
    m.connected(a, 3);
    m.connected(a, 3);
    m.disconnected(a, failure(errc::connection_lost, "reset", executed::no));
    m.closed(a);
    m.connected(a, 3);
    m.reconnected(a);
    m.disconnected(a, failure(errc::client_closed, "closed", executed::no));
    m.closed(a);
    m.suspected(a);
    m.redirected(observer::redirect_kind::moved, 1, a, b);
    m.redirected(observer::redirect_kind::ask, 1, a, b);
    m.refresh_started();
    m.refresh_failed(a, failure(errc::timed_out, "late", executed::no));
    const shard_map none;
    const shard_map first{{shard(a, {b}, {{0, 16383}})}};
    const shard_map second{{shard(b, {a}, {{0, 16000}}), shard(c, {}, {{16001, 16383}})}};
    m.topology_replaced(none, first);
    m.topology_replaced(first, second);
    m.primary_switched("orders", a, b);
    m.authentication_failed(a, failure(errc::authentication_failed, "WRONGPASS", executed::no));
    m.disconnected(b, base::refused_login(error{errc::authentication_failed, "WRONGPASS no"}, true));
    m.unverified(b);
    m.not_tracked(b, failure(errc::server_error, "ERR", executed::no));
    m.certificates_not_renewed(failure(errc::invalid_argument, "no key", executed::no));
    m.subscription_changed({.what = message_kind::subscribed, .name = "hush"});
    m.subscription_changed({.what = message_kind::gap_began, .name = "hush"});
    m.subscription_changed({.what = message_kind::gap, .name = "hush"});
    m.subscription_changed({.what = message_kind::refused, .name = "hush"});
    const error full{errc::queue_full, "3 messages wait"};
    for (int i = 0; i < 2; ++i) m.happened({.name = "messages_dropped", .node = &b, .why = &full});
    m.happened({.name = "something_else"});
    const auto text = parsed(m);
    const exposition_parser::label_set at_a{{"node", "10.0.0.1:6379"}};
    EXPECT_EQ(text.sum("valkeyxx_connects_total", at_a), 3);
    EXPECT_EQ(text.sum("valkeyxx_reconnects_total", at_a), 1);
    EXPECT_EQ(text.sum("valkeyxx_disconnects_total", at_a), 1);
    EXPECT_EQ(text.sum("valkeyxx_connections", at_a), 1);
    EXPECT_EQ(text.sum("valkeyxx_suspicions_total", at_a), 1);
    EXPECT_EQ(text.sum("valkeyxx_redirects_total", {{"kind", "moved"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_redirects_total", {{"kind", "ask"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_topology_refreshes_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_topology_refresh_failures_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_topology_changes_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_failovers_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_slots_moved_total"), 383);
    EXPECT_EQ(text.sum("valkeyxx_sentinel_switches_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_subscription_gaps_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_subscription_gaps_ended_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_subscription_refusals_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_authentication_failures_total", at_a), 1);
    EXPECT_EQ(text.sum("valkeyxx_authentication_failures_total"), 2);
    EXPECT_EQ(text.sum("valkeyxx_unverified_connects_total", {{"node", "10.0.0.2:6379"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_not_tracked_total", {{"node", "10.0.0.2:6379"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_certificate_renewal_failures_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_events_total", {{"node", "10.0.0.2:6379"}, {"kind", "messages_dropped"}}), 2);
    EXPECT_EQ(text.sum("valkeyxx_events_total", {{"node", "none"}, {"kind", "something_else"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_clients"), 0);
    EXPECT_EQ(m.prometheus_text().find("hush"), std::string::npos);
}

TEST(metrics, count_confirmed_writes_and_time_each_group_once) {
    metrics m;
    m.connected(c, 3);
    m.writes_confirmed(a, 30, 3ms);
    m.writes_confirmed(a, 2, 1ms);
    m.writes_confirmed(b, 1, 1ms);
    const auto text = parsed(m);
    const exposition_parser::label_set at_a{{"node", "10.0.0.1:6379"}};
    EXPECT_EQ(text.sum("valkeyxx_confirmed_writes_total", at_a), 32);
    EXPECT_EQ(text.sum("valkeyxx_confirmation_duration_seconds_count", at_a), 2);
    EXPECT_DOUBLE_EQ(text.sum("valkeyxx_confirmation_duration_seconds_sum", at_a), 0.004);
    EXPECT_EQ(text.sum("valkeyxx_confirmation_duration_seconds_bucket", {{"le", "0.0025"}}), 2);
    EXPECT_EQ(text.values_of("valkeyxx_confirmed_writes_total", "node"),
              (std::set<std::string>{"10.0.0.1:6379", "10.0.0.2:6379"}));
}

TEST(metrics, keep_the_confirmations_of_a_node_that_has_left) {
    metrics m{{.forget_after = 0s}};
    m.writes_confirmed(a, 5, 1ms);
    EXPECT_EQ(parsed(m).sum("valkeyxx_confirmed_writes_total", {{"node", "10.0.0.1:6379"}}), 5);
    const auto later = parsed(m);
    EXPECT_EQ(later.sum("valkeyxx_confirmed_writes_total", {{"node", "gone"}}), 5);
    EXPECT_EQ(later.sum("valkeyxx_confirmation_duration_seconds_count", {{"node", "gone"}}), 1);
}

TEST(metrics, without_commands_want_none_and_say_nothing_of_them) {
    metrics m{{.commands = false}};
    EXPECT_FALSE(m.wants_commands());
    const auto text = parsed(m);
    EXPECT_FALSE(text.types().contains("valkeyxx_commands_total"));
    EXPECT_FALSE(text.types().contains("valkeyxx_errors_total"));
    EXPECT_TRUE(text.types().contains("valkeyxx_connects_total"));
}

TEST(metrics, have_labels_of_the_users_own) {
    metrics m{{.labels = {{"client", "orders"}}}};
    m.command_ended(ended(a));
    const auto text = parsed(m);
    for (const auto& s : text.samples()) EXPECT_EQ(s.labels.at("client"), "orders") << s.name;
    for (const char* wrong : {"", "1a", "a-b", "__a", "le", "node", "class", "kind", "role", "version"}) {
        EXPECT_EQ(thrown_by([&] { metrics{{.labels = {{wrong, "x"}}}}; }), errc::invalid_argument) << wrong;
    }
    EXPECT_EQ(thrown_by([&] { metrics{{.labels = {{"a", "1"}, {"b", "2"}, {"a", "3"}}}}; }), errc::invalid_argument);
    EXPECT_EQ(thrown_by([&] { metrics{{.most_nodes = 0}}; }), errc::invalid_argument);
}

// What stands in a row of a table of the documentation, without its quotes.
TEST(metrics, are_those_of_the_documentation) {
    metrics m;
    const error why = failure(errc::timed_out, "", executed::unknown);
    ended_command e = ended(a);
    e.why = &why;
    m.command_ended(e);
    m.connected(a, 3);
    m.retried("GET", "TRYAGAIN");
    m.writes_confirmed(a, 1, 1ms);
    const auto text = parsed(m);
    std::ifstream page{VALKEYXX_DOCS "/observing.md"};
    ASSERT_TRUE(page);
    std::map<std::string, std::string> documented;
    std::map<std::string, std::set<std::string>> labels;
    for (std::string line; std::getline(page, line);) {
        if (!line.starts_with("| `valkeyxx_")) continue;
        const auto cells = cells_of(line);
        ASSERT_EQ(cells.size(), 4U) << line;
        documented[cells[0]] = cells[1];
        for (std::size_t at = 0; at < cells[2].size();) {
            const auto end = std::min(cells[2].find(", ", at), cells[2].size());
            labels[cells[0]].insert(cells[2].substr(at, end - at));
            at = end + 2;
        }
    }
    EXPECT_EQ(documented, text.types());
    for (const auto& s : text.samples()) {
        std::string family = s.name;
        for (const std::string suffix : {"_bucket", "_sum", "_count"}) {
            if (!text.types().contains(family) && family.ends_with(suffix)) {
                family.resize(family.size() - suffix.size());
            }
        }
        std::set<std::string> found;
        for (const auto& [name, value] : s.labels) {
            if (name != "le") found.insert(name);
        }
        EXPECT_EQ(found, labels[family]) << s.name;
    }
}

}  // namespace
}  // namespace valkeyxx::testing::metrics_test
