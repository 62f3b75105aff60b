// A connection that takes the place of another one is like it; what its user may not ask for it does without.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::greeting_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

/// Has a command in flight all the time: each reply starts the next one. Ends with the client.
struct steady_reader {
    void read(async_client& from) {
        from.execute(get("k"), [this, &from](const result<std::optional<std::string>>& r) {
            if (!r) return;
            ++replies;
            read(from);
        });
    }

    std::atomic<int> replies{0};
};

/// As a proxy whose servers end in the middle of the first handshakes.
struct late_proxy {
    static constexpr int refused = 2;  // connections; the next handshake is shorter

    /// Whether a later connection began with the whole handshake.
    bool was_greeted_in_full() {
        for (int i = refused; i < peer.accepted(); ++i) {
            for (const auto& r : peer.requests_on(i)) {
                if (is_command(r, "CLIENT")) return true;
            }
        }
        return false;
    }

    fake_server peer{fake_server::connection_handler{[](int connection, const fake_server::request& r) -> answer {
        if (connection < refused && is_command(r, "CLIENT")) return answer::close();
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        if (is_command(r, "BLPOP")) return resp::array({resp::bulk("q"), resp::bulk("x")});
        return answer{resp::bulk("v")}.after(10ms);
    }}};
};

TEST(greeting, is_the_same_for_a_connection_that_takes_the_place_of_another) {
    SKIP_WITHOUT("CLIENT NO-TOUCH");
    server().admin()({"ACL", "SETUSER", "ada", "reset", "on", ">secret", "~*", "&*", "+@all"});
    config settings = with_usual_timers(config_to(server().port()));
    settings.username = "ada";
    settings.password = "secret";
    settings.database = 3;
    settings.client_name = "whole";
    settings.no_evict = true;
    settings.no_touch = true;
    settings.cache.enabled = true;
    client c{settings};
    const auto line = [&] {
        c.execute(get("k"));
        const auto lines = clients_with(server(), " name=whole ");
        EXPECT_EQ(lines.size(), 1U);
        return lines.empty() ? std::string{} : lines[0];
    };
    const std::string before = line();
    EXPECT_EQ(field_of(before, "db"), "3");
    EXPECT_EQ(field_of(before, "user"), "ada");
    EXPECT_EQ(field_of(before, "resp"), "3");
    EXPECT_EQ(field_of(before, "lib-name"), "valkeyxx");
    for (const char flag : {'e', 'T', 't'})
        EXPECT_NE(field_of(before, "flags").find(flag), std::string::npos) << before;
    EXPECT_EQ(server().admin()({"CLIENT", "KILL", "ID", field_of(before, "id")}), "1");
    const std::string after = line();
    EXPECT_NE(field_of(after, "id"), field_of(before, "id"));
    for (const auto* name : {"db", "name", "user", "lib-name", "lib-ver", "resp", "flags"}) {
        EXPECT_EQ(field_of(after, name), field_of(before, name)) << before << '\n' << after;
    }
    EXPECT_EQ(c.statistics().connects, 2U);
}

TEST(greeting, does_without_favours_that_the_user_may_not_ask_for) {
    SKIP_WITHOUT("CLIENT NO-TOUCH");
    server().admin()(
        {"ACL", "SETUSER", "bob", "reset", "on", ">secret", "~*", "+@all", "-client|no-evict", "-client|no-touch"});
    for (const int protocol : {2, 3}) {
        config settings = with_usual_timers(config_to(server().port()));
        settings.username = "bob";
        settings.password = "secret";
        settings.client_name = "modest";
        settings.protocol = protocol;
        settings.no_evict = settings.no_touch = true;
        client c{settings};
        EXPECT_EQ(c.execute(echo("x")), "x");
        const auto lines = clients_with(server(), " name=modest ");
        ASSERT_EQ(lines.size(), 1U);
        EXPECT_EQ(field_of(lines[0], "flags").find_first_of("eT"), std::string::npos) << lines[0];
    }
}

TEST(greeting, is_made_up_for_on_a_connection_that_is_never_idle) {
    late_proxy proxy;
    steady_reader reader;
    async_client c{with_usual_timers(config_to(proxy.peer.port()))};
    reader.read(c);
    poll_until("the whole handshake", [&] { return proxy.was_greeted_in_full(); });
    const int before = reader.replies;
    poll_until("a reply after it", [&] { return reader.replies > before; });
}

TEST(greeting, is_made_up_for_on_a_connection_for_commands_that_block) {
    late_proxy proxy;
    client c{with_usual_timers(config_to(proxy.peer.port()))};
    poll_until("the whole handshake", [&] {
        c.execute(raw<std::vector<std::string>>("BLPOP", "q", "0"));
        return proxy.was_greeted_in_full();
    });
}

TEST(greeting, is_tried_in_full_only_once_more_where_that_ends_the_connection) {
    fake_server strict{fake_server::handler{[](const fake_server::request& r) -> answer {
        if (is_command(r, "CLIENT")) return answer::close();
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        return answer{resp::bulk("v")}.after(10ms);
    }}};
    steady_reader reader;
    config settings = with_usual_timers(config_to(strict.port()));
    settings.connect_timeout = stretched(10s);  // a connection given up for being slow would be counted
    async_client c{settings};
    reader.read(c);
    constexpr int each_time = 3;  // two that are closed, and the one with the shorter handshake
    poll_until("the second time", [&] { return strict.accepted() == 2 * each_time; });
    const int before = reader.replies;
    poll_until("replies for some seconds", [&] { return reader.replies > before + 300; });
    EXPECT_EQ(strict.accepted(), 2 * each_time);
}

}  // namespace
}  // namespace valkeyxx::testing::greeting_test
