// Which server a client of one server talks to if the one that its user has named is a replica, or changes.
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <set>
#include <string>

#include <boost/asio/use_future.hpp>

#include "support/features.hpp"
#include "support/server_report.hpp"
#include "support/world.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/commands.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::named_server_test {
namespace {

using namespace commands;
using namespace std::chrono_literals;

void replicate(valkey_server& replica, const valkey_server& primary) {
    replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
    poll_until("the replica is in sync", [&] { return info_of(replica, "master_link_status") == "up"; });
}

struct servers {
    valkey_server one;
    valkey_server two;
    void wait() {
        one.wait();
        two.wait();
    }
};

const auto registered = use_world<servers>();

struct named_server : ::testing::TestWithParam<int> {
    named_server() {
        for (valkey_server* s : {&one, &two}) s->admin()({"REPLICAOF", "NO", "ONE"});
        one.admin()({"FLUSHALL"});
        replicate(two, one);
        for (valkey_server* s : {&one, &two}) s->admin()({"CONFIG", "RESETSTAT"});
    }
    void TearDown() override {
        for (valkey_server* s : {&one, &two}) {
            s->admin()({"ACL", "SETUSER", "default", "+@all"});
            s->admin()({"CONFIG", "SET", "replica-read-only", "yes"});
            s->admin()({"CONFIG", "SET", "replica-serve-stale-data", "yes"});
        }
    }
    void take_away(const std::string& right) {
        for (valkey_server* s : {&one, &two}) s->admin()({"ACL", "SETUSER", "default", "-" + right});
    }

    static std::string url(std::uint16_t port) {
        return "valkey://127.0.0.1:" + std::to_string(port) + "?protocol=" + std::to_string(GetParam());
    }
    static std::string for_replica(std::uint16_t port) { return url(port) + "&read_from=prefer_replica"; }
    // As Redis does.
    void refuse_redirects() {
        if (server_has("CLIENT CAPA redirect")) take_away("client|capa");
    }
    template <class Reply>
    static void expect_refusal(const result<Reply>& read) {
        ASSERT_FALSE(read.has_value());
        EXPECT_EQ(read.error().executed(), executed::no) << read.error().message();
        EXPECT_TRUE(read.error().text().contains("read_from=prefer_replica")) << read.error().message();
    }
    static bool has_run(const valkey_server& at, const std::string& command) { return calls_of(at, command) > 0; }

    /// Needs several pages of a scan with a count of 10. Both servers have them.
    std::set<std::string> fill() {
        std::set<std::string> keys;
        pipeline batch;
        for (int i = 0; i < 200; ++i) {
            const std::string name = "key:" + std::to_string(i);
            keys.insert(name);
            batch.add(set(name, "1"));
        }
        client{url(one.port())}.execute(batch).throw_first_error();
        poll_until("the replica has all keys", [&] { return two.admin()({"DBSIZE"}) == "200"; });
        return keys;
    }
    void exchange_roles() {
        two.admin()({"REPLICAOF", "NO", "ONE"});
        replicate(one, two);
    }
    /// The first server has redirected it to the second one.
    client client_of_successor() {
        client c{url(one.port())};
        c.execute(set("k", "1"));
        exchange_roles();
        c.execute(set("k", "2"));
        EXPECT_EQ(two.admin()({"GET", "k"}), "2");
        return c;
    }
    static void count_up(client& c, const std::string& key) {
        const auto done = optimistic(c, {key}, [&key](session& s, transaction& t) {
            t.add(set(key, std::to_string(s.execute(get(key).as<std::int64_t>()) + 1)));
        });
        EXPECT_EQ(done.size(), 1U);
    }

