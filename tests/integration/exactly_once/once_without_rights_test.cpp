// With repeat_policy::exactly_once, some writes run at most once if the user has no right to their records.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <string>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/server_report.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/server.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/cancel.hpp>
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

TEST_P(once_without_rights, command_with_keys_of_several_slots_runs_once_and_is_logged) {
    client c{settings};
    EXPECT_EQ(c.execute(move_one()), "a");
    EXPECT_EQ(c.statistics().commands, 1U);
    EXPECT_EQ(c.execute(move_one()), "b");
    EXPECT_EQ(ask({"LLEN", "to"}), "2");
    EXPECT_EQ(seen->warnings, 1);
    EXPECT_EQ(seen->failures, 0);
    EXPECT_EQ(seen->open, 0);
}

TEST_P(once_without_rights, read_of_a_group_runs) {
    ask({"XADD", "k", "1-1", "f", "v"});
    ask({"XGROUP", "CREATE", "k", "g", "0"});
    client c{settings};
    EXPECT_FALSE(c.execute("XREADGROUP", "GROUP", "g", "me", "STREAMS", "k", ">").view().empty());
}

TEST_P(once_without_rights, transaction_with_keys_of_several_slots_runs) {
    client c{settings};
    transaction both;
    both.add(move_one());
    const auto second = both.add(move_one());
    EXPECT_EQ(c.execute(both)[second].value(), "b");
    EXPECT_EQ(ask({"LLEN", "to"}), "2");
}

TEST_P(once_without_rights, transaction_runs_for_a_user_who_may_not_run_set) {
    ask({"ACL", "SETUSER", "app", "+@all", "~valkeyxx:once:*", "-set"});
    client c{settings};
    transaction one;
    const auto moved = one.add(move_one());
    EXPECT_EQ(c.execute(one)[moved].value(), "a");
}

TEST_P(once_without_rights, pipeline_runs_in_its_order) {
    client c{settings};
    for (const std::string text : {"first", "second"}) {
        const auto [written, expires, other, read] =
            c.execute(set("k", text), expire("k", 1h), set("k2", text), get("k"));
        EXPECT_TRUE(written && expires && other);
        EXPECT_EQ(read, text);
        EXPECT_NE(ask({"TTL", "k"}), "-1");
    }
    EXPECT_EQ(c.statistics().commands, 8U);
    EXPECT_EQ(c.statistics().under_way, 0U);
    EXPECT_EQ(seen->failures, 0);
    EXPECT_EQ(seen->open, 0);
}

TEST_P(once_without_rights, pipeline_of_several_groups_runs_in_its_order_for_an_asynchronous_client) {
    async_client c{settings};
    pipeline batch;
    for (int i = 1; i <= 1500; ++i) {
        batch.add(set("k", i));
        batch.add(expire("k", 1h));
    }
    const auto last = batch.add(get("k"));
    std::promise<pipeline_result> done;
    c.execute(std::move(batch), [&](pipeline_result all) { done.set_value(std::move(all)); });
    const pipeline_result all = done.get_future().get();
    EXPECT_TRUE(all.ok());
    EXPECT_EQ(all[last].value(), "1500");
    EXPECT_EQ(calls_of(node, "pexpire"), 1500);
}

TEST_P(once_without_rights, pipeline_is_not_sent_again_behind_a_later_write) {
    client c{settings};
    const auto overtaken = [&] { return c.try_execute(set("k", "early"), expire("k", 1h), raw("FLUSHDB")); };
    const auto refused = std::get<0>(overtaken());
    ASSERT_FALSE(refused);
    EXPECT_FALSE(refused.error().may_have_run());
    EXPECT_EQ(ask({"EXISTS", "k"}), "0");
    EXPECT_TRUE(std::get<0>(overtaken())) << "the client knows of the refusal now";
    EXPECT_EQ(ask({"EXISTS", "k"}), "0");
    EXPECT_EQ(seen->open, 0);
}

TEST_P(once_without_rights, pipeline_is_not_sent_again_behind_a_command_without_keys) {
    for (const auto& after : {raw("WAIT", "0", "10"), raw("PUBLISH", "news", "k"), raw("DBSIZE")}) {
        client c{settings};
        const auto written = std::get<0>(c.try_execute(set("k", "v"), expire("k", 1h), after));
        ASSERT_FALSE(written);
        EXPECT_FALSE(written.error().may_have_run());
        EXPECT_EQ(ask({"EXISTS", "k"}), "0");
    }
}

