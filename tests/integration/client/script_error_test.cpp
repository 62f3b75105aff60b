// Errors that scripts and functions return in words of their own: they have run, and run once.
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <string>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/lock.hpp>
#include <valkeyxx/script.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::script_error_test {
namespace {

using namespace commands;
using namespace std::chrono_literals;

struct script_errors : ::testing::Test {
    script_errors() {
        server().admin()({"FLUSHALL"});
        server().admin()({"CONFIG", "RESETSTAT"});
    }

    client c{config_to(server().port())};
};

// Each first word with which a server refuses a command that has not run.
const std::vector<std::string> errors{"TRYAGAIN quota used up", "READONLY the account is frozen",
                                      "MOVED to another shelf", "ASK the shop assistant",
                                      "LOADING bay is closed",  "CLUSTERDOWN again",
                                      "NOSCRIPT for this film", "NOREPLICAS of this painting",
                                      "UNBLOCKED by somebody",  "MOVED 1 127.0.0.1:1"};

TEST_F(script_errors, of_the_compiler_are_reported_at_each_call) {
    for (const char* const code : {"return +", "#!lua flags=unheard-of\nreturn 1", "#!cobol\nreturn 1"}) {
        const script broken{code};
        const auto [first, second, write] = c.try_execute(broken.call({"a"}), broken.call({"a"}), set("a", "1"));
        ASSERT_FALSE(first);
        EXPECT_EQ(first.error().server_code(), "ERR");
        EXPECT_EQ(second.error().text(), first.error().text());
        EXPECT_EQ(c.try_execute(broken.call({"a"})).error().text(), first.error().text());
        EXPECT_TRUE(write);
    }
}

TEST_F(script_errors, are_the_callers_and_end_the_call_whatever_their_first_word) {
    for (const std::string& text : errors) {
        const std::string code = "redis.call('INCR', KEYS[1]) return redis.error_reply('" + text + "')";
        const script counts{code};
        for (int run = 1; run <= 2; ++run) {  // the second time by its digest
            const auto r = c.try_execute(counts.call({"runs:" + text}));
            ASSERT_FALSE(r.has_value()) << text;
            EXPECT_EQ(r.error().text(), text);
            EXPECT_EQ(r.error().executed(), executed::yes) << text;
            EXPECT_EQ(c.execute(get("runs:" + text)), std::to_string(run)) << text;
        }
        EXPECT_EQ(c.try_execute(raw("EVAL", code, "1", "raw:" + text)).error().executed(), executed::yes);
        EXPECT_EQ(c.execute(get("raw:" + text)), "1") << text;
    }
}

TEST_F(script_errors, may_be_a_refusal_that_one_of_their_commands_has_met) {
    SKIP_WITHOUT("NOREPLICAS in scripts");
    server().admin()({"CONFIG", "SET", "min-replicas-to-write", "1"});
    const script tells_and_writes{"redis.call('PUBLISH', 'news', 'x') return redis.pcall('SET', KEYS[1], '1')"};
    const auto r = c.try_execute(tells_and_writes.call({"k"}));
    server().admin()({"CONFIG", "SET", "min-replicas-to-write", "0"});
    ASSERT_FALSE(r.has_value());
    EXPECT_EQ(r.error().server_code(), "NOREPLICAS");
    EXPECT_EQ(r.error().executed(), executed::yes);
    EXPECT_EQ(calls_of(server(), "publish"), 1);
}

TEST_F(script_errors, of_functions_are_no_others) {
    SKIP_WITHOUT("FUNCTION");
    c.execute(
        function_load("#!lua name=own_errors\n"
                      "redis.register_function('count', function(keys, args) redis.call('INCR', keys[1]) "
                      "return redis.error_reply(args[1]) end)",
                      {.replace = true}));
    for (const std::string& text : errors) {
        const auto r = c.try_execute(fcall("count", {"runs:" + text}, {text}));
        ASSERT_FALSE(r.has_value()) << text;
        EXPECT_EQ(r.error().executed(), executed::yes) << text;
        EXPECT_EQ(c.execute(get("runs:" + text)), "1") << text;
    }
}

TEST_F(script_errors, of_scripts_that_only_read_are_given_back_at_once) {
    SKIP_WITHOUT("EVAL_RO");
    const script refuses{"return redis.error_reply('TRYAGAIN later')"};
    EXPECT_EQ(c.try_execute(refuses.call_ro({"k"})).error().text(), "TRYAGAIN later");
    EXPECT_EQ(calls_of(server(), "eval_ro"), 1);
}

TEST_F(script_errors, of_a_lock_that_has_to_wait_for_replicas_are_waited_out) {
    SKIP_WITHOUT("NOREPLICAS in scripts");
    const auto watcher = std::make_shared<recorder>();
    config settings = config_to(server().port());
    settings.watcher = watcher;
    client patient{settings};
    lock ours{patient, "reports"};
    server().admin()({"CONFIG", "SET", "min-replicas-to-write", "1"});
    auto allowed = std::async(std::launch::async, [&] {
        poll_until("a refused try", [&] { return !watcher->retries().empty(); });
        server().admin()({"CONFIG", "SET", "min-replicas-to-write", "0"});
    });
    EXPECT_TRUE(ours.try_acquire());
    allowed.get();
    EXPECT_TRUE(ours.release());
}

}  // namespace
}  // namespace valkeyxx::testing::script_error_test