    valkey_server& one = world<servers>().one;  // the primary at first
    valkey_server& two = world<servers>().two;
};

TEST_P(named_server, replica_answers_reads_itself_with_prefer_replica) {
    const auto wanted = fill();
    one.admin()({"CONFIG", "RESETSTAT"});
    client c{for_replica(two.port())};
    for (int i = 0; i < 5; ++i) c.execute(get("k"));
    EXPECT_EQ(c.execute(dbsize()), 200);
    EXPECT_EQ(c.execute(eval<std::string>("return redis.call('GET', KEYS[1])", {"key:1"})), "1");
    EXPECT_EQ(c.new_session().execute(get("key:1")), "1");
    auto run = scan(c, {.count = 10});
    std::set<std::string> found;
    while (const auto page = run.next_page()) found.insert(page->begin(), page->end());
    EXPECT_EQ(found, wanted);
    EXPECT_NE(c.execute(info("replication")).find("role:slave"), std::string::npos);
    EXPECT_FALSE(has_run(one, "get"));
    EXPECT_FALSE(has_run(one, "scan"));
}

TEST_P(named_server, replica_leaves_each_kind_of_read_to_its_primary) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    const auto wanted = fill();
    const auto fresh = [this] { return client{url(two.port())}; };
    EXPECT_EQ(fresh().execute(get("key:1")), "1");
    EXPECT_EQ(fresh().execute(dbsize()), 200);
    EXPECT_EQ(fresh().execute(eval<std::string>("return redis.call('GET', KEYS[1])", {"key:1"})), "1");
    EXPECT_EQ(fresh().execute(script{"return redis.call('GET', KEYS[1])"}.call({"key:1"}, {})).text(), "1");
    transaction together;
    together.add(get("key:1"));
    EXPECT_EQ(fresh().execute(together).size(), 1U);
    client c = fresh();
    auto run = scan(c, {.count = 10});
    std::set<std::string> found;
    while (const auto page = run.next_page()) found.insert(page->begin(), page->end());
    EXPECT_EQ(found, wanted);
    for (const char* name : {"get", "scan", "eval"}) EXPECT_FALSE(has_run(two, name)) << name;
}

TEST_P(named_server, replica_without_redirects_answers_no_read_until_it_is_promoted) {
    fill();
    refuse_redirects();
    two.admin()({"CONFIG", "SET", "replica-read-only", "no"});
    client c{url(two.port()) + "&retry_on=nothing"};
    expect_refusal(c.try_execute(get("key:1")));
    expect_refusal(c.try_execute(dbsize()));
    expect_refusal(c.try_execute(raw("XREAD", "BLOCK", 0, "STREAMS", "events", "0")));
    expect_refusal(c.try_execute(eval<std::string>("return redis.call('GET', KEYS[1])", {"key:1"})));
    expect_refusal(c.new_session().try_execute(raw("MULTI")));
    transaction together;
    together.add(get("key:1"));
    expect_refusal(c.try_execute(together));
    EXPECT_FALSE(has_run(one, "get") || has_run(two, "get"));

    EXPECT_TRUE(c.execute(info("replication")).contains("role:slave"));
    c.execute(raw("REPLICAOF", "NO", "ONE"));
    EXPECT_EQ(c.execute(get("key:1")), "1");
}

TEST_P(named_server, replica_that_serves_no_stale_data_is_left_by_a_reader_when_the_url_changes) {
    refuse_redirects();
    fault_proxy name{one.port()};
    client c{url(name.port())};
    c.execute(get("k"));
    two.admin()({"REPLICAOF", "NO", "ONE"});
    two.admin()({"SET", "k", "new"});
    const valkey_server locked{{.password = "unknown to the replica"}};  // so that their link stays down
    one.admin()({"CONFIG", "SET", "replica-serve-stale-data", "no"});
    one.admin()({"REPLICAOF", "127.0.0.1", std::to_string(locked.port())});
    name.lead_to(two.port());
    EXPECT_EQ(c.execute(get("k")), "new");
}

TEST_P(named_server, command_for_the_named_replica_never_changes_its_primary) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    client c{url(two.port())};
    const auto reset = raw("CONFIG", "RESETSTAT");
    c.execute(reset);
    c.execute(get("k"));
    const auto refused = c.try_execute(reset);
    ASSERT_FALSE(refused.has_value());
    EXPECT_EQ(refused.error(), errc::invalid_argument);
    c.execute(reset, on(endpoint{"127.0.0.1", two.port()}));
    EXPECT_TRUE(has_run(one, "get"));
    c.execute(reset, on_primary());
    EXPECT_FALSE(has_run(one, "get"));
}

