// A server without a cluster or sentinels is a replica, or becomes one: which of its replies reach the caller.
#include "scenarios/support/single_server.hpp"
#include "servers/scripts.hpp"

#include <valkeyxx/script.hpp>

namespace valkeyxx::scenarios::single_replica_test {
namespace {

bool names_the_option(const error& why) {
    return why.text().contains("read_from=prefer_replica");
}

SCENARIO_FOR(single_server, that_is_a_replica_sends_a_first_pipeline_apart_on, bool writes, false, true) {
    fail_over();
    client c{settings()};
    pipeline all;
    all.add(get("a").apart());
    if (writes) all.add(incr("b").apart());
    EXPECT_FALSE(c.execute(all).failed(0));
    EXPECT_EQ(successor.count_of("GET"), 1);
}

SCENARIO(single_server, that_is_a_replica_answers_no_read_after_a_write_of_the_first_pipeline) {
    fail_over();
    former.stall_replication();
    client c{settings()};
    pipeline all;
    all.add(get("a"));
    all.add(set("b", "1"));
    EXPECT_FALSE(c.execute(all).failed(1));
    EXPECT_EQ(c.execute(get("b")), "1");
}

// The write waits for the reply to the read, whose REDIRECT names the primary. So the replica never refuses the write.
SCENARIO(single_server, that_is_a_replica_answers_no_read_after_a_write_that_it_has_not_seen) {
    fail_over();
    async_client c{settings()};
    call(c, raw("PING")).value();
    const auto read = start(c, get("k"));
    EXPECT_EQ(ending_of(call(c, set("k", "1").confirmed_by(1))), "ok");
    EXPECT_EQ(ending_of(read.get()), "ok");
    former.forget_commands();
    EXPECT_EQ(call(c, get("k")).value(), "1");
    EXPECT_EQ(former.count_of("GET"), 0);
}

SCENARIO_FOR(single_server, answers_no_read_while_its_successor_cannot_be_reached, client_kind kind, synchronous,
             asynchronous) {
    hide_addresses();
    either_client c{kind, settings()};
    call(c, set("k", "1")).value();
    fail_over();
    for (const auto limit : {50ms, 3000ms, 50ms}) {
        const auto read = call(c, get("k").within(limit));
        ASSERT_EQ(ending_of(read), "timed_out, not run");
        EXPECT_TRUE(names_the_option(read.error())) << read.error().message();
    }
    const auto refused = call(c, set("k", "2").within(2s));
    EXPECT_NE(refused.error().message().find("its primary"), std::string::npos) << refused.error().message();
    lead_url_to(successor);
    EXPECT_EQ(call(c, get("k")).value(), "1");
    EXPECT_EQ(successor.count_of("GET"), 1);
}

SCENARIO_FOR(single_server, gets_one_waiting_read_at_a_time_while_it_has_no_successor, bool redirects, true, false) {
    constexpr int count = 200;
    hide_addresses();
    if (!redirects) forbid_redirects();
    fail_over();
    async_client c{settings("command_timeout=30s")};
    std::vector<pending<result<std::optional<std::string>>>> reads;
    reads.reserve(count);
    for (int i = 0; i < count; ++i) reads.push_back(start(c, get("k" + std::to_string(i))));
    pass(5s);
    former.forget_commands();
    pass(5s);
    EXPECT_LT(former.count_of("GET") + former.count_of("HELLO"), count);
    lead_url_to(successor);
    for (const auto& each : reads) ASSERT_EQ(ending_of(each.get()), "ok");
    EXPECT_EQ(successor.count_of("GET"), count);
}

SCENARIO_FOR(single_server, that_is_a_replica_without_redirects_gets_no_read, const std::string& options, "",
             "protocol=2", "cache=yes", "retry_on=nothing", "when_down=fail") {
    forbid_redirects();
    fail_over();
    client c{settings(options)};
    for (const auto& read : {get("k"), get("k").apart(), get("k").cached(1min)}) {
        const auto refused = c.try_execute(read);
        ASSERT_FALSE(refused.has_value());
        EXPECT_EQ(refused.error().executed(), executed::no);
        EXPECT_TRUE(names_the_option(refused.error())) << refused.error().message();
    }
    pipeline all;
    all.add(get("k"));
    EXPECT_TRUE(c.execute(all).failed(0));
    transaction together;
    together.add(get("k"));
    EXPECT_FALSE(c.try_execute(together).has_value());
    EXPECT_FALSE(c.new_session().try_execute(get("k")).has_value());
    EXPECT_EQ(ending_of(c.try_execute(raw("PING"))), "ok");
    EXPECT_EQ(former.count_of("GET") + successor.connections.accepted(), 0);
    EXPECT_EQ(ending_of(c.try_execute(get("k").read(read_from::prefer_replica))), "ok");

    former.take_over();
    pass(500ms);
    EXPECT_EQ(ending_of(c.try_execute(get("k"))), "ok");
}

SCENARIO_FOR(single_server, without_redirects_answers_no_read_five_seconds_after_its_demotion, bool is_busy, false,
             true) {
    forbid_redirects();
    client c{settings()};
    c.execute(get("k"));
    fail_over();
    for (const auto end = now() + 4400ms; is_busy && now() < end;) c.execute(get("k"));
    pass(is_busy ? 200ms : 5000ms);
    EXPECT_EQ(ending_of(c.try_execute(get("k"))), "timed_out, not run");
    lead_url_to(successor);
    EXPECT_EQ(ending_of(c.try_execute(get("k"))), "ok");
    EXPECT_EQ(successor.count_of("GET"), 1);
}

// A long reply takes another way through the connection.
SCENARIO_FOR(single_server, delivers_no_reply_of_a_script_five_seconds_after_its_demotion, int bytes, 1, 1'000'000) {
    const script reads{simulation::scripts::reading_text};
    client c{settings()};
    c.execute(set("k", std::string(static_cast<std::size_t>(bytes), 'a')));
    c.execute(reads.call({"k"}));
    pass(100ms);
    hide_addresses();
    fail_over();
    pass(1min);
    EXPECT_EQ(ending_of(c.try_execute(reads.call({"k"}))), "connection_lost, may have run");
    lead_url_to(successor);
    EXPECT_EQ(ending_of(c.try_execute(reads.call({"k"}))), "ok");
}

SCENARIO_FOR(single_server, delivers_no_reply_of_the_first_script_after_its_demotion, std::string_view way, "alone",
             "in a transaction", "after MULTI") {
    const auto reads = raw("EVAL", simulation::scripts::reading_text, 1, "k");
    transaction together;
    together.add(reads);
    client c{settings()};
    session own = c.new_session();
    own.execute(get("k"));
    c.execute(get("k"));
    fail_over();
    pass(10s);
    if (way == "after MULTI") {
        own.execute(raw("MULTI"));
        own.execute(reads);
        EXPECT_EQ(ending_of(own.try_execute(raw("EXEC"))), "connection_lost, may have run");
        EXPECT_EQ(ending_of(own.try_execute(reads)), "server_error, not run");
        return;
    }
    const auto run = [&] {
        return way == "alone" ? ending_of(c.try_execute(reads)) : ending_of(c.try_execute(together));
    };
    EXPECT_EQ(run(), "connection_lost, may have run");
    EXPECT_EQ(run(), "ok");
    EXPECT_EQ(successor.count_of("EVAL"), 1);
}

SCENARIO(single_server, that_was_promoted_commits_a_transaction_on_a_connection_from_before) {
    config at_replica = settings("max_redirects=0");
    lead_url_to(successor);
    client c{at_replica};
    c.new_session().execute(raw("PING"));
    fail_over();
    session own = c.new_session();
    own.execute(raw("MULTI"));
    own.execute(raw("INCR", "n"));
    EXPECT_EQ(ending_of(own.try_execute(raw("EXEC"))), "ok");
    EXPECT_EQ(successor.value_of("n"), "1");
}

SCENARIO(single_server, that_is_a_replica_redirects_the_transaction_of_a_user_who_may_not_read) {
    former.node().forbidden = successor.node().forbidden = {"EXISTS"};
    config at_replica = settings();
    lead_url_to(successor);
    client c{at_replica};
    transaction counts;
    counts.add(incr("n"));
    EXPECT_EQ(ending_of(c.try_execute(counts)), "ok");
    EXPECT_EQ(former.value_of("n"), "1");
}

SCENARIO(single_server, that_is_a_replica_is_left_after_multi_by_a_user_who_may_not_read) {
    former.node().forbidden = successor.node().forbidden = {"EXISTS"};
    config at_replica = settings();
    lead_url_to(successor);
    client c{at_replica};
    static_cast<void>(c.new_session().try_execute(raw("MULTI")));
    pass(1s);
    session own = c.new_session();
    ASSERT_EQ(ending_of(own.try_execute(raw("MULTI"))), "ok");
    own.execute(raw("INCR", "n"));
    own.execute(raw("EXEC"));
    EXPECT_EQ(former.value_of("n"), "1");
    EXPECT_EQ(successor.count_of("EXISTS"), 0);
}

SCENARIO(single_server, that_is_a_replica_is_left_after_refusals_with_and_without_a_key) {
    config at_replica = settings("retry_on=nothing");
    lead_url_to(successor);
    async_client c{at_replica};
    const auto without_key = start(c, raw("FCALL", "f", 0));
    const auto with_key = start(c, raw("EVAL", simulation::scripts::reading_text, 1, "k"));
    EXPECT_EQ(ending_of(with_key.get()), "ok");
    EXPECT_EQ(former.count_of("EVAL"), 1);
    EXPECT_FALSE(without_key.get().has_value()) << "there is no such function";
}

SCENARIO(single_server, without_redirects_answers_no_transaction_of_reads_without_one_slot) {
    forbid_redirects();
    fail_over();
    client c{settings()};
    for (const auto& read : {raw("MGET", "a", "b"), raw("DBSIZE"), raw("EVAL_RO", "", 0), raw("MODULE.COUNT")}) {
        transaction together;
        together.add(read);
        const auto refused = c.try_execute(together);
        ASSERT_FALSE(refused.has_value()) << read.encoded().name();
        EXPECT_TRUE(names_the_option(refused.error())) << refused.error().message();
    }
    EXPECT_EQ(former.count_of("EXEC"), 0);
}

SCENARIO(single_server, that_was_demoted_long_ago_passes_a_repeatable_script_on) {
    const script reads{simulation::scripts::reading_text};
    client c{settings()};
    c.execute(reads.call({"k"}));
    fail_over();
    pass(1min);
    successor.stall_replication();
    former.stall_replication();
    successor.run({"SET", "k", "new"});
    EXPECT_EQ(c.execute(reads.call({"k"}).as<std::string>().repeatable()), "new");
}

SCENARIO(single_server, without_redirects_answers_no_read_after_it_has_refused_a_write) {
    forbid_redirects();
    client c{settings("retry_on=nothing&cache=yes")};
    c.execute(get("c").cached(1min));
    fail_over();
    EXPECT_FALSE(c.try_execute(set("k", "1")).has_value());
    EXPECT_FALSE(c.try_execute(get("k")).has_value());
    EXPECT_FALSE(c.try_execute(get("c").cached(1min)).has_value());
}

SCENARIO(single_server, is_asked_for_its_role_every_five_seconds_while_it_is_used) {
    client c{settings()};
    for (int i = 0; i < 180; ++i, pass(100ms)) c.execute(get("k"));
    pass(1min);
    EXPECT_EQ(former.count_of("HELLO"), 1 + 3);
}

SCENARIO_FOR(single_server, that_is_a_replica_answers_with_prefer_replica, bool redirects, true, false) {
    if (!redirects) forbid_redirects();
    fail_over();
    client c{settings("read_from=prefer_replica")};
    for (int i = 0; i < 10; ++i, pass(1s)) c.execute(get("k"));
    c.new_session().execute(get("k"));
    EXPECT_EQ(former.count_of("GET"), 11);
    EXPECT_EQ(successor.connections.accepted(), 0);
    EXPECT_EQ(c.try_execute(get("k"), on_primary()).has_value(), redirects);
    EXPECT_EQ(former.count_of("GET"), 11);
    EXPECT_EQ(c.try_execute(set("k", "1")).has_value(), redirects);
    pass(1s);
    c.execute(get("k"));
    EXPECT_EQ(former.count_of("GET"), 12);
}

// The shared connection reaches the successor without a search.
SCENARIO(single_server, answers_no_read_of_a_pipeline_whose_write_has_reached_its_successor) {
    hide_addresses();
    async_client c{settings()};
    call(c, set("k", "1")).value();
    fail_over();
    former.stall_replication();
    pipeline all;
    all.add(set("k", "2"));
    const auto read = all.add(get("k"));
    const auto results = start(c, all);
    pass(20ms);
    lead_url_to(successor);
    former.connections.close_oldest();
    EXPECT_EQ(results.get()[read].value(), "2");
}

SCENARIO(single_server, keeps_reads_behind_a_write_that_waits_for_its_successor) {
    hide_addresses();
    async_client c{settings()};
    call(c, set("k", "1")).value();
    fail_over();
    const auto write = start(c, set("k", "2"));
    const auto plain = start(c, get("k"));
    const auto fresh = start(c, get("k").read(read_from::primary));
    pass(100ms);
    lead_url_to(successor);
    EXPECT_EQ(ending_of(write.get()), "ok");
    EXPECT_EQ(plain.get().value(), "2");
    EXPECT_EQ(fresh.get().value(), "2");
}

SCENARIO(single_server, that_is_a_replica_answers_no_read_after_a_write_that_began_before_the_connection) {
    fail_over();
    former.stall_replication();
    async_client c{settings("repeat=exactly_once&cache=yes")};
    const auto before = start(c, get("n").cached(1min));
    const auto counted = start(c, incr("n").confirmed_by(1));
    before.get().value();
    const auto after = start(c, get("n").cached(1min));
    former.resume_replication();
    EXPECT_EQ(after.get().value(), "1");
}

}  // namespace
}  // namespace valkeyxx::scenarios::single_replica_test
