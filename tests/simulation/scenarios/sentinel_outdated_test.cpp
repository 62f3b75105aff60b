// Clients whose knowledge of a service is outdated, and which no server corrects.
#include <deque>
#include <functional>
#include <map>
#include <memory>

#include "scenarios/support/scenario.hpp"

#include <valkeyxx/sentinel_link.hpp>

namespace valkeyxx::scenarios::sentinel_outdated_test {
namespace {

constexpr auto long_pause = 1500ms;

// Each creates the key.
const std::map<std::string, std::function<void(client&, const std::string&)>> ways_to_write{
    {"plain", [](client& c, const std::string& key) { c.execute(set(key, "v")); }},
    {"pipeline",
     [](client& c, const std::string& key) {
         pipeline all;
         all.add(set(key, "v"));
         all.add(get(key));
         c.execute(all).throw_first_error();
     }},
    {"transaction",
     [](client& c, const std::string& key) {
         transaction all;
         all.add(set(key, "v"));
         c.execute(all).throw_first_error();
     }},
    {"session", [](client& c, const std::string& key) { c.new_session().execute(set(key, "v")); }},
    {"blocking",
     [](client& c, const std::string& key) { c.execute(raw("BLMOVE", "stock", key, "LEFT", "LEFT", "1")); }},
};

config with_shared_link(config c) {
    c.shared_sentinels = std::make_shared<sentinel_link>(c);
    return c;
}

struct sentinel_outdated {
    void fail_over() {
        servers.promote_unnoticed(next);
        for (auto& each : servers.sentinels()) each.name(next);
    }
    void fail_over_and_announce() {
        for (auto& each : servers.sentinels()) each.announce_promotion(next);
        fail_over();
    }

    deployment servers{three_sentinels};
    server& old = servers.primary();
    server& next = servers.replica();
};

struct first_call_after_a_pause : sentinel_outdated {
    // A client for each way to write, which has used it at the old primary, and one with an open session.
    void use_old_primary(const config& settings) {
        for (int i = 0; i < 2; ++i) old.run({"RPUSH", "stock", "item"});
        for (const auto& [name, write] : ways_to_write)
            write(clients.try_emplace(name, settings).first->second, "before " + name);
        open.emplace(clients.try_emplace("open", settings).first->second.new_session());
        open->execute(get("any"));
    }
    void use_old_primary(const std::string& options, bool shared) {
        use_old_primary(shared ? with_shared_link(servers.settings(options)) : servers.settings(options));
    }
    void expect_new_primary_after_pause() {
        const auto written = old.written_keys();
        pass(long_pause);
        for (const auto& [name, write] : ways_to_write) {
            write(clients.at(name), name);
            EXPECT_NE(next.value_of(name), "") << name;
        }
        // It cannot move, so it has to end.
        EXPECT_EQ(ending_of(open->try_execute(set("open", "v"))), "connection_lost, not run");
        EXPECT_EQ(old.written_keys(), written);
    }

