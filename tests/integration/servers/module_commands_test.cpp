// Commands of a real module, which the client knows only from COMMAND INFO.
#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/server_report.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::module_commands_test {
namespace {

using namespace commands;

const arguments with_module{"--loadmodule", VALKEYXX_SAMPLE_MODULE};

command<std::int64_t> next_page() {
    return raw<std::int64_t>("SAMPLE.NEXT", "k");
}

command<std::int64_t> add_item() {
    return raw<std::int64_t>("SAMPLE.ADD", "k");
}

struct repairer final : observer {
    bool wants_commands() const override { return true; }
    bool wants_starts() const override { return true; }
    void command_repeated(const repeated_command& /*what*/) override { repair(); }

    std::function<void()> repair = [] {};
};

struct module_commands : ::testing::Test {
    module_commands() { node.wait(); }

    // The server refuses the write with the first setting. The second one applies from the first retry on.
    result<std::int64_t> add_while(const std::string& name, const std::string& bad, const std::string& good) {
        const auto watcher = std::make_shared<repairer>();
        watcher->repair = [&] { node.admin()({"CONFIG", "SET", name, good}); };
        settings.watcher = watcher;
        node.admin()({"CONFIG", "SET", name, bad});
        return client{settings}.try_execute(add_item());
    }

    valkey_server node{{.extra = with_module}};
    fault_proxy proxy{node.port()};
    config settings = config_to(proxy.port());
};

TEST_F(module_commands, read_is_not_repeated_after_a_lost_reply) {
    settings = with_usual_timers(settings);
    client db{settings};
    EXPECT_EQ(db.execute(next_page()), 1);
    proxy.cut_next_reply();
    const auto lost = db.try_execute(next_page());
    ASSERT_FALSE(lost);
    EXPECT_TRUE(lost.error().may_have_run());
    EXPECT_EQ(db.execute(next_page()), 3);
}

TEST_F(module_commands, read_is_repeated_if_its_caller_allows_that) {
    settings = with_usual_timers(settings);
    client db{settings};
    EXPECT_EQ(db.execute(next_page()), 1);
    proxy.cut_next_reply();
    EXPECT_EQ(db.execute(next_page().repeatable()), 3);
}

TEST_F(module_commands, read_behind_a_refused_write_runs_once) {
    client db{settings};
    EXPECT_EQ(db.execute(next_page()), 1);
    node.admin()({"CONFIG", "SET", "min-replicas-to-write", "1"});
    pipeline both;
    const auto write = both.add(set("k", "v"));
    const auto read = both.add(next_page());
    const auto done = db.execute(both);
    EXPECT_EQ(done[write].error().executed(), executed::no);
    EXPECT_EQ(done[read].value(), 2);
    EXPECT_EQ(db.execute(next_page()), 3);
}

TEST_F(module_commands, write_that_lacked_replicas_is_retried) {
    EXPECT_EQ(add_while("min-replicas-to-write", "1", "0").value(), 1);
}

TEST_F(module_commands, write_that_lacked_memory_is_retried_on_request) {
    EXPECT_EQ(add_while("maxmemory", "1", "0").error().server_code(), "OOM");
    settings.retries = settings.retries | retry_on::resources;
    EXPECT_EQ(add_while("maxmemory", "1", "0").value(), 1);
}

TEST_F(module_commands, are_looked_up_once_and_keep_their_place_in_a_pipeline) {
    client db{settings};
    pipeline all;
    all.add(incr("a"));
    all.add(add_item());
    all.add(incr("b"));
    all.add(add_item());
    const auto done = db.execute(all);
    EXPECT_EQ(done.get<std::int64_t>(1).value(), 1);
    EXPECT_EQ(done.get<std::int64_t>(3).value(), 2);
    EXPECT_EQ(calls_of(node, "command|info"), 1);
}

TEST_F(module_commands, fail_at_once_on_request_while_the_server_is_down) {
    settings = with_usual_timers(settings);
    proxy.set([](toxics& t) { t.refuse = true; });
    settings.when_down = down_policy::fail;
    client db{settings};
    for (int i = 0; i < 3; ++i) EXPECT_EQ(db.try_execute(add_item()).error().which(), errc::cannot_connect);
}

TEST(module_commands_at_a_service, reads_go_to_a_replica) {
    sentinel_set service{{.sentinels = 1, .replicas = 1, .extra = with_module}};
    service.wait();
    config settings = parse_url(service.url()).value();
    settings.reads = read_from::prefer_replica;
    client db{settings};
    poll_until("a read at the replica", [&] {
        db.execute(next_page());
        return calls_of(service.replica(), "sample.next") > 0;
    });
    EXPECT_EQ(db.execute(add_item()), 1);
    EXPECT_EQ(service.primary().admin()({"SAMPLE.ADD", "k"}), "2");
}

}  // namespace
}  // namespace valkeyxx::testing::module_commands_test
