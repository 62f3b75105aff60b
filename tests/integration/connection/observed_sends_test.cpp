// An observer learns which script or function a command calls, and to which address it is sent.
#include <gtest/gtest.h>

#include <chrono>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/tunnel_proxy.hpp"
#include "testing/system/network.hpp"

namespace valkeyxx::testing::observed_sends_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct call {
    std::string procedure;
    std::vector<endpoint> peers = {};
};

struct witness final : observer {
    [[nodiscard]] bool wants_commands() const override { return true; }
    [[nodiscard]] bool wants_starts() const override { return true; }
    void* command_started(const started_command& what) override {
        calls.push_back({.procedure = std::string{what.procedure}});
        return &calls.back();
    }
    void command_sent(const sent_command& what) override {
        static_cast<call*>(what.started)->peers.push_back(*what.peer);
    }

    std::list<call> calls;
};

struct observed_sends : ::testing::Test {
    observed_sends() {
        server().admin()({"FLUSHALL"});
        settings.watcher = seen;
    }

    std::shared_ptr<witness> seen = std::make_shared<witness>();
    config settings = config_to(server().port());
    std::vector<endpoint> once_to_the_server{{"127.0.0.1", server().port()}};
};

TEST_F(observed_sends, each_kind_of_command_is_sent_to_the_address_behind_the_name) {
    settings.seeds.front().host = "localhost";
    client c{settings};
    c.execute(set("k", "v"));
    EXPECT_FALSE(c.try_execute(incr("k")));
    c.execute(rpush("list", "x"));
    c.execute(blpop({"list"}, 1s));
    transaction both;
    both.add(get("k"));
    both.add(get("k"));
    static_cast<void>(c.execute(both));
    pipeline batch;
    batch.add(get("k"));
    batch.add(get("k"));
    static_cast<void>(c.execute(batch));
    EXPECT_EQ(seen->calls.size(), 7U);
    for (const call& one : seen->calls) EXPECT_EQ(one.peers, once_to_the_server);
}

TEST_F(observed_sends, a_command_that_takes_effect_once_is_sent_although_a_script_carries_it) {
    client{settings}.execute(incr("n").exactly_once());
    ASSERT_EQ(seen->calls.size(), 1U);
    EXPECT_EQ(seen->calls.back().procedure, "");
    ASSERT_FALSE(seen->calls.back().peers.empty());
    EXPECT_EQ(seen->calls.back().peers.back(), once_to_the_server.front());
}

TEST_F(observed_sends, the_peer_is_the_proxy) {
    const tunnel_proxy between{{}};
    settings.proxy = between.url();
    client{settings}.execute(get("k"));
    EXPECT_EQ(seen->calls.back().peers, (std::vector<endpoint>{{"127.0.0.1", between.port()}}));
}

TEST_F(observed_sends, a_command_without_a_connection_is_not_sent) {
    settings.seeds.front().port = next_port();
    EXPECT_FALSE(client{settings}.try_execute(get("k").within(20ms)));
    EXPECT_TRUE(seen->calls.back().peers.empty());
}

TEST_F(observed_sends, each_of_several_observers_is_told) {
    const auto other = std::make_shared<witness>();
    settings.watcher = std::make_shared<observers>(std::vector<std::shared_ptr<observer>>{seen, other});
    client{settings}.execute(get("k"));
    EXPECT_EQ(seen->calls.back().peers, once_to_the_server);
    EXPECT_EQ(other->calls.back().peers, once_to_the_server);
}

TEST_F(observed_sends, scripts_are_named_by_their_digests_and_functions_by_their_names) {
    const script one{"return 1"};
    client c{settings};
    const auto procedure_of = [&](const auto& what) {
        static_cast<void>(c.try_execute(what));  // the server need not know it
        return seen->calls.back().procedure;
    };
    EXPECT_EQ(procedure_of(one.call()), one.digest());
    EXPECT_EQ(procedure_of(raw("EVAL", one.text(), "0")), one.digest());
    EXPECT_EQ(procedure_of(raw("evalsha", one.digest(), "0")), one.digest());
    EXPECT_EQ(procedure_of(raw("FCALL", "add_item", "0")), "add_item");
    EXPECT_EQ(procedure_of(raw("FCALL_RO", "count2", "0")), "count2");
    for (const auto& other :
         {raw("GET", "k"), raw("FCALL"), raw("FCALL", "user:10", "0"), raw("EVALSHA", "secret", "0")}) {
        EXPECT_EQ(procedure_of(other), "");
    }
    transaction calls;
    calls.add(one.call());
    calls.add(one.call());
    EXPECT_EQ(procedure_of(calls), one.digest());
    calls.add(get("k"));
    EXPECT_EQ(procedure_of(calls), "");
}

}  // namespace
}  // namespace valkeyxx::testing::observed_sends_test
