// valkeyxx doctor with Sentinel services that are ill.
#include <string>

#include "integration/fixtures/processes/cli_doctor_program.hpp"
#include "testing/servers/sentinel_set.hpp"

namespace valkeyxx::testing::cli_doctor_sentinel_test {

namespace {

using namespace doctoring;

// Its sentinels neither fail over nor correct roles.
struct service : sentinel_set {
    service() : sentinel_set{{.down_after = std::chrono::minutes{3}, .extra = calm()}} { wait(); }
};

TEST(cli_doctor_sentinel, finds_nothing_until_the_quorum_is_lost) {
    service set;
    await_findings(set.url(), "");
    expect_failure(cli({"doctor", "--deadline", "60s", "--url", url_at(set.sentinel(0))}),
                   set.sentinel(0).address() + " is a sentinel", "/mymaster");
    set.sentinel(0).kill9();
    set.sentinel(1).kill9();
    EXPECT_TRUE(mentions(await_findings(set.url(), "node_down sentinel_quorum").facts["sentinel_quorum"],
                         "1 of 3 sentinels can vote, and a failover needs 2"));
    for (const int index : {1, 2}) configure(set.server(index), "replica-priority", "0");
    set.server(0).kill9();
    await_findings(set.url(), "node_down! failover_disabled! sentinel_quorum! primary_unavailable!");
}

TEST(cli_doctor_sentinel, tells_a_replica_with_a_wrong_address_from_a_dead_one) {
    service set;
    const reserved_port unused;
    valkey_server hidden{{.extra = calm({"--replica-announce-port", std::to_string(unused.number()), "--replicaof",
                                         "127.0.0.1", std::to_string(set.server(0).port())})}};
    hidden.wait();
    EXPECT_TRUE(mentions(await_findings(set.url(), "wrong_address").facts["wrong_address"],
                         "127.0.0.1:" + std::to_string(unused.number()) + ": is announced"));
    hidden.kill9();
    await_findings(set.url(), "node_down");
}

TEST(cli_doctor_sentinel, finds_a_sentinel_without_the_service_or_with_another_primary) {
    valkey_server other{{.extra = calm()}};
    service set;
    other.wait();
    auto odd = set.sentinel(2).admin();
    odd({"SENTINEL", "REMOVE", set.name()});
    EXPECT_TRUE(mentions(await_findings(set.url(), "sentinel_blind").facts["sentinel_blind"],
                         set.sentinel(2).address() + ": monitors no service"));
    odd({"SENTINEL", "MONITOR", set.name(), "127.0.0.1", std::to_string(other.port()), "2"});
    auto got = await_findings(set.url(), "wrong_primary! sentinels_disagree! settings_differ");
    EXPECT_TRUE(mentions(got.facts["sentinels_disagree"], set.sentinel(2).address() + ": names " + other.address()));
    EXPECT_TRUE(mentions(got.facts["wrong_primary"], other.address() + ": should follow " + set.server(0).address()));
}

TEST(cli_doctor_sentinel, a_renamed_command_is_a_finding_only_while_the_primary_is_down) {
    sentinel_set set{{.down_after = std::chrono::minutes{3}, .extra = calm({"--rename-command", "CONFIG", "HIDDEN"})}};
    set.wait();
    EXPECT_TRUE(mentions(await_findings(set.url(), "").run.out, "sentinels need CONFIG"));
    set.server(0).kill9();
    await_findings(set.url(), "node_down! promotion_refused! primary_unavailable!");
}

TEST(cli_doctor_sentinel, names_sentinels_that_share_an_id) {
    valkey_server primary{{.extra = calm()}};
    const auto lines = "sentinel myid " + std::string(40, 'a') + "\nsentinel monitor m 127.0.0.1 " +
                       std::to_string(primary.port()) + " 2\n";
    valkey_server first{{.sentinel_config = lines}};
    valkey_server second{{.sentinel_config = lines}};
    for (valkey_server* node : {&primary, &first, &second}) node->wait();
    auto got = consult("valkey+sentinel://" + first.address() + "," + second.address() + "/m", {"--deadline", "60s"});
    EXPECT_TRUE(mentions(got.facts["sentinel_id_shared"], second.address()));
}

}  // namespace

}  // namespace valkeyxx::testing::cli_doctor_sentinel_test
