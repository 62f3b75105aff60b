// valkeyxx monitor: its lines, which nodes it asks, and how it ends.
#include <gtest/gtest.h>

#include <csignal>

#include "integration/fixtures/processes/cli_program.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/slot.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_monitor_test {

namespace {

using nlohmann::json;
using namespace std::chrono_literals;

struct servers {
    valkey_cluster nodes{{.shards = 3, .replicas = 0, .node_timeout = stretched(5s)}};
    void wait() { nodes.wait(); }
};
[[maybe_unused]] const auto registered = use_world<servers>();

valkey_cluster& nodes() {
    return world<servers>().nodes;
}

// The program, and what it has written so far.
class watching {
  public:
    explicit watching(const arguments& more) {
        arguments all{VALKEYXX_CLI, "monitor", "--url", nodes().url()};
        all.insert(all.end(), more.begin(), more.end());
        program_.start({.argv = all, .output = folder_.file("out"), .folder = folder_.path()});
    }
    std::string line_with(const std::string& text) {
        std::string found;
        poll_until("a line with " + text, [&] {
            for (const std::string& line : lines_of(folder_.file("out"))) {
                if (line.find(text) != std::string::npos) found = line;
            }
            return !found.empty();
        });
        return found;
    }
    std::vector<std::string> lines() { return lines_of(folder_.file("out")); }
    void end_by(int signal) {
        ::kill(program_.pid(), signal);
        poll_until("the end", [&] { return !program_.running(); });
        EXPECT_EQ(program_.end_text(), "exit code 0");
    }

  private:
    temp_dir folder_;
    process program_;
};

// Runs the command until the program has seen it: it may not be ready yet.
void set_until_seen(watching& by, const std::string& key, const std::string& value) {
    poll_until("the command to be seen", [&] {
        nodes().node_serving(key_slot(key)).admin()({"SET", key, value});
        for (const std::string& line : by.lines()) {
            if (line.find(key) != std::string::npos) return true;
        }
        return false;
    });
}

TEST(cli_monitor, prints_commands_of_all_nodes_as_valkey_cli_does_behind_the_node) {
    watching on{{}};
    for (const std::string key : {"a", "b", "c"}) {
        const std::string name = "monitored:" + key;
        set_until_seen(on, name, "two \"words\"\n");
        const std::string line = on.line_with(name);
        const std::string node = "127.0.0.1:" + std::to_string(nodes().node_serving(key_slot(name)).port());
        EXPECT_TRUE(line.starts_with(node + " 1")) << line;
        EXPECT_NE(line.find(" [0 127.0.0.1:"), std::string::npos) << line;
        EXPECT_TRUE(line.ends_with("] \"SET\" \"" + name + "\" \"two \\\"words\\\"\\n\"")) << line;
    }
    on.end_by(SIGINT);
}

TEST(cli_monitor, json_has_all_fields) {
    watching on{{"--json"}};
    set_until_seen(on, "of json", "x\ny");
    auto line = parsed(on.line_with("of json"));
    EXPECT_EQ(line["event"], "command");
    EXPECT_EQ(line["command"], (json{"SET", "of json", "x\ny"}));
    EXPECT_EQ(line["database"], 0);
    EXPECT_GT(line["time"].get<double>(), 1.7e9);
    EXPECT_TRUE(line["client"].get<std::string>().starts_with("127.0.0.1:"));
    EXPECT_EQ(parsed(on.line_with("started"))["event"], "started");
    on.end_by(SIGTERM);
}

TEST(cli_monitor, named_nodes_alone_are_asked) {
    const std::string key = "of one node";
    const std::string node = "127.0.0.1:" + std::to_string(nodes().node_serving(key_slot(key)).port());
    watching on{{"--json", "--node", node}};
    set_until_seen(on, key, "v");
    for (const std::string& line : on.lines()) EXPECT_EQ(parsed(line)["node"], node);
    on.end_by(SIGINT);
}

TEST(cli_monitor, ends_well_after_as_many_commands_as_it_is_told_and_by_a_signal) {
    const auto shell = [](const std::string& words) {
        return run_program({"/bin/sh", "-c", std::string{VALKEYXX_CLI} + " monitor --url " + nodes().url() + words});
    };
    // The program's own questions for the topology are commands, too.
    const auto counted = shell(" --count 1 & " VALKEYXX_CLI " bench --url " + nodes().url() +
                               " --seconds 1 --keys 10 --command set >/dev/null; wait $!");
    EXPECT_EQ(counted.exit_code, 0) << counted.err;
    EXPECT_EQ(std::count(counted.out.begin(), counted.out.end(), '\n'), 1) << counted.out;
    const auto interrupted = run_program(
        {"timeout", "--preserve-status", "-s", "INT", "5", VALKEYXX_CLI, "monitor", "--url", nodes().url()});
    EXPECT_EQ(interrupted.exit_code, 0) << interrupted.err;
}

TEST(cli_monitor, what_cannot_be_is_said_in_one_sentence) {
    expect_failure(cli({"monitor", "--url", nodes().url(), "--node", "here"}), "", "(see valkeyxx monitor --help)");
    expect_failure(cli({"monitor", "--url", nodes().url(), "--node", "127.0.0.1:1", "--deadline", "2s"}), "",
                   "127.0.0.1:1: Connection refused");
    expect_failure(cli({"monitor", "--url", nodes().url(), "--all-primaries", "--all-replicas"}), "",
                   "(see valkeyxx monitor --help)");
}

}  // namespace
}  // namespace valkeyxx::testing::cli_monitor_test