TEST_P(once_without_rights, asynchronous_call_is_sent_again_if_it_is_alone) {
    async_client c{settings};
    EXPECT_EQ(c.execute(move_one(), boost::asio::use_future).get(), "a");
}

TEST_P(once_without_rights, asynchronous_call_does_not_run_after_a_later_one) {
    for (const bool is_pipeline : {false, true}) {
        ask({"SET", "k2", "early"});
        boost::asio::io_context loop;
        async_client c{loop, settings};
        int open = 2;
        bool has_run = true;
        const auto ended = [&](bool ok) {
            has_run = ok;
            --open;
        };
        if (is_pipeline) {
            pipeline batch;
            batch.add(set("k", "early"));
            batch.add(expire("k", 1h));
            c.execute(std::move(batch), [&](pipeline_result all) { ended(all.ok()); });
        } else {
            c.execute(raw("RENAME", "k2", "k"), [&](result<value> renamed) { ended(renamed.has_value()); });
        }
        c.execute(set("k", "late"), [&](result<bool> /*written*/) { --open; });
        while (open != 0) loop.run_one();
        EXPECT_FALSE(has_run) << is_pipeline;
        EXPECT_EQ(ask({"GET", "k"}), "late") << is_pipeline;
    }
}

TEST_P(once_without_rights, write_that_replicas_must_acknowledge_fails) {
    settings.min_replicas_acknowledging = 1;
    client c{settings};
    for (int round = 0; round < 2; ++round) {
        EXPECT_FALSE(c.try_execute(move_one()));
        EXPECT_FALSE(std::get<0>(c.try_execute(set("k", "v"), expire("k", 1h))));
    }
    EXPECT_EQ(ask({"EXISTS", "to", "k"}), "0");
}

TEST_P(once_without_rights, transaction_still_waits_for_the_replicas_that_must_acknowledge) {
    settings.min_replicas_acknowledging = 1;
    client c{settings};
    transaction one;
    one.add(move_one());
    for (const char* const length : {"1", "2"}) {
        const cancel_source stop;
        auto written = std::async(std::launch::async, [&] {
            const cancel_scope scope{stop};
            return c.try_execute(one);
        });
        poll_until("the write", [&] { return ask({"LLEN", "to"}) == length; });
        wait_for_blocked(node, 1);
        stop.cancel();
        EXPECT_FALSE(written.get());
    }
}

TEST_P(once_without_rights, pipeline_is_not_sent_again_after_it_was_cancelled) {
    client c{settings};
    const cancel_source stop;
    auto written = std::async(std::launch::async, [&] {
        const cancel_scope scope{stop};
        return std::get<0>(c.try_execute(set("k", "v"), expire("k", 1h), blpop({"k2"}, 1min)));
    });
    wait_for_blocked(node, 1);
    poll_until("the record to be refused", [&] { return seen->warnings == 2; });  // BLPOP has one, too
    stop.cancel();
    EXPECT_FALSE(written.get());
    EXPECT_EQ(c.execute(exists("k")), 0);
}

TEST_P(once_without_rights, other_writes_fail_before_and_after) {
    client c{settings};
    for (int round = 0; round < 2; ++round) {
        EXPECT_FALSE(c.try_execute(move_one().exactly_once()));
        EXPECT_FALSE(c.try_execute(incr("k")));
        EXPECT_FALSE(std::get<0>(c.try_execute(incr("k"), expire("k", 1h))));
        EXPECT_TRUE(c.try_execute(move_one()));
    }
    EXPECT_EQ(ask({"EXISTS", "k"}), "0");
    EXPECT_EQ(ask({"LLEN", "to"}), "2");
}

TEST_P(once_without_rights, command_without_a_record_is_not_repeated) {
    settings = with_usual_timers(settings);
    client c{settings};
    c.execute(move_one());
    proxy.cut_next_reply();
    const auto lost = c.try_execute(move_one());
    ASSERT_FALSE(lost);
    EXPECT_TRUE(lost.error().may_have_run());
    EXPECT_EQ(ask({"LLEN", "to"}), "2");
}

TEST_P(once_without_rights, records_return_when_the_server_has_kept_one) {
    settings = with_usual_timers(settings);
    client c{settings};
    c.execute(move_one());
    ask({"ACL", "SETUSER", "app", "+@all", "~valkeyxx:once:*"});
    c.execute(incr("k"));
    c.execute(get("k"));  // the client has asked all that it asks after its first record
    proxy.cut_next_reply();
    EXPECT_EQ(c.execute(move_one()), "b");
    EXPECT_EQ(ask({"LLEN", "to"}), "2");
}

}  // namespace
}  // namespace valkeyxx::testing::once_without_rights_test
