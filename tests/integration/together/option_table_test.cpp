// Each option of a call in each way of calling, alone and beside each other one, judged by what the servers have seen.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "integration/testing/deployments.hpp"
#include "routing/option_rules.hpp"
#include "support/features.hpp"

#include <valkeyxx/command_stream.hpp>

namespace valkeyxx::testing::option_table_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using routing::call_option;
using routing::call_way;
using routing::option_effect;
using ::testing::HasSubstr;

constexpr int option_count = static_cast<int>(call_option::cached) + 1;
constexpr int way_count = static_cast<int>(call_way::nodes) + 1;

// With one shard, a command with a key also works on all primaries. SLOWLOG has each command with its connection.
local_cluster& servers() {
    static local_cluster one{{.shards = 1,
                              .replicas = 1,
                              .arguments = {"--slowlog-log-slower-than", "0", "--slowlog-max-len", "10000"},
                              .automatic_failover = false}};
    return one;
}

bool is_for_writes(call_option option) {
    return option == call_option::repeatable || option == call_option::exactly_once ||
           option == call_option::named_once || option == call_option::confirmed_by;
}

bool is_for_reads(call_option option) {
    return option == call_option::read || option == call_option::at_most_stale || option == call_option::cached;
}

// Checks the effect of `subject`. The other option has a value that does not hide it.
class trial {
  public:
    trial(cluster& admin, call_way way, call_option subject, call_option other)
        : admin_{admin}, way_{way}, subject_{subject}, other_{other} {
        client_.execute(set(usual_key_, "1"));
        admin_.execute(slowlog_reset());
    }

    void check() {
        if (const auto names = refused_options(); !names.empty()) return check_refusal(names);
        switch (subject_) {
            case call_option::within:
                return check_deadline();
            case call_option::read:
                return check_reader();
            case call_option::at_most_stale:
                return check_bound();
            case call_option::repeatable:
                return check_runs_after_lost_reply(2);
            case call_option::exactly_once:
                return check_runs_after_lost_reply(1);
            case call_option::named_once:
                return check_name();
            case call_option::retry:
                return check_no_retry();
            case call_option::confirmed_by:
                return check_wait();
            case call_option::apart:
                return check_connection();
            case call_option::cached:
                return check_hit();
        }
    }

  private:
    [[nodiscard]] bool writes() const {
        return is_for_writes(subject_) || (!is_for_reads(subject_) && is_for_writes(other_));
    }
    [[nodiscard]] option_effect effect(call_option option) const { return routing::effect_of(option, way_); }

    [[nodiscard]] command<value> with(call_option option, const command<value>& c) const {
        const bool is_subject = option == subject_;
        switch (option) {
            case call_option::within:
                return c.within(is_subject ? 20ms : 1h);
            case call_option::read:
                return c.read(read_from::prefer_replica);
            case call_option::at_most_stale:
                return c.at_most_stale(is_subject ? 0ms : 1h);
            case call_option::repeatable:
                return c.repeatable();
            case call_option::exactly_once:
                return c.exactly_once();
            case call_option::named_once:
                return c.exactly_once(name_, 1h);
            case call_option::retry:
                return c.retry(is_subject ? retry_on::nothing : retry_on::everything);
            case call_option::confirmed_by:
                return c.confirmed_by(1);
            case call_option::apart:
                return c.apart();
            case call_option::cached:
                break;
        }
        return c.cached(1h);
    }

    // An option that applies to all commands is given to another one.
    template <class Batch>
    value run_in(const command<value>& c) {
        Batch batch;
        const bool is_for_all = effect(subject_) == option_effect::for_all;
        const auto own = batch.add(is_for_all ? c : with(subject_, c));
        if (is_for_all) batch.add(with(subject_, raw("EXISTS", "{t}neighbour")));
        return client_.execute(batch)[own].value();
    }

    result<value> run() try {
        command<value> c = raw(writes() ? "INCR" : "GET", key_);
        if (other_ != subject_) c = with(other_, c);
        if (way_ == call_way::pipeline) return run_in<pipeline>(c);
        if (way_ == call_way::transaction) return run_in<transaction>(c);
        c = with(subject_, c);
        if (way_ == call_way::alone) return client_.try_execute(c);
        if (way_ == call_way::session) return client_.new_session().try_execute(c);
        if (way_ == call_way::nodes) return client_.try_execute(c, on_all_primaries());
        std::optional next{c};
        result<value> last = error{errc::unexpected_reply, "the stream had no result"};
        execute_stream(
            client_, [&] { return std::exchange(next, std::nullopt); },
            [&](std::size_t /*index*/, const result<value>& each) { last = each; });
        return last;
    } catch (const exception& e) {
        return e.error();
    }