    std::map<std::string, client> clients;
    std::optional<session> open;
};

SCENARIO_FOR(first_call_after_a_pause, reaches_the_new_primary_with_resp2, bool shared, false, true) {
    use_old_primary("protocol=2", shared);
    fail_over();
    expect_new_primary_after_pause();
}

SCENARIO_FOR(first_call_after_a_pause, reaches_the_new_primary_without_events, bool shared, false, true) {
    use_old_primary("sentinel_events=no", shared);
    fail_over();
    expect_new_primary_after_pause();
}

SCENARIO_FOR(first_call_after_a_pause, reaches_the_announced_primary, bool shared, false, true) {
    use_old_primary("", shared);
    fail_over_and_announce();
    expect_new_primary_after_pause();
}

SCENARIO_FOR(first_call_after_a_pause, reaches_the_new_primary_if_connections_were_closed, bool shared, false, true) {
    use_old_primary("", shared);
    fail_over();
    for (auto& each : servers.sentinels()) each.connections.close();
    expect_new_primary_after_pause();
}

SCENARIO_FOR(first_call_after_a_pause, reaches_the_new_primary_if_connections_end_at_use, const char* options,
             "protocol=2", "sentinel_events=no") {
    use_old_primary(servers.settings(options));
    fail_over();
    for (auto& each : servers.sentinels()) each.connections.reset_at_next_use();
    expect_new_primary_after_pause();
}

SCENARIO_FOR(first_call_after_a_pause, goes_to_the_known_primary_if_no_sentinel_answers, bool hang, true, false) {
    std::deque<client> writers;
    for (const char* const options : {"", "protocol=2", "sentinel_events=no"}) {
        config c = servers.settings(options);
        // The short one ends before a question to a sentinel is given up.
        for (const auto timeout : {c.command_timeout, time_span{300ms}}) {
            c.command_timeout = timeout;
            writers.emplace_back(c).execute(get("k"));
            writers.emplace_back(with_shared_link(c)).execute(get("k"));
        }
    }
    for (auto& each : servers.sentinels()) hang ? each.stop() : each.crash();
    pass(long_pause);
    std::vector<pending_number> writes;
    for (client& each : writers) writes.push_back(start(each, incr("k")));
    for (const auto& each : writes) EXPECT_EQ(ending_of(each.get()), "ok");
    EXPECT_EQ(old.value_of("k"), "12");
}

SCENARIO_FOR(sentinel_outdated, replaced_primary_gets_nothing_while_the_new_one_is_away, bool is_dead, true, false) {
    std::deque<either_client> clients;
    clients.emplace_back(synchronous, servers.settings());
    clients.emplace_back(asynchronous, servers.settings());
    clients.emplace_back(synchronous, servers.settings("sentinel_events=no"));
    for (auto& c : clients) call(c, set("kept", "old")).value();
    fail_over();
    next.run({"SET", "kept", "new"});
    is_dead ? next.crash() : next.cut_off();
    old.crash();
    old.forget_commands();
    for (auto& c : clients) {
        // The error quotes what the sentinels have reported, so the client has heard them.
        const auto read = call(c, get("kept"));
        ASSERT_FALSE(read);
        EXPECT_NE(read.error().message().find(next.address().text()), std::string::npos) << read.error();
    }
    old.restart();
    for (auto& c : clients) {
        EXPECT_EQ(ending_of(call(c, set("lost", "v"))), "timed_out, not run");
        EXPECT_EQ(ending_of(call(c, get("kept"))), "timed_out, not run");
    }
    is_dead ? next.restart() : next.end_cut();
    for (auto& c : clients) {
        EXPECT_EQ(call(c, get("kept")).value(), "new");
        call(c, set("later", "v")).value();
    }
    EXPECT_EQ(old.count_of("GET") + old.count_of("SET"), 0);
}

SCENARIO(sentinel_outdated, replaced_primary_gets_nothing_while_the_new_one_is_slow_to_confirm_its_role) {
    async_client c{servers.settings()};
    call(c, incr("k")).value();
    next.set_round_trip(300ms);
    fail_over_and_announce();
    pass(round_trip);
    const auto write = start(c, incr("k"));
    EXPECT_EQ(write.get().value(), 2);
    EXPECT_GT(write.took(), 900ms);
    EXPECT_EQ(old.value_of("k"), "1");
}

SCENARIO(sentinel_outdated, command_that_waits_for_a_connection_goes_to_the_new_primary) {
    client c{servers.settings("max_exclusive_connections=1")};
    old.run({"RPUSH", "from", "item"});
    session holder = c.new_session();
    holder.execute(get("any"));
    const auto moved = start(c, raw("BLMOVE", "from", "to", "LEFT", "LEFT", "0"));
    pass(100ms);
    EXPECT_FALSE(moved.has_ended());
    fail_over_and_announce();
    EXPECT_EQ(ending_of(moved.get()), "ok");
    EXPECT_EQ(next.value_of("to"), "item;");
    EXPECT_EQ(old.count_of("BLMOVE"), 0);
}

SCENARIO(sentinel_outdated, replaced_primary_is_no_longer_asked_to_close_a_lost_connection) {
    async_client c{servers.settings("command_timeout=60s")};
    call(c, incr("k")).value();
    old.connections.drop_packets();
    const auto written = start(c, set("k", "2").repeatable());
    pass(100ms);
    old.node().trouble[static_cast<std::size_t>(simulation::fault::script_runs)] = 100;
    pass(10s);
    ASSERT_FALSE(written.has_ended());
    fail_over_and_announce();
    EXPECT_EQ(ending_of(written.get()), "ok");
    pass(1s);
    old.forget_commands();
    pass(10s);
    EXPECT_EQ(old.count_of("CLIENT LIST"), 0);
}

// The name of the primary leads to another server, which says that it is a primary, too.
struct outdated_name : sentinel_outdated {
    outdated_name() { servers.world().settings.host_names = true; }

