// The script for commands at a real server, with arguments that a client would only send by chance.
#include "features/exactly_once/once_script.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <format>
#include <string>

#include "support/features.hpp"
#include "testing/servers/server.hpp"

namespace valkeyxx::testing::once_script_test {
namespace {

struct once_script : ::testing::Test {
    once_script() { node.wait(); }

    struct terms {
        int number = 1;
        std::int64_t time_left = 60'000;  // milliseconds
        std::string protocol = "3";
    };

    [[nodiscard]] std::int64_t now() const {
        const admin_reply time = node.admin().call({"TIME"});
        return (std::stoll(time.items.at(0).text) * 1000) + (std::stoll(time.items.at(1).text) / 1000);
    }

    // The result for one command with the key "k", which needs memory.
    [[nodiscard]] std::string run(const admin::request& command, const terms& with, admin& by) const {
        admin::request call{"EVAL", features::the_once_script().text, "2", "k", "record"};
        call.insert(call.end(), {std::format("{:016}", with.number), std::format("{:016}", now() + with.time_left),
                                 with.protocol, "600000", "1", std::to_string(20'000 + command.size())});
        call.insert(call.end(), command.begin(), command.end());
        return by.call(call).flat();
    }
    [[nodiscard]] std::string run(const admin::request& command, const terms& with) const {
        admin by = node.admin();
        return run(command, with, by);
    }
    std::string ask(const admin::request& words) const { return node.admin()(words); }

    valkey_server node;
};

TEST_F(once_script, usual_write_returns_only_its_reply_and_leaves_the_usual_record) {
    SKIP_WITHOUT("ACL selectors and key permissions");
    int number = 0;
    const auto expect = [&](const admin::request& command, const char* protocol, const std::string& reply,
                            const std::string& packed) {
        ++number;
        EXPECT_EQ(run(command, {.number = number, .protocol = protocol}), reply);
        EXPECT_EQ(ask({"GET", "record"}), std::format("{:016}{}", number, packed));
        EXPECT_GT(std::stoll(ask({"PTTL", "record"})), 300'000);
        EXPECT_EQ(run(command, {.number = number, .protocol = protocol}), "1 " + reply);
    };
    for (const char* const protocol : {"2", "3"}) {
        expect({"SET", "k", "4"}, protocol, "OK", "\x81\xa2ok\xa2OK");
        expect({"INCR", "k"}, protocol, "5", "\x05");
        expect({"GETSET", "k", "x"}, protocol, "5", std::string{"\xa1"} + "5");
    }
}

TEST_F(once_script, write_with_another_reply_runs_once) {
    EXPECT_EQ(run({"INCRBY", "k", "9007199254740993"}, {.number = 1}), "0 9007199254740993");
    EXPECT_EQ(run({"DECRBY", "k", "18014398509481985"}, {.number = 2}), "0 -9007199254740992");
    EXPECT_TRUE(run({"RPUSH", "k", "x"}, {.number = 3}).starts_with("0 WRONGTYPE"));
    EXPECT_EQ(ask({"GETDEL", "k"}), "-9007199254740992");
    EXPECT_TRUE(run({"RPUSH", "k", "x"}, {.number = 3}).starts_with("1 WRONGTYPE"));
    EXPECT_EQ(run({"GETSET", "k", "x"}, {.number = 4}), "0 ");  // a second run would return x
    EXPECT_EQ(ask({"GET", "k"}), "x");
}

TEST_F(once_script, write_does_not_run_after_a_later_one_or_if_it_may_only_look) {
    EXPECT_TRUE(run({"INCR", "k"}, {.protocol = "0"}).starts_with("ONCEGONE "));
    EXPECT_TRUE(run({"INCR", "k"}, {.protocol = "1"}).starts_with("ONCEPROXY "));
    EXPECT_TRUE(run({"INCR", "k"}, {.number = 10}).ends_with('1'));
    EXPECT_TRUE(run({"INCR", "k"}, {.number = 9}).starts_with("ERR a later request"));
    EXPECT_EQ(ask({"GET", "k"}), "1");
}

TEST_F(once_script, write_does_not_run_if_its_record_would_be_refused) {
    ask({"ACL", "SETUSER", "app", "on", ">secret", "+@all", "~*", "-set"});
    admin user{node.port(), {.password = "secret", .user = "app"}};
    EXPECT_TRUE(run({"INCR", "k"}, {}, user).starts_with("NOPERM "));
    ask({"CONFIG", "SET", "maxmemory", "1"});
    EXPECT_TRUE(run({"INCR", "k"}, {}).starts_with("OOM "));
    EXPECT_EQ(ask({"DBSIZE"}), "0");
}

TEST_F(once_script, write_does_not_run_too_late_or_too_early) {
    for (const std::int64_t time_left : {-1, -999, -5000, 400'000}) {
        const std::int64_t before = now();
        const auto told = features::read_clock_error(run({"INCR", "k"}, {.time_left = time_left}));
        ASSERT_TRUE(told) << time_left;
        EXPECT_GE(told->count(), before);
        EXPECT_LE(told->count(), now() + 1);
    }
    EXPECT_EQ(ask({"DBSIZE"}), "0");
    // By the seconds of the clock alone, this is usually too early.
    EXPECT_TRUE(run({"INCR", "k"}, {.time_left = 300'000}).ends_with('1'));
    EXPECT_EQ(ask({"GET", "k"}), "1");
}

}  // namespace
}  // namespace valkeyxx::testing::once_script_test
