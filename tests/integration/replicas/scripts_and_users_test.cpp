// Replicas do not get scripts and users from their primary, so the client sends these commands to them, too.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "integration/fixtures/clients/warning_list.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/replicas/freshness_world.hpp"

namespace valkeyxx::testing::scripts_and_users_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* endless = "while true do end";

bool has_user(const valkey_server& server, const std::string& name) {
    return server.admin().call({"ACL", "GETUSER", name}).kind != admin_reply::type::nil;
}
bool has_script(const valkey_server& server, const std::string& digest) {
    return server.admin().call({"SCRIPT", "EXISTS", digest}).items.at(0).text == "1";
}
bool is_busy(const valkey_server& server) {
    return server.admin().call({"PING"}).text.starts_with("BUSY");
}

struct scripts_and_users : deployment_test {
    scripts_and_users() { settings.watcher = seen; }

    std::shared_ptr<warning_list> seen = std::make_shared<warning_list>();
    const std::string key = old_key();
};
INSTANTIATE_TEST_SUITE_P(deployments, scripts_and_users, deployment_test::all(), deployment_test::name);

TEST_P(scripts_and_users, reach_the_replica_whatever_the_client_reads) {
    for (const read_from reads : {read_from::primary, read_from::prefer_replica}) {
        for (const calls kind : {calls::waiting, calls::async}) {
            settings.reads = reads;
            const any_client c = client_with(kind);
            const std::string digest = c.execute(script_load("return 7"));
            EXPECT_TRUE(has_script(*replica, digest));
            c.execute(script_flush());
            EXPECT_FALSE(has_script(*replica, digest));
            c.execute(acl_setuser("visitor", {"on", ">secret"}));
            EXPECT_TRUE(has_user(*replica, "visitor"));
            EXPECT_EQ(c.execute(acl_deluser("visitor")), 1);
            EXPECT_FALSE(has_user(*replica, "visitor"));
            EXPECT_FALSE(has_user(*primary, "visitor"));
        }
    }
    EXPECT_THAT(seen->take("nodes_left_out"), ElementsAre());
}

TEST_P(scripts_and_users, run_at_the_primary_if_the_replica_lacks_them) {
    SKIP_WITHOUT("EVAL_RO");
    for (const calls kind : {calls::waiting, calls::async}) {
        const any_client c = client_with(kind);
        c.read_until_replica_answers(get(key), "old");
        const std::string digest = c.execute(script_load("return 8"));
        const auto read = evalsha_ro<std::int64_t>(digest, {key});
        replica->admin()({"SCRIPT", "FLUSH"});
        EXPECT_EQ(c.execute(read), 8);
        c.execute(script_flush());
        EXPECT_EQ(c.try_execute(read).error().server_code(), "NOSCRIPT");
        pipeline batch;
        batch.add(script_load("return 8"));
        const auto ran = batch.add(read);
        EXPECT_EQ(c.execute_all(batch)[ran].value(), 8);
    }
}

TEST_P(scripts_and_users, take_effect_in_the_order_of_their_calls) {
    const any_client c = client_with(calls::async);
    c.execute(get(key));
    std::vector<std::future<void>> all;
    for (int i = 0; i < 1000; ++i) {
        const std::string rule = "~" + std::to_string(i);
        all.push_back(c.async->execute(acl_setuser("ordered", {"resetkeys", rule}), boost::asio::use_future));
    }
    for (auto& each : all) each.get();
    EXPECT_THAT(replica->admin().call({"ACL", "GETUSER", "ordered"}).flat(), HasSubstr("999"));
    EXPECT_EQ(c.execute(acl_deluser("ordered")), 1);
    EXPECT_THAT(seen->take("nodes_left_out"), ElementsAre());
}

