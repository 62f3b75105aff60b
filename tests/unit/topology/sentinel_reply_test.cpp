// What sentinels write: answers in both protocols, and announcements of failovers.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "support/wire.hpp"
#include "topology/sentinel_discovery.hpp"
#include "topology/sentinel_event.hpp"
#include "unit/topology/sentinel_reports.hpp"

namespace valkeyxx::topology::sentinel_reply_test {
namespace {

using namespace std::chrono_literals;
using testing::array;
using testing::bulk;
using testing::integer;
using testing::nil;
using testing::reply_from;

std::string flat(std::initializer_list<std::pair<std::string, std::string>> fields, char kind) {
    std::string all = kind + std::to_string(kind == '%' ? fields.size() : fields.size() * 2) + "\r\n";
    for (const auto& [name, content] : fields) all += bulk(name) + bulk(content);
    return all;
}

sentinel_report read(sentinel_question q, const std::string& wire) {
    sentinel_report into;
    const auto done = read_answer(q, reply_from(wire), into);
    EXPECT_TRUE(done) << done.error().message();
    return into;
}

bool readable(sentinel_question q, const std::string& wire) {
    sentinel_report into;
    return read_answer(q, reply_from(wire), into).has_value();
}

TEST(sentinel_reply, tells_of_a_failover_only_after_the_election) {
    const auto leads = [](const std::string& flags, const std::string& stage) {
        const auto state =
            flat({{"ip", "127.0.0.1"}, {"port", "6379"}, {"flags", flags}, {"failover-state", stage}}, '*');
        return read(sentinel_question::state, state).leads_failover;
    };
    EXPECT_FALSE(leads("master", ""));
    EXPECT_FALSE(leads("master,failover_in_progress", "wait_start"));
    EXPECT_TRUE(leads("master,failover_in_progress", "wait_promotion"));
}

TEST(sentinel_reply, is_read_the_same_in_both_protocols) {
    for (const char kind : {'*', '%'}) {
        const auto state = read(sentinel_question::state, flat({{"name", "mymaster"},
                                                                {"ip", "127.0.0.1"},
                                                                {"port", "22003"},
                                                                {"runid", "cafe"},
                                                                {"flags", "s_down,master,o_down,failover_in_progress"},
                                                                {"link-pending-commands", "0"},
                                                                {"last-ok-ping-reply", "80"},
                                                                {"down-after-milliseconds", "1000"},
                                                                {"config-epoch", "7"},
                                                                {"num-slaves", "2"},
                                                                {"num-other-sentinels", "2"},
                                                                {"quorum", "2"}},
                                                               kind))
                               .state;
        EXPECT_EQ(state.name, "mymaster");
        EXPECT_EQ(state.address.text(), "127.0.0.1:22003");
        EXPECT_EQ(state.id, "cafe");
        EXPECT_TRUE(state.flags.primary && state.flags.s_down && state.flags.o_down && state.flags.failover);
        EXPECT_FALSE(state.flags.replica || state.flags.disconnected);
        EXPECT_EQ(state.epoch, 7U);
        EXPECT_EQ(state.replicas, 2);
        EXPECT_EQ(state.other_sentinels, 2);
        EXPECT_EQ(state.quorum, 2);
        EXPECT_EQ(state.down_after, 1000ms);
        EXPECT_EQ(state.last_answer, 80ms);

        const auto replicas = read(sentinel_question::replicas, array({flat({{"ip", "::1"},
                                                                             {"port", "22004"},
                                                                             {"flags", "slave,disconnected"},
                                                                             {"master-link-status", "ok"},
                                                                             {"master-host", "127.0.0.1"},
                                                                             {"master-port", "22003"},
                                                                             {"slave-priority", "0"},
                                                                             {"slave-repl-offset", "99"},
                                                                             {"replica-announced", "0"}},
                                                                            kind)}))
                                  .replicas;
        ASSERT_EQ(replicas.size(), 1U);
        EXPECT_EQ(replicas[0].address.text(), "[::1]:22004");
        EXPECT_TRUE(replicas[0].linked && replicas[0].flags.replica && replicas[0].flags.disconnected);
        EXPECT_EQ(replicas[0].primary.text(), "127.0.0.1:22003");
        EXPECT_EQ(replicas[0].priority, 0);
        EXPECT_EQ(replicas[0].offset, 99);
        EXPECT_FALSE(replicas[0].announced);

        const auto peers =
            read(sentinel_question::peers, array({flat({{"ip", "s2"}, {"port", "26379"}, {"runid", "beef"}}, kind)}))
                .peers;
        ASSERT_EQ(peers.size(), 1U);
        EXPECT_EQ(peers[0].address.text(), "s2:26379");
        EXPECT_EQ(peers[0].id, "beef");
    }
    EXPECT_EQ(read(sentinel_question::address, array({bulk("10.0.0.1"), bulk("6379")})).primary, a);
    EXPECT_EQ(read(sentinel_question::address, "*-1\r\n").primary, std::nullopt);
    EXPECT_EQ(read(sentinel_question::address, "_\r\n").primary, std::nullopt);
    EXPECT_EQ(read(sentinel_question::myid, bulk("feed")).id, "feed");
}

TEST(sentinel_reply, that_makes_no_sense_is_refused) {
    EXPECT_FALSE(readable(sentinel_question::address, array({bulk("10.0.0.1")})));
    EXPECT_FALSE(readable(sentinel_question::address, array({bulk("10.0.0.1"), bulk("65536")})));
    EXPECT_FALSE(readable(sentinel_question::address, array({bulk("10.0.0.1"), bulk("0")})));
    EXPECT_FALSE(readable(sentinel_question::address, array({bulk(""), bulk("6379")})));
    EXPECT_FALSE(readable(sentinel_question::address, array({bulk(std::string(256, 'x')), bulk("6379")})));
    EXPECT_FALSE(readable(sentinel_question::address, integer(1)));
    EXPECT_FALSE(readable(sentinel_question::state, array({bulk("ip")})));
    EXPECT_FALSE(readable(sentinel_question::state, flat({{"config-epoch", "many"}}, '*')));
    EXPECT_FALSE(readable(sentinel_question::state, nil()));
    EXPECT_FALSE(readable(sentinel_question::replicas, flat({{"ip", "x"}}, '*')));
    // What cannot be an address is left out, the rest is good.
    const auto report =
        read(sentinel_question::peers,
             array({flat({{"ip", "s2"}, {"port", "0"}}, '*'), flat({{"ip", "s3"}, {"port", "26379"}}, '*')}));
    ASSERT_EQ(report.peers.size(), 1U);
    EXPECT_EQ(report.peers[0].address.host, "s3");
}

TEST(sentinel_reply, questions_are_commands_of_sentinels) {
    EXPECT_EQ(request_for(sentinel_question::state, "x").bytes(), testing::request({"SENTINEL", "MASTER", "x"}));
    EXPECT_EQ(request_for(sentinel_question::replicas, "x").bytes(), testing::request({"SENTINEL", "REPLICAS", "x"}));
    EXPECT_EQ(request_for(sentinel_question::peers, "x").bytes(), testing::request({"SENTINEL", "SENTINELS", "x"}));
    EXPECT_EQ(request_for(sentinel_question::address, "x").bytes(),
              testing::request({"SENTINEL", "GET-MASTER-ADDR-BY-NAME", "x"}));
    EXPECT_EQ(request_for(sentinel_question::myid, "x").bytes(), testing::request({"SENTINEL", "MYID"}));
    EXPECT_TRUE(request_for(sentinel_question::myid, "x").facts().repeatable);
    EXPECT_FALSE(commands::sentinel_failover("x").encoded().facts().repeatable);
    EXPECT_TRUE(
        commands::sentinel_failover_coordinated("x").encoded().bytes().ends_with(bulk("x") + bulk("COORDINATED")));
}

sentinel_event event(const std::string& channel, const std::string& text) {
    const value push = reply_from(">3\r\n" + bulk("message") + bulk(channel) + bulk(text));
    return read_sentinel_event(push, "mymaster");
}

TEST(sentinel_event, names_the_new_primary_of_a_failover) {
    using kind = enum sentinel_event::kind;
    EXPECT_EQ(event("+switch-master", "mymaster 10.0.0.1 6379 10.0.0.2 6379"),
              (sentinel_event{.kind = kind::switched, .primary = b}));
    EXPECT_EQ(event("+promoted-slave", "slave 10.0.0.2:6379 10.0.0.2 6379 @ mymaster 10.0.0.1 6379"),
              (sentinel_event{.kind = kind::switched, .primary = b}));
    EXPECT_EQ(event("+config-update-from", "sentinel abc 10.0.0.9 26379 @ mymaster 10.0.0.1 6379").kind,
              kind::switched);
    EXPECT_EQ(event("+sdown", "master mymaster 10.0.0.1 6379").kind, kind::changed);
    EXPECT_EQ(event("-sdown", "slave 10.0.0.2:6379 10.0.0.2 6379 @ mymaster 10.0.0.1 6379").kind, kind::changed);
    EXPECT_EQ(event("+switch-master", "mymaster ::1 6379 ::1 6380").primary, (endpoint{"::1", 6380}));
}

TEST(sentinel_event, tells_of_an_election_and_its_abort) {
    using kind = enum sentinel_event::kind;
    EXPECT_EQ(event("+elected-leader", "master mymaster 10.0.0.2 6379"),
              (sentinel_event{.kind = kind::elected, .leaving = b}));
    EXPECT_EQ(event("-failover-abort-slave-timeout", "master mymaster 10.0.0.2 6379").kind, kind::aborted);
    EXPECT_EQ(event("+elected-leader", "master other 10.0.0.2 6379"), sentinel_event{});
}

TEST(sentinel_event, of_another_service_or_that_makes_no_sense_says_nothing) {
    EXPECT_EQ(event("+switch-master", "other 10.0.0.1 6379 10.0.0.2 6379"), sentinel_event{});
    EXPECT_EQ(event("+slave", "slave 10.0.0.2:6379 10.0.0.2 6379 @ other 10.0.0.1 6379"), sentinel_event{});
    EXPECT_EQ(event("+sdown", "master other 10.0.0.1 6379"), sentinel_event{});
    EXPECT_EQ(event("+sdown", "slave mymaster"), sentinel_event{});
    EXPECT_EQ(event("+sdown", "slave x @"), sentinel_event{});
    EXPECT_EQ(event("+switch-master", ""), sentinel_event{});
    EXPECT_EQ(event("+switch-master", "mymaster 10.0.0.1 6379 10.0.0.2").primary, std::nullopt);
    EXPECT_EQ(event("+switch-master", "mymaster 10.0.0.1 6379 10.0.0.2 x").primary, std::nullopt);
    EXPECT_EQ(event("+switch-master", "mymaster 10.0.0.1 6379 10.0.0.2 99999").primary, std::nullopt);
    EXPECT_EQ(read_sentinel_event(reply_from(">2\r\n" + bulk("message") + bulk("+sdown")), "mymaster"),
              sentinel_event{});
    EXPECT_EQ(read_sentinel_event(reply_from(">3\r\n" + bulk("subscribe") + bulk("+sdown") + integer(1)), "mymaster"),
              sentinel_event{});
}

}  // namespace
}  // namespace valkeyxx::topology::sentinel_reply_test
