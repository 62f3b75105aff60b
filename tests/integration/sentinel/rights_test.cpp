// Users who may do less than the client would like to ask for: it does without, and nothing that it knows gets wrong.
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "support/world.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/commands.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::rights_test {
namespace {

using namespace commands;
using namespace std::chrono_literals;

struct servers {
    sentinel_set set{{.sentinels = 3, .replicas = 1, .down_after = 10s}};
    void wait() { set.wait(); }
};

const auto registered = use_world<servers>();

sentinel_set& nodes() {
    return world<servers>().set;
}

/// The configuration of a user of the sentinels who may do this and no more.
config asking_as(const std::string& user, const admin::request& rights) {
    for (int i = 0; i < nodes().sentinels(); ++i) {
        admin::request words{"ACL", "SETUSER", user, "reset", "on", ">pw"};
        words.insert(words.end(), rights.begin(), rights.end());
        nodes().sentinel(i).admin()(words);
    }
    return with_usual_timers(config_for(nodes(), "?sentinel_username=" + user + "&sentinel_password=pw"));
}

class rights : public ::testing::TestWithParam<int> {};

INSTANTIATE_TEST_SUITE_P(resp, rights, ::testing::Values(2, 3));

TEST(sentinel_rights, to_more_than_the_address_are_not_needed_to_follow_a_failover) {
    std::vector<std::unique_ptr<client>> all;
    for (const auto& [user, allowed] : std::map<std::string, admin::request>{
             {"no_command", {"+@all", "-subscribe", "allchannels"}},
             {"no_channel", {"+@all", "resetchannels"}},
             {"address", {"+sentinel|get-master-addr-by-name"}},
         }) {
        for (const int protocol : {2, 3}) {
            config settings = asking_as(user, allowed);
            settings.protocol = protocol;
            all.push_back(std::make_unique<client>(settings));
            EXPECT_TRUE(all.back()->execute(set("k", "before"))) << user;
        }
    }
    const valkey_server& old = nodes().primary();
    nodes().failover();
    // Nobody tells these clients, and until then it takes writes.
    poll_until("the old primary to follow the new one", [&] { return old.role() == "replica"; });
    for (std::size_t i = 0; i < all.size(); ++i) {
        const std::string value = "after " + std::to_string(i);
        const auto outcome = all[i]->try_execute(set("k", value));
        EXPECT_TRUE(outcome) << outcome.error().message();
        EXPECT_EQ(nodes().primary().admin()({"GET", "k"}), value);
    }
}

TEST_P(rights, to_ask_for_the_role_are_not_needed_to_know_a_replica_without_data) {
    client admin{with_usual_timers(config_for(nodes()))};
    admin.execute(set("there", "1"));
    valkey_server& primary = nodes().primary();
    // A replica that waits for its data answers every GET with nothing.
    primary.admin()({"CONFIG", "SET", "repl-diskless-sync", "yes"});
    primary.admin()({"CONFIG", "SET", "repl-diskless-sync-delay", "600"});
    valkey_server empty{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
    const std::string port = std::to_string(empty.port());
    poll_until(
        "the sentinels to know it",
        [&] {
            return nodes().sentinel(0).admin().call({"SENTINEL", "REPLICAS", nodes().name()}).flat().find(port) !=
                   std::string::npos;
        },
        30s);
    const auto all = {&nodes().server(0), &nodes().server(1), &empty};
    for (valkey_server* const s : all) {
        s->admin()({"ACL", "SETUSER", "reader", "on", ">pw", "~*", "-@all", "+get"});
    }
    config settings = config_for(nodes(), "?read_from=round_robin");
    settings.refresh_every = std::chrono::seconds{1};
    settings.protocol = GetParam();
    settings.username = "reader";
    settings.password = "pw";
    client c{settings};
    poll_until("the sentinels to be asked for replicas some more times", [&] {
        EXPECT_EQ(c.execute(get("there")), "1");
        return c.statistics().refreshes >= 4;
    });
    EXPECT_GT(c.node_statistics().size(), 1U) << "other replicas are read from";
    primary.admin()({"CONFIG", "SET", "repl-diskless-sync-delay", "0"});
}

}  // namespace
}  // namespace valkeyxx::testing::rights_test
