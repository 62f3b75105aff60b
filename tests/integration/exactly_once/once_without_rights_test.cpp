// If the user has no right to records, exactly-once writes fail without having run. Patterns keep working.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/sample_types.hpp"
#include "support/server_report.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/server.hpp"

#include <boost/asio/use_future.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/lock.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::once_without_rights_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct listener final : observer {
    [[nodiscard]] bool wants_commands() const override { return true; }
    [[nodiscard]] bool wants_starts() const override { return true; }
    void* command_started(const started_command& /*what*/) override {
        ++open;
        return nullptr;
    }
    void command_ended(const ended_command& what) override {
        --open;
        if (what.why != nullptr) ++failures;
    }
    void happened(const client_event& what) override {
        if (what.name == "once_unsupported") ++warnings;
    }

    int open = 0;
    int failures = 0;
    std::atomic<int> warnings = 0;
};

command<std::string> move_one() {
    return raw<std::string>("LMOVE", "from", "to", "LEFT", "RIGHT");
}

// The parameter is the rule that takes the right to records away.
struct once_without_rights : ::testing::TestWithParam<std::string> {
    once_without_rights() {
        node.wait();
        ask({"RPUSH", "from", "a", "b", "c"});
        ask({"ACL", "SETUSER", "app", "on", ">secret", "+@all", "~from", "~to", "~k*", "&*", GetParam()});
        if (GetParam().starts_with('-')) ask({"ACL", "SETUSER", "app", "~valkeyxx:once:*"});
        settings.repeat = repeat_policy::exactly_once;
        settings.username = "app";
        settings.password = "secret";
        settings.watcher = seen;
    }
    std::string ask(const admin::request& words) const { return node.admin()(words); }

    valkey_server node;
    fault_proxy proxy{node.port()};
    std::shared_ptr<listener> seen = std::make_shared<listener>();
    config settings = config_to(proxy.port());
};
INSTANTIATE_TEST_SUITE_P(rule, once_without_rights, ::testing::Values("-@scripting", "-time", "~no-records"));

template <class T>
void expect_refusal(const result<T>& done) {
    ASSERT_FALSE(done);
    EXPECT_FALSE(done.error().may_have_run());
    EXPECT_NE(done.error().text().find("rights for records"), std::string::npos) << done.error().text();
    EXPECT_NE(done.error().text().find("repeatable()"), std::string::npos);
}

TEST_P(once_without_rights, each_write_fails_and_has_not_run) {
    client c{settings};
    for (int round = 0; round < 2; ++round) {
        expect_refusal(c.try_execute(set("k", "v")));
        expect_refusal(c.try_execute(raw("MSET", "k", "1", "k2", "2")));
        expect_refusal(c.try_execute(incr("k")));
        expect_refusal(c.try_execute(move_one()));
    }
    EXPECT_EQ(ask({"EXISTS", "k", "k2", "to"}), "0");
    EXPECT_EQ(c.statistics().commands, 8U);
    EXPECT_EQ(seen->failures, 8);
    EXPECT_EQ(seen->open, 0);
}

TEST_P(once_without_rights, set_with_the_option_of_the_call_fails) {
    settings.repeat = repeat_policy::at_most_once;
    async_client c{settings};
    const auto done = c.try_execute(set("k", "v").exactly_once(), boost::asio::use_future).get();
    expect_refusal(done);
    EXPECT_EQ(done.error().executed(), executed::no);
    EXPECT_EQ(ask({"EXISTS", "k"}), "0");
}

TEST_P(once_without_rights, script_fails_and_has_not_run) {
    client c{settings};
    const auto done = c.try_execute(raw("EVAL", "return redis.call('INCR', KEYS[1])", 1, "k"));
    ASSERT_NO_FATAL_FAILURE(expect_refusal(done));
    EXPECT_EQ(done.error().executed(), executed::no);
    EXPECT_EQ(ask({"EXISTS", "k"}), "0");
}

TEST_P(once_without_rights, option_is_refused_for_a_change_of_the_server_but_not_for_a_question) {
    client c{settings};
    const auto done = c.try_execute(raw("CONFIG", "SET", "maxclients", 77).exactly_once());
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error(), errc::invalid_argument);
    EXPECT_EQ(ask({"INFO", "clients"}).find("maxclients:77"), std::string::npos);
    EXPECT_TRUE(c.try_execute(ping().exactly_once()));
    EXPECT_TRUE(c.try_execute(get("k").exactly_once()));
}

TEST_P(once_without_rights, pipelines_and_transactions_fail) {
    client c{settings};
    const auto [written, expires, other] = c.try_execute(set("k", "v"), expire("k", 1h), set("k2", "v"));
    expect_refusal(written);
    expect_refusal(expires);
    expect_refusal(other);
    transaction safe;
    safe.add(set("k", "v"));
    transaction with_structure;
    with_structure.add(write_hash("k", samples::account{}));
    for (const transaction* each : {&safe, &with_structure}) {
        const auto done = c.try_execute(*each);
        ASSERT_FALSE(done);
        EXPECT_FALSE(done.error().may_have_run());
    }
    EXPECT_EQ(ask({"EXISTS", "k", "k2"}), "0");
    EXPECT_EQ(seen->open, 0);
}

TEST_P(once_without_rights, reads_and_repeatable_writes_run) {
    client c{settings};
    EXPECT_TRUE(c.execute(set("k", "alone").repeatable()));
    const auto [before, written, after] = c.execute(get("k"), set("k", "v").repeatable(), get("k"));
    EXPECT_EQ(before, "alone");
    EXPECT_TRUE(written);
    EXPECT_EQ(after, "v");
    transaction one;
    one.add(set("k2", "v"));
    one.repeatable();
    EXPECT_TRUE(c.execute(one).ok());
}

TEST_P(once_without_rights, set_that_can_have_no_record_runs_at_most_once) {
    settings = with_usual_timers(settings);
    client c{settings};
    EXPECT_EQ(c.try_execute(set("k", "v").exactly_once(), on_slot(key_slot("k"))).error(), errc::invalid_argument);
    EXPECT_EQ(c.new_session().try_execute(set("k", "v").exactly_once()).error(), errc::invalid_argument);
    EXPECT_EQ(ask({"EXISTS", "k"}), "0");

    std::vector<std::string> words{"MSET"};
    words.resize(8001, "k");
    c.execute(get("k"));
    proxy.cut_next_reply();
    const auto lost =
        c.try_execute(command<value>{encoded_command{std::vector<std::string_view>{words.begin(), words.end()}}});
    ASSERT_FALSE(lost);
    EXPECT_TRUE(lost.error().may_have_run());
    EXPECT_EQ(calls_of(node, "mset"), 1);
}

struct patterns_without_rights : once_without_rights {};
INSTANTIATE_TEST_SUITE_P(rule, patterns_without_rights, ::testing::Values("~no-records"));

TEST_P(patterns_without_rights, keep_working_and_are_logged) {
    ask({"ACL", "SETUSER", "app", "~*k-api*"});
    client c{settings};
    const rate_limiter limiter{c, "k-api", {.limit = 1, .period = 1h, .burst = 1}};
    EXPECT_TRUE(limiter.take("ada"));
    EXPECT_FALSE(limiter.take("ada"));
    lock mine{c, "k"};
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_TRUE(mine.release());
    EXPECT_GE(seen->warnings, 1);
    expect_refusal(c.try_execute(set("k", "v")));
}

}  // namespace
}  // namespace valkeyxx::testing::once_without_rights_test
