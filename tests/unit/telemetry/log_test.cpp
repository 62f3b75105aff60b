// Logs by themselves: what they say of what a client tells them, and how much of it.
#include <gtest/gtest.h>

#include <chrono>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "telemetry/log_limiter.hpp"
#include "unit/telemetry/telemetry_samples.hpp"

#include <valkeyxx/log.hpp>

namespace valkeyxx::testing::log_test {
namespace {

using namespace std::chrono_literals;
using namespace telemetry_samples;
using telemetry::log_limiter;

log_record record() {
    return {.at = std::chrono::system_clock::time_point{1769860805006ms},
            .level = log_level::warning,
            .event = "disconnected",
            .fields = {{"node", std::string{"10.0.0.1:6379"}},
                       {"reason", std::string{"it said \"no\"\nand \xff left"}},
                       {"slot", std::int64_t{-1}},
                       {"took_seconds", 0.25},
                       {"may_have_run", true},
                       {"empty", std::string{}}}};
}

TEST(log, is_written_as_logfmt) {
    EXPECT_EQ(
        to_logfmt(record()),
        "time=2026-01-31T12:00:05.006Z level=warning event=disconnected node=10.0.0.1:6379 "
        "reason=\"it said \\\"no\\\"\\nand \\u00ff left\" slot=-1 took_seconds=0.25 may_have_run=true empty=\"\"");
}

TEST(log, is_written_as_json) {
    EXPECT_EQ(to_json(record()),
              "{\"time\":\"2026-01-31T12:00:05.006Z\",\"level\":\"warning\",\"event\":\"disconnected\","
              "\"node\":\"10.0.0.1:6379\",\"reason\":\"it said \\\"no\\\"\\nand \\u00ff left\",\"slot\":-1,"
              "\"took_seconds\":0.25,\"may_have_run\":true,\"empty\":\"\"}");
}

TEST(log_limiter, lets_a_burst_through_and_counts_the_rest) {
    log_limiter limiter{2, 10s};
    const log_limiter::time_point start{1h};
    const auto offer = [&](const char* key, std::chrono::seconds after) {
        const auto v = limiter.offer(key, start + after);
        return std::pair{v.write, v.left_out};
    };
    EXPECT_EQ(offer("x", 0s), std::pair(true, std::uint64_t{0}));
    EXPECT_EQ(offer("x", 1s), std::pair(true, std::uint64_t{0}));
    for (int i = 2; i < 10; ++i) EXPECT_FALSE(offer("x", std::chrono::seconds{i}).first);
    EXPECT_EQ(offer("y", 9s), std::pair(true, std::uint64_t{0}));
    EXPECT_EQ(offer("x", 10s), std::pair(true, std::uint64_t{8}));
    EXPECT_EQ(offer("x", 11s), std::pair(true, std::uint64_t{0}));
    EXPECT_FALSE(offer("x", 12s).first);
    const auto over = limiter.take_over(start + 20s);
    ASSERT_EQ(over.size(), 1U);
    EXPECT_EQ(over[0].key, "x");
    EXPECT_EQ(over[0].count, 1U);
    EXPECT_TRUE(limiter.take_over(start + 60s).empty());
    EXPECT_TRUE(limiter.take_all().empty());
}

TEST(log_limiter, remembers_a_bounded_number_of_kinds) {
    log_limiter limiter{1, 10s};
    const log_limiter::time_point start{1h};
    std::uint64_t written = 0;
    for (int i = 0; i < 100'000; ++i) written += limiter.offer(std::to_string(i), start).write ? 1 : 0;
    EXPECT_EQ(written, 1025U);
    std::uint64_t left_out = 0;
    for (const auto& o : limiter.take_all()) left_out += o.count;
    EXPECT_EQ(written + left_out, 100'000U);
}

TEST(log_limiter, can_be_told_to_let_all_through) {
    log_limiter limiter{0, 10s};
    for (int i = 0; i < 100; ++i) EXPECT_TRUE(limiter.offer("x", log_limiter::time_point{}).write);
}

struct written {
    std::vector<std::string> lines;
    std::shared_ptr<log_observer> observer_with(log_options options) {
        return std::make_shared<log_observer>(
            [this](const log_record& r) {
                const auto line = to_logfmt(r);
                lines.push_back(line.substr(line.find("level=")));
            },
            options);
    }
};

TEST(log_observer, tells_of_connections_nodes_and_topologies) {
    written w;
    const auto log = w.observer_with({});
    log->connected(a, 3);
    log->disconnected(a, failure(errc::connection_lost, "closed by the server", executed::no));
    log->disconnected(a, failure(errc::client_closed, "closed", executed::no));
    log->suspected(a);
    log->recovered(a);
    log->redirected(observer::redirect_kind::moved, 1, a, b);
    log->retried("GET", "TRYAGAIN");
    log->refresh_failed(a, failure(errc::timed_out, "late", executed::no));
    log->topology_replaced(shard_map{{shard(a, {b}, {{0, 16383}})}}, shard_map{{shard(b, {a}, {{0, 16382}})}});
    log->topology_replaced(shard_map{}, shard_map{{shard(a, {}, {{0, 16383}})}});
    log->primary_switched("orders", a, b);
    log->subscription_changed({.what = message_kind::subscribed, .name = "hush"});
    log->subscription_changed({.what = message_kind::gap_began, .name = "hush", .node = &a});
    log->subscription_changed({.what = message_kind::gap, .kind = channel_kind::shard, .name = "hush", .node = &b});
    EXPECT_EQ(w.lines, (std::vector<std::string>{
                           "level=info event=connected node=10.0.0.1:6379 protocol=3",
                           ("level=warning event=disconnected node=10.0.0.1:6379 kind=connection_lost "
                            "reason=\"closed by the server\""),
                           "level=warning event=suspected node=10.0.0.1:6379",
                           "level=info event=recovered node=10.0.0.1:6379",
                           "level=warning event=refresh_failed node=10.0.0.1:6379 kind=timed_out reason=late",
                           "level=warning event=failover node=10.0.0.2:6379 was=10.0.0.1:6379",
                           ("level=error event=topology_changed came=\"\" left=\"\" promoted=1 moved_slots=1 "
                            "covered_slots=16383 shards=1"),
                           ("level=info event=topology_changed came=10.0.0.1:6379 left=\"\" promoted=0 moved_slots=0 "
                            "covered_slots=16384 shards=1"),
                           "level=warning event=primary_switched service=orders from=10.0.0.1:6379 to=10.0.0.2:6379",
                           "level=warning event=subscription_lost kind=channel node=10.0.0.1:6379",
                           "level=info event=subscription_back kind=shard node=10.0.0.2:6379",
                       }));
}

TEST(log_observer, tells_of_what_is_not_as_safe_or_as_quick_as_it_should_be) {
    written w;
    const auto log = w.observer_with({});
    log->authentication_failed(a, error{errc::authentication_failed, "WRONGPASS (the server refuses the credentials)"});
    log->unverified(a);
    log->certificates_not_renewed(error{errc::invalid_argument, "config::tls: no key"});
    log->not_tracked(b, error{errc::access_denied, "NOPERM no"});
    const error full{errc::queue_full, "3 messages wait"};
    log->happened({.name = "messages_dropped", .level = log_level::warning, .node = &a, .why = &full});
    log->happened({.name = "messages_dropped", .level = log_level::debug, .node = &a, .why = &full});
    log->happened({.name = "something_else"});
    EXPECT_EQ(w.lines, (std::vector<std::string>{
                           ("level=error event=authentication_failed node=10.0.0.1:6379 kind=authentication_failed "
                            "reason=\"WRONGPASS (the server refuses the credentials)\""),
                           "level=warning event=unverified node=10.0.0.1:6379",
                           "level=warning event=certificates_not_renewed reason=\"config::tls: no key\"",
                           "level=warning event=not_tracked node=10.0.0.2:6379 kind=access_denied reason=\"NOPERM no\"",
                           ("level=warning event=messages_dropped node=10.0.0.1:6379 kind=queue_full reason=\"3 "
                            "messages wait\""),
                           "level=info event=something_else",
                       }));
}

TEST(log_observer, tells_the_states_of_nodes_and_of_a_refusal_only_its_code) {
    written w;
    const auto log = w.observer_with({});
    const error loading = failure(errc::server_error, "LOADING hush-hush, says a script", executed::no);
    const error down = failure(errc::cannot_connect, "refused", executed::no);
    log->happened({.name = "node_slow", .level = log_level::warning, .node = &a});
    log->happened({.name = "node_refusing", .level = log_level::warning, .node = &a, .why = &loading});
    log->happened({.name = "node_unreachable", .level = log_level::warning, .node = &a, .why = &down});
    log->happened({.name = "node_healthy", .level = log_level::info, .node = &a});
    EXPECT_EQ(w.lines, (std::vector<std::string>{
                           "level=warning event=node_slow node=10.0.0.1:6379",
                           "level=warning event=node_refusing node=10.0.0.1:6379 kind=server_error:LOADING",
                           "level=warning event=node_unreachable node=10.0.0.1:6379 kind=cannot_connect reason=refused",
                           "level=info event=node_healthy node=10.0.0.1:6379",
                       }));
}

std::vector<std::string> list_in(const std::string& cell) {
    std::vector<std::string> all;
    for (std::size_t at = 0; at < cell.size();) {
        const auto end = std::min(cell.find(", ", at), cell.size());
        all.push_back(cell.substr(at, end - at));
        at = end + 2;
    }
    return all;
}

// Of each event the documentation says level and fields, and of no other.
TEST(log_observer, has_the_events_of_the_documentation) {
    using fields = std::set<std::string>;
    std::map<std::string, fields> found;
    std::map<std::string, std::set<std::string>> levels;
    {
        log_observer log{[&](const log_record& r) {
                             for (const auto& f : r.fields) found[std::string{r.event}].emplace(f.name);
                             levels[std::string{r.event}].emplace(to_string(r.level));
                         },
                         {.least = log_level::debug, .burst = 2, .failed_commands = true, .slower_than = 1ms}};
        const error why{errc::timed_out, "late"};
        log.connected(a, 3);
        log.disconnected(a, why);
        log.disconnected(a, error{errc::client_closed, "closed"});
        log.authentication_failed(a, why);
        log.unverified(a);
        log.certificates_not_renewed(why);
        log.not_tracked(a, why);
        for (int i = 0; i < 3; ++i) log.suspected(a);
        log.recovered(a);
        log.redirected(observer::redirect_kind::ask, 1, a, b);
        log.retried("GET", "TRYAGAIN");
        log.refresh_failed(a, why);
        log.topology_replaced(shard_map{{shard(a, {b}, {{0, 16383}})}}, shard_map{{shard(b, {a}, {{0, 16382}})}});
        log.topology_replaced(shard_map{}, shard_map{{shard(a, {}, {{0, 16383}})}});
        log.primary_switched("orders", a, b);
        log.subscription_changed({.what = message_kind::gap_began, .name = "c", .node = &a});
        log.subscription_changed({.what = message_kind::gap, .name = "c", .node = &a});
        log.subscription_changed({.what = message_kind::refused, .name = "c", .node = &a});
        for (const char* name : {"messages_dropped", "late_write_possible", "once_records_evictable",
                                 "confirmation_limited", "exclusive_connections_full", "node_refusing",
                                 "node_unreachable", "wrong_node", "deployment_replaced", "url_names_replica"}) {
            log.happened({.name = name, .level = log_level::warning, .node = &a, .why = &why});
        }
        log.happened({.name = "shard_down", .level = log_level::error, .node = &a, .why = &why});
        log.happened({.name = "node_slow", .level = log_level::warning, .node = &a});
        log.happened({.name = "node_healthy", .level = log_level::info, .node = &a});
        log.happened({.name = "found_done", .level = log_level::debug, .node = &a});
        for (const char* name :
             {"cache_not_shared", "once_unsupported", "cache_not_enabled", "client_name_changed", "nodes_left_out"}) {
            log.happened({.name = name, .level = log_level::warning, .why = &why});
        }
        ended_command e = ended(a, command_class::read, 2ms);
        log.command_ended(e);
        e.why = &why;
        log.command_ended(e);
    }
    for (auto& [event, names] : found) {
        if (event != "left_out") names.erase("left_out");  // which any record may have
    }
    std::map<std::string, fields> documented;
    std::ifstream page{VALKEYXX_DOCS "/observing.md"};
    ASSERT_TRUE(page);
    bool there = false;
    for (std::string line; std::getline(page, line);) {
        there = line.starts_with("| event |") || (there && line.starts_with("|"));
        if (!there || !line.starts_with("| `")) continue;
        const auto cells = cells_of(line);
        ASSERT_EQ(cells.size(), 3U) << line;
        for (const std::string& event : list_in(cells[0])) {
            for (const std::string& field : list_in(cells[2])) documented[event].insert(field);
            for (const std::string& level : levels[event]) {
                EXPECT_NE(cells[1].find(level), std::string::npos) << event << " is " << level;
            }
        }
    }
    EXPECT_EQ(documented, found);
}

TEST(log_observer, tells_of_commands_that_fail_or_are_slow_if_asked) {
    written w;
    EXPECT_FALSE(w.observer_with({})->wants_commands());
    const auto log = w.observer_with({.failed_commands = true, .slower_than = 100ms});
    EXPECT_TRUE(log->wants_commands());
    log->command_ended(ended(a));
    log->command_ended(ended(a, command_class::blocking, 10s));
    log->command_ended(ended(a, command_class::write, 250ms));
    const error why =
        failure(errc::server_error, "ERR unknown command, with args beginning with: 'hush'", executed::yes);
    ended_command e = ended(b, command_class::write, 1ms);
    e.why = &why;
    log->command_ended(e);
    e.of = ended_command::scope::part;
    log->command_ended(e);
    EXPECT_EQ(w.lines, (std::vector<std::string>{
                           "level=warning event=command_slow command=GET class=write node=10.0.0.1:6379 sends=1 "
                           "took_seconds=0.25",
                           "level=error event=command_failed command=GET class=write node=10.0.0.2:6379 sends=1 "
                           "took_seconds=0.001 kind=server_error:ERR may_have_run=false",
                       }));
}

TEST(log_observer, takes_any_duration) {
    written w;
    constexpr auto longest = std::chrono::milliseconds::max();
    const auto log = w.observer_with({.burst = 1, .period = longest, .slower_than = longest});
    for (int i = 0; i < 3; ++i) log->suspected(a);
    log->command_ended(ended(a));
    EXPECT_EQ(w.lines, std::vector<std::string>{"level=warning event=suspected node=10.0.0.1:6379"});
}

TEST(log_observer, says_at_its_end_what_it_left_out) {
    written w;
    {
        const auto log = w.observer_with({.burst = 2});
        for (int i = 0; i < 10; ++i) log->suspected(a);
        log->suspected(b);
    }
    EXPECT_EQ(w.lines, (std::vector<std::string>{
                           "level=warning event=suspected node=10.0.0.1:6379",
                           "level=warning event=suspected node=10.0.0.1:6379",
                           "level=warning event=suspected node=10.0.0.2:6379",
                           "level=info event=left_out of=\"suspected 10.0.0.1:6379\" left_out=8",
                       }));
}

}  // namespace
}  // namespace valkeyxx::testing::log_test
