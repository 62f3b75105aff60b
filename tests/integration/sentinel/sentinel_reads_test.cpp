// Replicas that have no link to their primary: those with data are read from when the primary is gone, others never.
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>

#include "integration/fixtures/fakes/fake_service.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "support/server_report.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/client.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_reads_test {
namespace {

using namespace std::chrono_literals;

TEST(sentinel_reads, come_from_a_replica_without_link_if_it_has_data_and_the_primary_is_gone) {
    sentinel_set set{{.sentinels = 1, .replicas = 0, .name = "reads"}};
    set.wait();
    valkey_server& primary = set.primary();
    primary.admin()({"SET", "there", "1"});
    // A replica that waits for its first copy answers every GET with nothing.
    primary.admin()({"CONFIG", "SET", "repl-diskless-sync", "yes"});
    primary.admin()({"CONFIG", "SET", "repl-diskless-sync-delay", "600"});
    valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
    client c{with_usual_timers(config_for(set, "?read_from=prefer_replica"))};
    poll_until(
        "the client to know the replica",
        [&] {
            EXPECT_EQ(c.execute(commands::get("there")), "1");
            return calls_of(replica, "role") > 0;
        },
        30s);
    for (int i = 0; i < 50; ++i) {
        primary.admin()({"CLIENT", "KILL", "TYPE", "normal"});
        ASSERT_EQ(c.execute(commands::get("there")), "1") << i;
    }
    primary.admin()({"CONFIG", "SET", "repl-diskless-sync-delay", "0"});
    wait_for_read_from_replica(c, set, "there", "1");
    set.sentinel(0).kill9();  // so that the replica stays one
    primary.kill9();
    const int looks = calls_of(replica, "dbsize");
    poll_until("the client to notice that the replica has lost its primary", [&] {
        EXPECT_EQ(c.execute(commands::get("there")), "1");
        return calls_of(replica, "dbsize") > looks;
    });
    for (int i = 0; i < 50; ++i) EXPECT_EQ(c.execute(commands::get("there")), "1");
}

TEST(sentinel_reads, come_from_a_replica_that_was_not_well_before_the_first_one) {
    fake_server primary{primary_called("primary")};
    fake_server replica{fake_server::handler{[](const fake_server::request& r) -> answer {
        if (is_command(r, "ROLE")) {
            return resp::array({resp::bulk("slave"), resp::bulk("127.0.0.1"), resp::integer(1), resp::bulk("connected"),
                                resp::integer(1)});
        }
        if (is_command(r, "GET")) return resp::bulk("replica");
        return answer_greeting(r).value_or(resp::status("OK"));
    }}};
    // It goes on saying that the replica has no link to the primary, so the client learns nothing new from it.
    const auto outdated = [&replica](int /*connection*/, const fake_server::request& r) -> std::optional<answer> {
        if (!is_command(r, "SENTINEL") || r[1] != "REPLICAS") return std::nullopt;
        return resp::array({resp::array({resp::bulk("ip"), resp::bulk("127.0.0.1"), resp::bulk("port"),
                                         resp::bulk(std::to_string(replica.port())), resp::bulk("flags"),
                                         resp::bulk("slave"), resp::bulk("master-link-status"), resp::bulk("err")})});
    };
    fake_sentinel watcher{'1', primary.port(), outdated};
    client c{url_of("127.0.0.1", watcher)};
    EXPECT_EQ(c.execute(commands::get("k")), "primary");
    poll_until("the replica to be read from", [&] { return c.execute(commands::get("k"), on_replica()) == "replica"; });
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_reads_test