TEST_P(scripts_and_users, script_kill_stops_the_script_of_a_replica) {
    SKIP_WITHOUT("EVAL_RO");
    // The server is silent for longer than the client waits for a handshake.
    settings.connect_timeout = stretched(300ms);
    settings.command_timeout = 60s;
    replica->admin()({"CONFIG", "SET", "lua-time-limit", std::to_string(2 * settings.connect_timeout.count())});
    for (const calls kind : {calls::waiting, calls::async}) {
        const any_client c = client_with(kind);
        c.read_until_replica_answers(get(key), "old");
        EXPECT_EQ(c.try_execute(eval_ro(endless, {key}).within(100ms)).error(), errc::timed_out);
        // If the script has not begun yet, there is nothing to stop.
        poll_until("the script to be stopped", [&] { return c.try_execute(script_kill()).has_value(); });
        poll_until("the replica to answer", [&] { return !is_busy(*replica); });
        const error why = c.try_execute(script_kill()).error();
        EXPECT_EQ(why.server_code(), "NOTBUSY") << why;
    }
    replica->admin()({"CONFIG", "SET", "lua-time-limit", "5000"});
}

// Outside a cluster.
struct copies : ::testing::TestWithParam<calls> {
    copies() {
        primary.wait();
        for (valkey_server* each : {&first, &second}) {
            each->wait();
            each->admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
            settings.replicas.push_back({"127.0.0.1", each->port()});
        }
        wait_caught_up(first, primary);
        wait_caught_up(second, primary);
        settings.watcher = seen;
    }
    [[nodiscard]] any_client new_client() const { return {deployment_kind::listed, GetParam(), settings}; }
    // Only `second` gets the user.
    void expect_first_left_out(const any_client& c, const std::string& user, const std::string& reason) const {
        const error why = c.try_execute(acl_setuser(user, {"on", ">hush"})).error();
        EXPECT_EQ(why, errc::partly_failed);
        EXPECT_THAT(why.text(), AllOf(HasSubstr(first.address()), HasSubstr(reason), HasSubstr("on_primary()"),
                                      Not(HasSubstr("hush"))));
        EXPECT_TRUE(has_user(primary, user));
        EXPECT_TRUE(has_user(second, user));
    }

    valkey_server primary;
    valkey_server first;
    valkey_server second;
    config settings = with_usual_timers(config_to(primary.port()));
    std::shared_ptr<warning_list> seen = std::make_shared<warning_list>();
};
INSTANTIATE_TEST_SUITE_P(calls, copies, ::testing::Values(calls::waiting, calls::async),
                         [](const auto& kind) { return name_of(kind.param); });

TEST_P(copies, of_a_user_fail_at_a_replica_that_refuses_hangs_or_is_down) {
    const any_client c = new_client();
    first.admin()({"ACL", "SETUSER", "default", "-acl"});
    expect_first_left_out(c, "refused", "NOPERM");
    {
        const paused_node hanging{first};
        expect_first_left_out(c, "hanging", "");
    }
    first.kill9();
    expect_first_left_out(c, "down", "");
    EXPECT_TRUE(has_script(second, c.execute(script_load("return 3"))));
    EXPECT_THAT(seen->take("nodes_left_out"), ElementsAre(AllOf(HasSubstr("SCRIPT LOAD"), HasSubstr(first.address()))));
    EXPECT_EQ(c.try_execute(script_kill()).error().server_code(), "NOTBUSY");
    EXPECT_THAT(seen->take("nodes_left_out"), ElementsAre(AllOf(HasSubstr("SCRIPT KILL"), HasSubstr(first.address()))));
}

TEST_P(copies, of_a_kill_do_not_wait_long_for_a_replica_that_hangs_once_a_script_is_stopped) {
    settings.command_timeout = 1h;
    const any_client c = new_client();
    primary.admin()({"CONFIG", "SET", "lua-time-limit", "10"});
    admin runs = primary.admin();
    runs.send({"EVAL", endless, "0"});
    poll_until("the script to run", [&] { return is_busy(primary); });
    const paused_node hanging{first};
    c.execute(script_kill());
    EXPECT_TRUE(runs.read().is_error());
    EXPECT_THAT(seen->take("nodes_left_out"), ElementsAre(HasSubstr(first.address())));
}