TEST_P(named_server, writable_replica_runs_all_commands_of_a_client_that_stays) {
    two.admin()({"CONFIG", "SET", "replica-read-only", "no"});
    client c{for_replica(two.port()) + "&max_redirects=0"};
    c.execute(set("own", "v"));
    EXPECT_EQ(c.execute(get("own")), "v");
    EXPECT_EQ(one.admin()({"EXISTS", "own"}), "0");
}

TEST_P(named_server, client_reads_its_own_writes) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    client c{url(two.port())};
    c.execute(get("k"));
    for (int i = 0; i < 100; ++i) {
        c.execute(set("k", std::to_string(i)));
        ASSERT_EQ(c.execute(get("k")), std::to_string(i));
    }
    EXPECT_TRUE(has_run(one, "get")) << "the primary has what was written last";
}

TEST_P(named_server, replica_where_the_user_may_not_read_leaves_reads_to_its_primary) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    take_away("readonly");
    one.admin()({"SET", "k", "v"});
    const config plain = parse_url(for_replica(two.port())).value();
    config with_source = plain;
    with_source.credentials = std::make_shared<credential_source>(
        [](const endpoint& /*node*/, const auto& answer) { answer(credentials{}); });
    for (const config& settings : {plain, with_source}) {
        client c{settings};
        for (int i = 0; i < 3; ++i) {
            const auto read = c.try_execute(get("k"));
            EXPECT_TRUE(read && *read == "v") << (read ? "another value" : read.error().message());
        }
    }
    EXPECT_TRUE(has_run(one, "get"));
}

TEST_P(named_server, scan_goes_to_the_primary_if_the_user_may_not_read_from_the_replica) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    const auto wanted = fill();
    take_away("readonly");
    client c{for_replica(two.port())};
    auto run = scan(c, {.count = 10});
    std::set<std::string> found;
    while (const auto page = run.next_page()) found.insert(page->begin(), page->end());
    EXPECT_EQ(found, wanted);
    EXPECT_TRUE(has_run(one, "scan"));
}

TEST_P(named_server, replica_that_takes_over_goes_on_answering) {
    client c{for_replica(two.port())};
    c.execute(get("k"));
    two.admin()({"REPLICAOF", "NO", "ONE"});
    replicate(one, two);
    c.execute(set("k", "v"));
    EXPECT_EQ(c.execute(get("k"), on_primary()), "v");
    EXPECT_EQ(two.admin()({"GET", "k"}), "v");
}

TEST_P(named_server, primary_that_becomes_a_replica_sends_its_clients_on) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    client c{url(one.port())};
    c.execute(get("k"));
    two.admin()({"REPLICAOF", "NO", "ONE"});
    replicate(one, two);
    two.admin()({"CONFIG", "RESETSTAT"});
    c.execute(get("k"));
    EXPECT_TRUE(has_run(two, "get")) << "its user has named a primary";
}

TEST_P(named_server, first_server_is_used_again_if_its_successor_is_gone) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    client c = client_of_successor();
    two.kill9();
    one.admin()({"REPLICAOF", "NO", "ONE"});
    c.execute(set("k", "3").repeatable());
    EXPECT_EQ(one.admin()({"GET", "k"}), "3");
    two.restart();
}

TEST_P(named_server, successor_may_restart_while_the_first_server_is_its_replica) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    client c = client_of_successor();
    two.kill9();
    two.start();
    c.execute(set("k", "3").repeatable());
    EXPECT_EQ(two.admin()({"GET", "k"}), "3");
}

TEST_P(named_server, successor_that_returns_is_found_while_the_first_server_is_gone) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    client c = client_of_successor();
    one.kill9();
    two.kill9();
    EXPECT_FALSE(c.try_execute(set("k", "3").within(300ms)).has_value());
    two.restart();
    c.execute(set("k", "4"));
    EXPECT_EQ(two.admin()({"GET", "k"}), "4");
    one.restart();
}

