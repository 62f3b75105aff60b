// valkeyxx playground: its ports, and faults from another shell and from the keyboard.
#include <gtest/gtest.h>

#include "integration/fixtures/processes/cli_program.hpp"
#include "integration/fixtures/processes/terminal_program.hpp"
#include "testing/servers/admin.hpp"
#include "testing/system/network.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_playground_test {
namespace {

int six_free_ports() {
    int first = next_port();
    for (int count = 1; count < 6; ++count) {
        if (const int port = next_port(); port != first + count) {
            first = port;
            count = 0;
        }
    }
    return first;
}

// Without abstract sockets, a playground is found below TMPDIR, where other test programs have some with the same
// ports.
std::string own_folder() {
    static const temp_dir folder;
    return "TMPDIR=" + folder.path();
}

struct running_playground {
    explicit running_playground(arguments line) : user{with_port(std::move(line)), {.environment = {own_folder()}}} {
        user.await("URL ");
        url = user.await("\r\n");
    }

    [[nodiscard]] arguments with_port(arguments line) const {
        line.insert(line.end(), {"--port", port(0)});
        return line;
    }
    [[nodiscard]] std::string port(int node) const { return std::to_string(first + node); }
    [[nodiscard]] std::string address(int node) const { return "127.0.0.1:" + port(node); }
    [[nodiscard]] admin at(int node) const { return admin{static_cast<std::uint16_t>(first + node)}; }
    [[nodiscard]] program_result fault(arguments words) const {
        words.insert(words.begin(), "playground");
        return cli(words, stdout_is::pipe, {"VALKEY_URL=" + url, own_folder()});
    }
    void inject(const arguments& words) const {
        const auto run = fault(words);
        EXPECT_EQ(run.exit_code, 0) << words[0] << ": " << run;
    }
    void await_reply(int node, const admin::request& words, const std::string& begin) const {
        const auto has_come = [&] {
            const admin_reply got = at(node).call(words);
            return (got.items.empty() ? got : got.items.front()).text.starts_with(begin);
        };
        poll_until(begin + " from " + address(node), has_come, std::chrono::seconds{60});
    }

    int first = six_free_ports();
    terminal_program user;
    std::string url;
};

// Without replicas, since a busy machine could cause a failover. The key "b" is in the first shard.
TEST(cli_playground_faults, reach_it_in_the_background_where_it_leaves_the_keyboard_alone) {
    running_playground servers{{"sh", "-mc", R"(setpriv --pdeathsig TERM "$@" & read -r x; echo "shell: $x"; fg)", "sh",
                                VALKEYXX_CLI, "playground", "--primaries", "2", "--replicas", "0"}};
    EXPECT_EQ(servers.url, "valkey://" + servers.address(0) + "," + servers.address(1));
    EXPECT_EQ(cli(servers.with_port({"playground", "fill-memory"}), stdout_is::pipe, {"VALKEY_URL=", own_folder()}),
              success("the memory of " + servers.address(0) + " is full\n"));
    servers.await_reply(0, {"SET", "b", "1"}, "OOM");
    servers.inject({"free-memory"});
    servers.await_reply(0, {"SET", "b", "1"}, "OK");
    servers.inject({"half-move-slot", "b"});
    servers.await_reply(0, {"GET", "b"}, "ASK");
    EXPECT_EQ(servers.fault({"move-slot", "b"}), success("slot 3300 has moved to " + servers.address(1) + "\n"));
    servers.inject({"hang", servers.port(1)});
    expect_failure(servers.fault({"move-slot"}), "cannot move a slot", "Use fail-over or revive first");
    servers.inject({"revive", servers.address(1)});
    servers.await_reply(1, {"GET", "b"}, "1");
    expect_failure(servers.fault({"cut-connections"}), "cut-connections needs a proxy", "with --proxies");
    expect_failure(servers.fault({"kill", servers.port(5)}), "there is no node", servers.address(1));
    expect_failure(cli(servers.with_port({"playground"})), "the nodes need the ports",
                   "is in use. Choose another first port");

    servers.user.type("quit\r");
    servers.user.await("shell: quit");
    servers.user.type("kill\r\"\rhelp\rkill-primary 'b'\r");
    servers.user.await("Write: kill NODE");
    servers.user.await("End all faults");
    servers.user.await(servers.address(1) + " was killed");
    EXPECT_THROW(servers.at(1)({"PING"}), std::exception);
    servers.user.type("quit\r");
    EXPECT_EQ(servers.user.exit_code(), 0);
}

TEST(cli_playground_faults, a_primary_that_is_shut_down_is_replaced_and_heal_brings_it_back) {
    const running_playground servers{{VALKEYXX_CLI, "playground"}};
    EXPECT_EQ(servers.at(0)({"CONFIG", "GET", "port"}), "port " + servers.port(0)) << "there is no proxy";
    EXPECT_THROW(servers.at(0)({"SHUTDOWN", "NOSAVE"}), std::exception);
    servers.await_reply(3, {"ROLE"}, "master");
    servers.inject({"heal"});
    EXPECT_EQ(servers.fault({"fail-over"}), success(servers.address(0) + " is the primary\n"));
}

TEST(cli_playground_faults, proxies_add_those_of_the_network) {
    const running_playground servers{{VALKEYXX_CLI, "playground", "--proxies", "--primaries", "1"}};
    servers.inject({"stall-replication"});
    servers.inject({"lose-next-reply", "INCR b*"});
    EXPECT_THROW(servers.at(0)({"INCR", "b"}), std::exception);
    admin replica = servers.at(1);
    EXPECT_EQ(replica({"DBSIZE"}), "0");
    servers.inject({"resume-replication"});
    EXPECT_EQ(replica({"DBSIZE"}), "1");
    servers.inject({"cut-connections", servers.port(1)});
    EXPECT_THROW(replica({"DBSIZE"}), std::exception);
    servers.inject({"delay", servers.port(0), "10m"});
    EXPECT_EQ(cli({"exec", "--url", servers.url, "--deadline", "300ms", "GET", "b"}).exit_code, 1);
    servers.inject({"delay", servers.port(0), "0"});
    servers.inject({"kill-before-reply", "INCR"});
    EXPECT_THROW(servers.at(0)({"INCR", "b"}), std::exception);
    servers.inject({"heal"});
    servers.await_reply(1, {"GET", "b"}, "2");
}

TEST(cli_playground_faults, sentinels_have_the_first_ports_and_replace_a_primary) {
    const running_playground servers{{VALKEYXX_CLI, "playground", "--sentinel"}};
    EXPECT_TRUE(servers.url.starts_with("valkey+sentinel://" + servers.address(0) + ",")) << servers.url;
    servers.inject({"kill", servers.port(3)});
    servers.await_reply(4, {"ROLE"}, "master");
    servers.inject({"heal"});
    servers.await_reply(3, {"ROLE"}, "slave");
}

TEST(cli_playground_faults, need_a_known_name_and_a_playground) {
    const std::string port = std::to_string(next_port());
    expect_failure(cli({"playground", "--port", port, "burn"}), "there is no fault \"burn\"", "heal");
    expect_failure(cli({"playground", "--port", port, "heal"}, stdout_is::pipe, {"VALKEY_URL=", own_folder()}),
                   "no playground of yours is ready", "printed");
    expect_failure(cli({"playground", "heal"}), "name the playground", "--port");
}

}  // namespace
}  // namespace valkeyxx::testing::cli_playground_test