    // The connection of each command of this client that has the word.
    std::vector<std::string> seen(const endpoint& node, const std::string& word) {
        std::vector<std::string> connections;
        for (const slowlog_entry& e : admin_.execute(slowlog_get(10'000), on(node))) {
            const bool is_of_cache = e.command[0] == "PTTL" || e.command[0] == "EXISTS";
            if (e.client_name == name_ && !is_of_cache && std::ranges::count(e.command, word) != 0)
                connections.push_back(e.addr);
        }
        return connections;
    }
    int runs() { return admin_.execute(get(key_).as<int>()); }

    [[nodiscard]] std::vector<std::string> refused_options() const {
        std::vector<std::string> names;
        for (const call_option option : {subject_, other_}) {
            const bool needs_no_record = option == call_option::exactly_once && !writes();
            const bool reads_nothing = option == call_option::read && writes() && way_ == call_way::nodes;
            const bool is_cached_write = option == call_option::cached && writes();
            if ((effect(option) == option_effect::refused && !needs_no_record && !reads_nothing) || is_cached_write)
                names.emplace_back(routing::name_of(option));
        }
        const auto has = [this](call_option option) { return subject_ == option || other_ == option; };
        if (has(call_option::repeatable) && (has(call_option::exactly_once) || has(call_option::named_once)))
            names.emplace_back("repeatable()");
        return names;
    }

    void check_refusal(const std::vector<std::string>& names) {
        const auto done = run();
        ASSERT_FALSE(done);
        const error& why = done.error();
        EXPECT_EQ(why, errc::invalid_argument);
        EXPECT_EQ(why.executed(), executed::no);
        const auto is_named = [&why](const std::string& name) { return why.text().find(name) != std::string::npos; };
        EXPECT_TRUE(std::ranges::any_of(names, is_named)) << why.message();
        EXPECT_EQ(seen(primary_, key_).size() + seen(replica_, key_).size(), 0U);
    }

    void check_deadline() {
        for (const endpoint& node : {primary_, replica_}) servers().delay(node, 1h);
        const auto done = run();
        for (const endpoint& node : {primary_, replica_}) servers().delay(node, 0ms);
        ASSERT_FALSE(done);
        EXPECT_EQ(done.error(), errc::timed_out) << done.error().message();
    }

    void wait_for_replica() {
        poll_until("a read at the replica", [this] {
            client_.execute(get(usual_key_).read(read_from::prefer_replica));
            return !seen(replica_, usual_key_).empty();
        });
    }

    void check_bound() {
        wait_for_replica();
        run().value();
        EXPECT_FALSE(seen(primary_, key_).empty());
        EXPECT_TRUE(seen(replica_, key_).empty());
    }

    void check_reader() {
        const bool needs_primary =
            other_ == call_option::named_once ||
            other_ == (way_ == call_way::session ? call_option::at_most_stale : call_option::cached);
        if (needs_primary) return check_bound();
        poll_until("the call at the replica", [this] {
            run().value();
            return !seen(replica_, key_).empty();
        });
    }

    result<value> run_and_lose_reply() {
        const auto before = servers().lost_replies();
        servers().lose_next_reply(raw(writes() ? "INCR" : "GET", key_));
        auto done = run();
        EXPECT_EQ(servers().lost_replies(), before + 1);
        return done;
    }

    void check_runs_after_lost_reply(int expected) {
        run_and_lose_reply().value();
        EXPECT_EQ(runs(), expected);
    }

    void check_name() {
        run().value();
        run().value();
        EXPECT_EQ(runs(), 1);
    }

    void check_no_retry() {
        const auto done = run_and_lose_reply();
        ASSERT_FALSE(done);
        EXPECT_EQ(done.error(), errc::connection_lost) << done.error().message();
        EXPECT_EQ(writes() ? runs() : std::ssize(seen(primary_, key_)) + std::ssize(seen(replica_, key_)), 1);
    }

    void check_wait() {
        run().value();
        EXPECT_FALSE(seen(primary_, "WAIT").empty());
        EXPECT_EQ(admin_.execute(get(key_), on(replica_)), "1");
    }

    void check_connection() {
        wait_for_replica();
        client_.execute(get(usual_key_));
        run().value();
        const endpoint& node = seen(primary_, key_).empty() ? replica_ : primary_;
        EXPECT_NE(seen(node, key_).at(0), seen(node, usual_key_).at(0));
    }

    void check_hit() {
        run().value();
        admin_.execute(slowlog_reset());
        run().value();
        const bool is_stored =
            effect(subject_) != option_effect::met && other_ != call_option::apart && other_ != call_option::named_once;
        EXPECT_EQ(seen(primary_, key_).empty() && seen(replica_, key_).empty(), is_stored);
    }

    // Without the subject, the client would do otherwise.
    [[nodiscard]] std::string url() const {
        std::string options =
            "command_timeout=3600s&connect_timeout=3600s&cache=yes&cache_max_silence=3600s&client_name=" + name_;
        if (subject_ == call_option::at_most_stale) options += "&read_from=prefer_replica";
        if (subject_ == call_option::retry) options += "&repeat=at_least_once";
        return servers().url(options);
    }
    static std::string new_name() {
        static int made = 0;
        return "trial" + std::to_string(++made);
    }

    cluster& admin_;
    call_way way_;
    call_option subject_;
    call_option other_;
    std::string name_ = new_name();
    std::string key_ = "{t}" + name_;
    std::string usual_key_ = "{t}usual";
    endpoint primary_ = servers().primary_of("t");
    endpoint replica_ = servers().replicas_of("t").at(0);
    cluster client_{url()};
};

using option_of_a_call = ::testing::TestWithParam<std::tuple<int, int>>;

INSTANTIATE_TEST_SUITE_P(cell, option_of_a_call,
                         ::testing::Combine(::testing::Range(0, way_count), ::testing::Range(0, option_count)));

TEST_P(option_of_a_call, does_what_the_table_says_beside_each_other_option) {
    SKIP_WITHOUT("client-side caching");
    const auto way = static_cast<call_way>(std::get<0>(GetParam()));
    const auto subject = static_cast<call_option>(std::get<1>(GetParam()));
    cluster admin{servers().url(patient)};
    for (int i = 0; i < option_count; ++i) {
        const auto other = static_cast<call_option>(i);
        SCOPED_TRACE(std::string{routing::name_of(subject)} + " after " + std::string{routing::name_of(other)});
        EXPECT_NO_THROW(trial(admin, way, subject, other).check());
    }
}

TEST(at_most_stale, is_refused_for_all_nodes_if_one_is_a_replica) {
    cluster c{servers().url(patient)};
    const auto done = c.try_execute(raw("ECHO", "refused").at_most_stale(1s), on_all_nodes());
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error(), errc::invalid_argument);
    for (const slowlog_entry& e : c.execute(slowlog_get(100))) EXPECT_NE(e.command.back(), "refused");
}

TEST(repeatable, of_a_transaction_is_refused_beside_exactly_once) {
    cluster c{servers().url(patient)};
    transaction by_command;
    by_command.repeatable();
    by_command.add(incr("contradicted").exactly_once());
    transaction once_last;
    once_last.add(incr("contradicted"));
    transaction once_first = once_last;
    once_last.repeatable();
    once_last.exactly_once();
    once_first.exactly_once();
    once_first.repeatable();
    for (const transaction* const t : {&by_command, &once_last, &once_first})
        EXPECT_THAT(what_is_thrown([&] { static_cast<void>(c.execute(*t)); }), HasSubstr("leave one of them out"));
    EXPECT_EQ(c.execute(get("contradicted")), std::nullopt);
}

TEST(repeatable, of_a_command_is_refused_beside_exactly_once) {
    cluster c{servers().url(patient)};
    const auto write = set("contradicted", "1");
    for (const auto& both : {write.repeatable().exactly_once(), write.exactly_once().repeatable()})
        EXPECT_THAT(what_is_thrown([&] { c.execute(both); }), HasSubstr("leave one of them out"));
    EXPECT_EQ(c.execute(get("contradicted")), std::nullopt);
}

TEST(read_from_primary, is_refused_at_a_named_replica_and_never_draws_one) {
    cluster c{servers().url(patient)};
    const auto fresh = get("k").read(read_from::primary);
    const endpoint replica = servers().replicas_of("k").at(0);
    EXPECT_THAT(what_is_thrown([&] { c.execute(fresh, on(replica)); }), HasSubstr("read() asks for the primary"));
    for (int i = 0; i < 30; ++i) EXPECT_TRUE(c.try_execute(fresh, on_random_node()));
}

TEST(session_at_a_replica, refuses_what_needs_the_primary) {
    cluster c{servers().url(patient)};
    poll_until("a session at the replica", [&c] {
        auto own = c.new_session();
        own.execute(get("k").read(read_from::prefer_replica));
        if (own.execute<std::string>("INFO", "replication").find("role:slave") == std::string::npos) return false;
        transaction t;
        t.add(get("k").at_most_stale(1s));
        EXPECT_THAT(what_is_thrown([&] { static_cast<void>(own.execute(t)); }), HasSubstr("at_most_stale()"));
        const auto fresh = get("k").read(read_from::primary);
        EXPECT_THAT(what_is_thrown([&] { own.execute(fresh); }), HasSubstr("read() asks for the primary"));
        t.clear();
        t.add(fresh);
        EXPECT_THAT(what_is_thrown([&] { static_cast<void>(own.execute(t)); }), HasSubstr("read_from::primary"));
        return true;
    });
}

}  // namespace
}  // namespace valkeyxx::testing::option_table_test
