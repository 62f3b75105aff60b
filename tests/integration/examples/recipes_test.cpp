// Each recipe keeps its promise while a primary dies and its replica takes over.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <fstream>
#include <future>
#include <iterator>
#include <regex>
#include <string>
#include <utility>
#include <vector>

#include <valkeyxx/slot.hpp>

#include "integration/examples/example_path.hpp"
#include "integration/fixtures/faults/kill.hpp"
#include "integration/fixtures/servers/replicated_cluster.hpp"
#include "support/features.hpp"
#include "support/program.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/system/network.hpp"
#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

namespace valkeyxx::testing::recipes_test {

namespace {

using namespace std::chrono_literals;

class recipes : public ::testing::Test {
  protected:
    recipes() { nodes().flush_all(); }
    ~recipes() override { nodes().heal(); }

    static valkey_cluster& nodes() { return world<replicated_cluster>().nodes; }

    static arguments command_line(const std::string& recipe) {
        // A failover on a busy machine may take longer than the usual deadline of 5 s. Transfers wait in any case.
        const std::string timeout = recipe == "transfers" ? "1ms" : "30s";
        return {example_path(recipe), nodes().url() + "?command_timeout=" + timeout};
    }

    static std::string run(const std::string& recipe) {
        const program_result done = run_program(command_line(recipe), stdout_is::pipe, {}, 90s);
        EXPECT_EQ(done.exit_code, 0) << recipe << ": " << done;
        return done.out;
    }

    /// Kills the primary of this key once it has got so many bytes of writes, and later brings it back as a replica.
    static std::string run_through_failover(const std::string& recipe, const std::string& key, std::size_t bytes) {
        valkey_server& victim = nodes().node_serving(key_slot(key));
        prepare_to_kill(victim);
        const std::size_t before = written_to(victim);
        auto running = std::async(std::launch::async, run, recipe);
        const auto has_ended = [&] { return running.wait_for(0s) == std::future_status::ready; };
        poll_until(recipe + " to write", [&] {
            if (has_ended()) throw give_up{"it ended too early"};
            return written_to(victim) > before + bytes;
        });
        victim.kill9();
        EXPECT_FALSE(has_ended());
        nodes().wait_ok();
        nodes().heal();
        return running.get();
    }