TEST_P(named_server, replica_is_read_again_after_its_connection_was_lost) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    client c{url(one.port())};
    c.execute(get("k"));
    exchange_roles();
    c.execute(set("k", "v"));
    poll_until("the replica has it", [&] { return one.admin()({"GET", "k"}) == "v"; });
    EXPECT_EQ(c.execute(get("k"), on_replica()), "v");
    one.admin()({"CLIENT", "KILL", "TYPE", "normal"});
    EXPECT_EQ(c.execute(get("k"), on_replica()), "v");  // notices the loss
    one.admin()({"CONFIG", "RESETSTAT"});
    poll_until("the replica answers reads", [&] {
        EXPECT_EQ(c.execute(get("k"), on_replica()), "v");
        return has_run(one, "get");
    });
}

TEST_P(named_server, scan_continues_at_the_new_primary) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    const auto wanted = fill();
    client c{url(one.port())};
    auto run = scan(c, {.count = 10});
    std::set<std::string> found;
    for (int pages = 0; const auto page = run.next_page(); ++pages) {
        found.insert(page->begin(), page->end());
        if (pages == 0) exchange_roles();
    }
    EXPECT_EQ(found, wanted);
    EXPECT_TRUE(has_run(two, "scan"));
}

TEST_P(named_server, scan_of_a_replica_is_complete_although_a_write_leads_to_its_primary) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    const auto wanted = fill();
    client c{for_replica(two.port())};
    auto run = scan(c, {.count = 10});
    std::set<std::string> found;
    while (const auto page = run.next_page()) {
        found.insert(page->begin(), page->end());
        c.execute(set("key:0", "2"));
    }
    EXPECT_EQ(found, wanted);
    EXPECT_TRUE(has_run(two, "scan"));
}

TEST_P(named_server, optimistic_transaction_follows_the_primary) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    fill();
    client c{url(one.port())};
    c.execute(get("key:1"));
    exchange_roles();
    count_up(c, "key:1");
    EXPECT_EQ(two.admin()({"GET", "key:1"}), "2");
}

TEST_P(named_server, client_of_a_replica_can_begin_with_a_session) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    fill();
    client first{url(two.port())};
    count_up(first, "key:1");
    EXPECT_EQ(one.admin()({"GET", "key:1"}), "2");
    client second{url(two.port())};
    EXPECT_EQ(second.new_session().execute(get("key:1")), "2");
}

TEST_P(named_server, name_that_leads_to_another_primary_is_followed_without_the_servers_help) {
    refuse_redirects();
    fault_proxy name{one.port()};
    client c{url(name.port())};
    client of_scripts{url(name.port())};
    const script write{"return redis.call('SET', KEYS[1], ARGV[1])"};
    c.execute(set("n", "1"));
    count_up(c, "n");  // leaves a connection for the next session
    of_scripts.execute(write.call({"s"}, {"before"}));
    poll_until("the replica has both", [&] {
        return two.admin()({"GET", "n"}) == "2" && two.admin()({"GET", "s"}) == "before";
    });
    exchange_roles();
    name.lead_to(two.port());
    count_up(c, "n");
    EXPECT_EQ(two.admin()({"GET", "n"}), "3");
    c.execute(set("k", "after"));
    EXPECT_EQ(two.admin()({"GET", "k"}), "after");
    EXPECT_FALSE(of_scripts.try_execute(write.call({"s"}, {"after"}))) << "it may have run in part";
    of_scripts.execute(write.call({"s"}, {"after"}));
    EXPECT_EQ(two.admin()({"GET", "s"}), "after");
}

INSTANTIATE_TEST_SUITE_P(, named_server, ::testing::Values(2, 3),
                         [](const auto& tested) { return "resp" + std::to_string(tested.param); });

}  // namespace
}  // namespace valkeyxx::testing::named_server_test