    void lead_elsewhere() {
        servers.promote_unnoticed(next);
        pass(1s);
        servers.world().net.name(old.node().name(), {next.node().at.on_network()});
        old.connections.close();
        pass(100ms);
    }
};

SCENARIO_FOR(outdated_name, gets_no_calls, client_kind kind, synchronous, asynchronous) {
    either_client c{kind, servers.settings()};
    call(c, set("k", "1")).value();
    lead_elsewhere();
    servers.world().nodes.publish_names_after(1s);
    for (int i = 0; i < 6; ++i) {
        call(c, set("k", std::to_string(i))).value();
        call(c, set("apart", std::to_string(i)).apart()).value();
        pass(1s);
    }
    EXPECT_EQ(next.count_of("SET"), 0);
    EXPECT_EQ(old.value_of("k"), "5");
    EXPECT_EQ(old.value_of("apart"), "5");
}

SCENARIO(outdated_name, gets_no_command_that_blocks) {
    async_client c{servers.settings()};
    call(c, set("k", "1")).value();
    lead_elsewhere();
    const auto popped = start(c, raw("BLPOP", "jobs", "0"));
    servers.world().nodes.publish_names_after(1s);
    old.run({"RPUSH", "jobs", "job"});
    EXPECT_EQ(ending_of(popped.get()), "ok");
    EXPECT_EQ(next.count_of("BLPOP"), 0);
}

SCENARIO_FOR(outdated_name, gets_no_subscriber, const char* options, "", "protocol=2") {
    async_client c{servers.settings(options)};
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    pass(100ms);
    lead_elsewhere();
    old.forget_commands();
    servers.world().nodes.publish_names_after(1s);
    pass(5s);
    EXPECT_EQ(next.count_of("SUBSCRIBE"), 0);
    EXPECT_EQ(old.count_of("SUBSCRIBE"), 1);
}

SCENARIO(outdated_name, gets_no_confirmed_writes) {
    async_client c{servers.settings("confirmed_by=1")};
    call(c, set("k", "1")).value();
    lead_elsewhere();
    servers.world().nodes.publish_names_after(1s);
    for (int i = 0; i < 6; ++i) {
        start(c, set("k", std::to_string(i)).within(500ms));
        pass(1s);
    }
    EXPECT_EQ(next.count_of("SET"), 0);
    EXPECT_EQ(old.value_of("k"), "5");
}

SCENARIO(outdated_name, gets_no_call_of_a_new_client_and_is_named_in_the_error) {
    lead_elsewhere();
    config settings = servers.settings();
    settings.on_connect = {{"SET", "greeted", "1"}};
    client c{settings};
    const auto done = c.try_execute(set("k", "2"));
    ASSERT_FALSE(done.has_value());
    EXPECT_FALSE(done.error().may_have_run());
    EXPECT_TRUE(done.error().text().contains("its host name is outdated")) << done.error().text();
    EXPECT_EQ(next.count_of("SET"), 0);
}

SCENARIO(outdated_name, costs_about_one_connection_a_second_if_it_lasts) {
    async_client c{servers.settings()};
    call(c, set("k", "1")).value();
    lead_elsewhere();
    for (int i = 0; i < 24; ++i) ASSERT_EQ(ending_of(call(c, set("k", "2"))), "timed_out, not run");
    EXPECT_LT(next.connections.accepted(), 24 * 5 + 40);
}

SCENARIO(outdated_name, is_not_assumed_for_a_primary_that_has_restarted) {
    async_client c{servers.settings()};
    call(c, set("k", "1")).value();
    old.crash();
    old.restart();
    pass(200ms);
    EXPECT_EQ(ending_of(call(c, set("k", "2").within(500ms))), "ok");
}

}  // namespace
}  // namespace valkeyxx::scenarios::sentinel_outdated_test