  private:
    static std::size_t written_to(const valkey_server& node) {
        const std::string info = node.admin()({"INFO", "replication"});
        const std::string name = "master_repl_offset:";
        return std::stoul(info.substr(info.find(name) + name.size()));
    }
};

// The numbers in a line that has to match.
std::vector<double> numbers_in(const std::string& line, const std::string& pattern) {
    std::smatch found;
    if (!std::regex_match(line, found, std::regex{pattern + "\n"})) {
        ADD_FAILURE() << "not as expected: " << line;
        return std::vector<double>(5);
    }
    std::vector<double> all;
    for (std::size_t i = 1; i < found.size(); ++i) all.push_back(std::stod(found[i]));
    return all;
}

TEST_F(recipes, session_store_never_undoes_a_logout) {
    const std::string out = run_through_failover("session_store", "any", 20'000);
    const auto n = numbers_in(out, "(\\d+) of 500 users are logged in, (\\d+) of 500 logouts were undone");
    EXPECT_GE(n[0], 490);  // those of the last moments may be lost
    EXPECT_EQ(n[1], 0);
}

TEST_F(recipes, transfers_are_whole) {
    SKIP_WITHOUT("exactly-once transactions");
    const std::string out = run_through_failover("transfers", "{bank}", 200'000);
    const auto n = numbers_in(out, "(\\d+) of 20000 transfers are in the books, the accounts hold (\\d+)");
    EXPECT_GE(n[0], 19'500);  // those of the last moments may be lost, each as a whole
    EXPECT_LE(n[0], 20'000);
    EXPECT_EQ(n[1], 10'000);
}

TEST_F(recipes, failover_example_counts_each_write_once) {
    EXPECT_EQ(run_through_failover("17_failover", "balance", 100'000), "balance: 50000\n");
}

TEST_F(recipes, leader_election_example_replaces_a_leader_that_dies) {
    const temp_dir folder;
    const auto term_of = [&](const std::string& name) {
        std::string out;
        poll_until(name + " to lead", [&] {
            std::ifstream file{folder.file(name)};
            return std::getline(file, out).good();
        });
        return numbers_in(out + '\n', "leading in term (\\d+)")[0];
    };
    process first;
    first.start({command_line("leader_election"), folder.file("first"), folder.path()});
    const double first_term = term_of("first");
    process second;
    second.start({command_line("leader_election"), folder.file("second"), folder.path()});
    first.kill();
    EXPECT_GT(term_of("second"), first_term);
}

TEST_F(recipes, leaderboard_loses_no_score) {
    std::vector<std::pair<int, std::string>> scores;
    for (int player = 0; player < 50; ++player) {
        int best = 0;
        for (int round = 0; round < 500; ++round) {
            best = std::max(best, (player * 7919 + round * 104'729) % 1'000'003);
        }
        scores.emplace_back(best, "player " + std::to_string(player));
    }
    std::sort(scores.rbegin(), scores.rend());
    std::string expected;
    for (std::size_t i = 0; i < 3; ++i) {
        expected += scores[i].second + " has " + std::to_string(scores[i].first) + "\n";
    }
    const auto seventh = std::find_if(scores.begin(), scores.end(), [](auto& s) { return s.second == "player 7"; });
    expected += "player 7 has place " + std::to_string(seventh - scores.begin() + 1) + "\n";

    EXPECT_EQ(run_through_failover("leaderboard", "scores:2026", 50'000), expected);
}

TEST_F(recipes, chat_loses_no_message_without_a_gap) {
    SKIP_WITHOUT("sharded Pub/Sub");
    EXPECT_EQ(run("chat"), "5000 of 5000 messages received, 0 gaps\n");
    const std::string out = run_through_failover("chat", "chat:{lobby}", 50'000);
    const auto n = numbers_in(out, "(\\d+) of 5000 messages received, (\\d+) gaps");
    EXPECT_GE(n[0], 4990);  // those of the last moments may be lost
    EXPECT_GE(n[1], 1);
}

std::string text_of(const std::string& path) {
    std::ifstream file{path};
    return {std::istreambuf_iterator<char>{file}, {}};
}

// Returns the status and the body: "200 text".
std::string http(std::uint16_t port, const std::string& method, const std::string& target,
                 const std::string& body = "") {
    const unique_fd s{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    sockaddr_in to{};
    to.sin_family = AF_INET;
    to.sin_port = htons(port);
    to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    if (::connect(s.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to) != 0) return "no connection";
    const std::string request = method + " " + target + " HTTP/1.1\r\nHost: test\r\nConnection: close\r\n" +
                                "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
    EXPECT_EQ(::send(s.get(), request.data(), request.size(), MSG_NOSIGNAL), static_cast<ssize_t>(request.size()));
    std::string answer;
    std::array<char, 4096> piece;
    for (ssize_t got = 1; got > 0;) {
        got = ::read(s.get(), piece.data(), piece.size());
        if (got > 0) answer.append(piece.data(), static_cast<std::size_t>(got));
    }
    const auto end = answer.find("\r\n\r\n");
    if (end == std::string::npos) return "no answer";
    return answer.substr(9, 4) + answer.substr(end + 4);
}

// The service answers 503 if the cluster takes longer than a second.
std::string http_until_done(std::uint16_t port, const std::string& method, const std::string& target,
                            const std::string& body = "") {
    std::string answer;
    poll_until("an answer other than 503", [&] {
        answer = http(port, method, target, body);
        return answer != "503 ";
    });
    return answer;
}

TEST_F(recipes, http_service_answers_during_a_failover) {
    const temp_dir folder;
    const std::string output = folder.file("output");
    const std::uint16_t port = next_port();
    std::future<std::string> waiting;  // ends with the service
    process service;
    service.start({{command_line("http_service")[0], nodes().url(), std::to_string(port)}, output, folder.path()});
    poll_until("the service to listen", [&] {
        if (!service.running()) throw give_up{"it has ended: " + text_of(output)};
        return http(port, "GET", "/a") == "404 ";
    });
    EXPECT_EQ(http_until_done(port, "PUT", "/a", "old"), "204 ");
    EXPECT_EQ(http_until_done(port, "GET", "/a"), "200 old");
    EXPECT_EQ(http(port, "DELETE", "/a"), "405 ");

    // Without free descriptors, new connections have to wait.
    rlimit usual{};
    ASSERT_EQ(::prlimit(service.pid(), RLIMIT_NOFILE, nullptr, &usual), 0);
    const rlimit no_more{.rlim_cur = 3, .rlim_max = usual.rlim_max};
    ASSERT_EQ(::prlimit(service.pid(), RLIMIT_NOFILE, &no_more, nullptr), 0);
    waiting = std::async(std::launch::async, [port] { return http_until_done(port, "GET", "/a"); });
    poll_until("the service to run out of descriptors", [&] {
        if (!service.running()) throw give_up{"it has ended: " + text_of(output)};
        // In the words of glibc or musl.
        return std::regex_search(text_of(output), std::regex{"Too many open files|No file descriptors available"});
    });
    ASSERT_EQ(::prlimit(service.pid(), RLIMIT_NOFILE, &usual, nullptr), 0);
    EXPECT_EQ(waiting.get(), "200 old");

    valkey_server& victim = nodes().node_serving(key_slot("note:/a"));
    std::string elsewhere = "/b";
    while (&nodes().node_serving(key_slot("note:" + elsewhere)) == &victim) elsewhere += "b";
    kill(victim);
    EXPECT_EQ(http_until_done(port, "PUT", elsewhere, "fine"), "204 ");
    poll_until("the replica to take over", [&] {
        const std::string answer = http(port, "PUT", "/a", "new");
        if (answer != "204 " && answer != "503 ") throw give_up{answer};
        return answer == "204 ";
    });
    EXPECT_EQ(http_until_done(port, "GET", "/a"), "200 new");

    ::kill(service.pid(), SIGTERM);
    poll_until("the service to end", [&] { return !service.running(); });
    EXPECT_EQ(service.end_text(), "exit code 0") << text_of(output);
}

TEST_F(recipes, shutdown_example_finishes_its_commands_after_sigterm) {
    for (const std::string mode : {"threads", "coroutines"}) {
        admin primary = nodes().node_serving(key_slot("served")).admin();
        primary({"DEL", "served"});
        const temp_dir folder;
        const std::string output = folder.file("output");
        arguments line = command_line("18_shutdown");
        line.push_back(mode);
        process service;
        service.start({line, output, folder.path()});
        poll_until("the service to work", [&] {
            if (!service.running()) throw give_up{"it has ended: " + text_of(output)};
            return primary({"EXISTS", "served"}) == "1";
        });

        ::kill(service.pid(), SIGTERM);
        poll_until("the service to end", [&] { return !service.running(); });
        EXPECT_EQ(service.end_text(), "exit code 0") << mode;
        EXPECT_EQ(text_of(output), primary({"GET", "served"}) + " requests served\n") << mode;
    }
}

TEST_F(recipes, worker_example_ends_at_sigterm_while_its_primary_hangs) {
    valkey_server& server = nodes().node_serving(key_slot("mail"));
    admin primary = server.admin();
    primary({"XADD", "mail", "1-1", "to", "ada"});
    primary({"XADD", "mail", "1-2", "from", "ada"});
    const temp_dir folder;
    const std::string output = folder.file("output");
    const auto has_printed = [&](const char* text) { return text_of(output).find(text) != std::string::npos; };
    process worker;
    worker.start({command_line("19_worker"), output, folder.path()});
    poll_until("the second job to fail", [&] { return has_printed("the entry 1-2 has no field 'to'"); });

    server.pause();
    ::kill(worker.pid(), SIGTERM);
    poll_until("the worker to end", [&] { return !worker.running(); });
    server.resume();
    EXPECT_EQ(worker.end_text(), "exit code 0");
    EXPECT_TRUE(has_printed("sending to ada\n")) << text_of(output);
}

TEST_F(recipes, end_if_no_replica_can_confirm_their_writes) {
    valkey_cluster primaries{{.shards = 2, .replicas = 0}};
    primaries.wait();
    for (const std::string recipe : {"session_store", "leaderboard"}) {
        EXPECT_EQ(
            run_program({example_path(recipe), primaries.url()}),
            (program_result{.exit_code = 1,
                            .out = "",
                            .err = "each shard needs a replica; the cluster of `valkeyxx playground` has them\n"}));
    }
}

TEST_F(recipes, say_how_to_call_them) {
    for (const std::string recipe : {"session_store", "leaderboard", "chat"}) {
        EXPECT_EQ(run_program({example_path(recipe)}),
                  (program_result{.exit_code = 2, .out = "", .err = "usage: " + recipe + " URL\n"}));
    }
}

}  // namespace

}  // namespace valkeyxx::testing::recipes_test