TEST_P(copies, do_not_go_to_a_server_that_has_left_the_primary) {
    const any_client c = new_client();
    c.execute(script_load("return 1"));
    first.admin()({"REPLICAOF", "NO", "ONE"});
    expect_first_left_out(c, "one", "a primary itself");
    EXPECT_FALSE(has_user(first, "one"));

    valkey_server other;
    other.wait();
    first.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
    wait_caught_up(first, primary);
    {
        const paused_node without_data{other};
        first.admin()({"REPLICAOF", "127.0.0.1", std::to_string(other.port())});
        expect_first_left_out(c, "two", "another primary");
    }
    wait_caught_up(first, other);
    expect_first_left_out(c, "two", "another primary");
    EXPECT_FALSE(has_user(first, "two"));
    first.admin()({"CONFIG", "RESETSTAT"});
    EXPECT_FALSE(c.try_execute(script_kill()));
    EXPECT_THAT(first.admin()({"INFO", "commandstats"}), Not(HasSubstr("cmdstat_script")));
}

TEST_P(copies, go_to_the_replica_of_a_replica_and_need_no_right_to_info) {
    first.admin()({"REPLICAOF", "127.0.0.1", std::to_string(second.port())});
    wait_caught_up(first, primary);
    const any_client c = new_client();
    c.execute(acl_setuser("chained", {"on"}));
    EXPECT_TRUE(has_user(first, "chained"));
    c.execute(acl_setuser("default", {"-info", "-role"}));
    EXPECT_TRUE(has_script(first, new_client().execute(script_load("return 2"))));
    EXPECT_THAT(seen->take("nodes_left_out"), ElementsAre());
}

TEST_P(copies, are_not_made_of_what_has_failed_names_its_node_or_is_a_setting) {
    const any_client c = new_client();
    c.execute_on(acl_setuser("by_target", {"on"}), on_primary());
    c.execute(acl_setuser("by_option", {"on"}).read(read_from::primary));
    EXPECT_THROW(c.in_session(acl_setuser("in_session", {"on"})), exception);
    c.execute(config_set({{"slowlog-max-len", "77"}}));
    primary.admin()({"ACL", "SETUSER", "default", "-acl"});
    const error why = c.try_execute(acl_setuser("refused", {"on"})).error();
    EXPECT_EQ(why, errc::access_denied);
    EXPECT_EQ(why.node(), primary.address());
    EXPECT_EQ(first.admin().call({"ACL", "USERS"}).items.size(), 1U);
    EXPECT_NE(first.admin().call({"CONFIG", "GET", "slowlog-max-len"}).items.at(1).text, "77");
}

TEST_P(copies, let_later_commands_of_a_pipeline_follow_at_the_primary) {
    const std::string text = "return 3";
    const any_client c = new_client();
    const std::string digest = c.execute(script_load(text));
    pipeline batch;
    batch.add(script_flush());
    batch.add(script_load(text));
    const auto ran = batch.add(evalsha<std::int64_t>(digest, {"k"}));
    EXPECT_EQ(new_client().execute_all(batch)[ran].value(), 3);
    EXPECT_TRUE(has_script(first, digest));
}

TEST(copies_with_sentinel, reach_a_replica_that_was_added_while_the_client_was_idle) {
    sentinel_set service{{.sentinels = 1, .replicas = 1, .down_after = 60s}};
    service.wait();
    config settings = config_for(service);
    settings.sentinel_events = false;
    client c{settings};
    c.execute(acl_setuser("former", {"on"}));
    const auto asked = std::chrono::steady_clock::now();
    valkey_server added{replica_of(service.primary())};
    added.wait();
    added.admin()({"ACL", "SETUSER", "former", "on"});
    wait_caught_up(added, service.primary());
    service.sentinel(0).admin()({"SENTINEL", "RESET", service.name()});  // It asks the primary at once.
    const auto is_listed = [&] {
        const std::string all = service.sentinel(0).admin().call({"SENTINEL", "REPLICAS", service.name()}).flat();
        return all.find(added.address()) != std::string::npos && all.find("disconnected") == std::string::npos;
    };
    poll_until("the sentinel to know the replica", is_listed, 60s);
    poll_until("the topology to be old", [&] { return std::chrono::steady_clock::now() > asked + 1s; });
    EXPECT_EQ(c.execute(acl_deluser("former")), 1);
    EXPECT_FALSE(has_user(added, "former"));
}

}  // namespace
}  // namespace valkeyxx::testing::scripts_and_users_test
