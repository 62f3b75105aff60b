// The program serves metrics and writes a log of what its client tells.
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "integration/fixtures/processes/cli_program.hpp"
#include "integration/fixtures/processes/full_pipe.hpp"
#include "support/exposition_parser.hpp"
#include "support/world.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_observability_test {
namespace {

using namespace std::chrono_literals;
namespace asio = boost::asio;
using asio::ip::tcp;

struct servers {
    valkey_cluster nodes{{.shards = 3, .replicas = 0, .node_timeout = stretched(5s)}};
    valkey_server locked{{.password = "open-sesame"}};
    void wait() {
        locked.wait();
        nodes.wait();
    }
};
const auto registered = use_world<servers>();

valkey_cluster& nodes() {
    return world<servers>().nodes;
}

// The program while it runs.
struct running {
    explicit running(arguments words) {
        words.insert(words.begin(), VALKEYXX_CLI);
        program.start({words, output, folder.path()});
    }
    /// Where it serves metrics, once it has said so.
    std::uint16_t port() {
        std::uint16_t found = 0;
        poll_until("the address", [&] {
            if (!program.running()) throw give_up{"it has ended: " + text()};
            const std::string begin = "valkeyxx: metrics at http://127.0.0.1:";
            const std::string said = text();
            const auto from = said.find(begin);
            if (from == std::string::npos || said.find("/metrics\n", from) == std::string::npos) return false;
            found = static_cast<std::uint16_t>(std::stoi(said.substr(from + begin.size())));
            return true;
        });
        return found;
    }
    std::string text() const {
        std::ifstream file{output};
        return {std::istreambuf_iterator<char>{file}, {}};
    }
    void end() {
        ::kill(program.pid(), SIGINT);
        poll_until("it to end", [&] { return !program.running(); });
        EXPECT_EQ(program.end_text(), "exit code 0") << text();
    }

    temp_dir folder;
    std::string output = folder.file("output");
    process program;
};

struct http_answer {
    int status = 0;
    std::string head;
    std::string body;
};

tcp::socket connected_to(asio::io_context& loop, std::uint16_t port) {
    tcp::socket s{loop};
    s.connect({asio::ip::make_address("127.0.0.1"), port});
    return s;
}

// Sends these bytes and reads until the server hangs up.
http_answer http(std::uint16_t port, const std::string& bytes) {
    asio::io_context loop;
    tcp::socket s = connected_to(loop, port);
    boost::system::error_code ec;
    asio::write(s, asio::buffer(bytes), ec);  // it may hang up before it has taken all
    std::string text;
    asio::read(s, asio::dynamic_buffer(text), ec);
    http_answer a;
    const auto end = text.find("\r\n\r\n");
    if (!text.starts_with("HTTP/1.1 ") || end == std::string::npos) return a;
    a.status = std::stoi(text.substr(9));
    a.head = text.substr(0, end + 2);
    a.body = text.substr(end + 4);
    return a;
}

http_answer get_page(std::uint16_t port, const std::string& target = "/metrics", const std::string& verb = "GET") {
    return http(port, verb + " " + target + " HTTP/1.1\r\nHost: here\r\nConnection: close\r\n\r\n");
}

TEST(exporter, serves_what_a_run_does_and_counts_each_command) {
    nodes().flush_all();
    temp_dir folder;
    const std::string fifo = folder.file("commands");
    ASSERT_EQ(::mkfifo(fifo.c_str(), 0600), 0);
    running pipe{{"pipe", "--url", nodes().url(), "--metrics-port", "0", fifo}};
    std::ofstream commands{fifo};
    const auto port = pipe.port();
    for (int i = 0; i < 2000; ++i) commands << "SET k" << i << " v\n";
    commands << std::flush;
    double counted = 0;
    poll_until("whole chunks to be counted", [&] {
        counted = exposition_parser{get_page(port).body}.sum("valkeyxx_commands_total", {{"class", "write"}});
        return counted >= 1000;
    });
    EXPECT_LE(counted, 2000);
    commands << "LPOP k1\n";
    commands.close();
    poll_until("it to end", [&] { return !pipe.program.running(); });
    EXPECT_NE(pipe.text().find("2001 commands, 1 errors"), std::string::npos) << pipe.text();
}

TEST(exporter, serves_while_bench_runs_and_is_not_harmed_by_anybody) {
    running bench{{"bench", "--url", nodes().url(), "--mode", "async", "--command", "mix", "--seconds", "600", "--keys",
                   "100", "--metrics-port", "0", "--json"}};
    const auto port = bench.port();
    double before = 0;
    for (int i = 0; i < 3; ++i) {
        poll_until("commands to be counted", [&] {
            const auto page = get_page(port);
            EXPECT_EQ(page.status, 200);
            EXPECT_NE(page.head.find("Content-Type: text/plain; version=0.0.4; charset=utf-8\r\n"), std::string::npos);
            EXPECT_NE(page.head.find("Content-Length: " + std::to_string(page.body.size()) + "\r\n"),
                      std::string::npos);
            const exposition_parser text{page.body};
            const double now = text.sum("valkeyxx_commands_total", {{"class", "read"}});
            return now > std::exchange(before, now);
        });
    }
    EXPECT_EQ(get_page(port, "/").status, 404);
    EXPECT_EQ(get_page(port, "/metrics?x=1").status, 200);
    EXPECT_EQ(get_page(port, "/metrics/x").status, 404);
    const auto posted = get_page(port, "/metrics", "POST");
    EXPECT_EQ(posted.status, 405);
    EXPECT_NE(posted.head.find("Allow: GET, HEAD\r\n"), std::string::npos);
    const auto head = get_page(port, "/metrics", "HEAD");
    EXPECT_EQ(head.status, 200);
    EXPECT_EQ(head.body, "");
    EXPECT_EQ(http(port, "*1\r\n$4\r\nPING\r\n").status, 400);
    EXPECT_EQ(http(port, "GET /metrics HTTP/9.9\r\n\r\n").status, 400);
    EXPECT_EQ(http(port, "GET /metrics HTTP/1.1\r\nX: " + std::string(20000, 'x') + "\r\n\r\n").status, 431);
    EXPECT_EQ(http(port, "POST /metrics HTTP/1.1\r\nContent-Length: 100000\r\n\r\n").status, 413);
    EXPECT_EQ(http(port, std::string(100'000, '\0')).status, 400);

    asio::io_context loop;
    {
        // Kept alive: two requests, two answers.
        tcp::socket s = connected_to(loop, port);
        for (int i = 0; i < 2; ++i) {
            asio::write(s, asio::buffer(std::string{"HEAD /metrics HTTP/1.1\r\nHost: here\r\n\r\n"}));
            std::string text;
            asio::read(s, asio::dynamic_buffer(text), [&](boost::system::error_code ec, std::size_t) -> std::size_t {
                return ec || text.ends_with("\r\n\r\n") ? 0 : 1;
            });
            EXPECT_TRUE(text.starts_with("HTTP/1.1 200 ")) << text;
        }
    }
    // A crowd that says nothing: the rest are hung up on, and once they leave there is room again.
    std::vector<tcp::socket> crowd;
    for (int i = 0; i < 100; ++i) crowd.push_back(connected_to(loop, port));
    EXPECT_TRUE(bench.program.running());
    crowd.clear();
    poll_until("room", [&] { return get_page(port).status == 200; });
    bench.end();
    const auto lines = lines_of(bench.output);
    ASSERT_EQ(lines.size(), 2U) << bench.text();
    EXPECT_EQ(parsed(lines.back())["errors"]["total"], 0);
}

TEST(exporter, complains_of_what_it_cannot_do) {
    asio::io_context loop;
    const tcp::acceptor taken{loop, {asio::ip::make_address("127.0.0.1"), 0}};
    const std::string port = std::to_string(taken.local_endpoint().port());
    const auto url = nodes().url();
    expect_failure(cli({"exec", "--url", url, "--metrics-port", port, "PING"}),
                   "metrics cannot be served at 127.0.0.1:" + port, "Address already in use");
    expect_failure(cli({"exec", "--url", url, "--metrics-port", "70000", "PING"}), "--metrics-port", "--help)");
    expect_failure(cli({"exec", "--url", url, "--metrics-address", "127.0.0.1", "PING"}), "--metrics-address",
                   "--help)");
    expect_failure(cli({"exec", "--url", url, "--metrics-port", "0", "--metrics-address", "here", "PING"}),
                   "--metrics-address", "--help)");
    expect_failure(cli({"exec", "--url", url, "--log", "/no/such/file", "PING"}),
                   "the log /no/such/file cannot be written", "No such file or directory");
    expect_failure(cli({"exec", "--url", url, "--log", "-", "--log-format", "xml", "PING"}), "--log-format", "--help)");
}

TEST(logs, are_written_by_the_program) {
    temp_dir folder;
    const std::string file = folder.file("log");
    const std::string url = "valkey://:guessed-wrong@127.0.0.1:" + std::to_string(world<servers>().locked.port());
    const auto run = cli({"exec", "--url", url + "?command_timeout=500ms", "--log", file, "--log-format", "json", "SET",
                          "hush-key", "hush-value"});
    EXPECT_EQ(run.exit_code, 1);
    const auto lines = lines_of(file);
    ASSERT_FALSE(lines.empty());
    std::map<std::string, int> events;
    for (const auto& line : lines) {
        const auto record = parsed(line);
        ++events[record["event"]];
        EXPECT_TRUE(record.contains("time") && record.contains("level")) << line;
        EXPECT_EQ(line.find("guessed"), std::string::npos) << line;
        EXPECT_EQ(line.find("hush"), std::string::npos) << line;
    }
    EXPECT_GE(events["authentication_failed"], 1);
    EXPECT_LE(events["authentication_failed"], 10) << "an outage does not flood the log";
    EXPECT_EQ(events["command_failed"], 1);
    const auto said = cli({"exec", "--url", nodes().url(), "--log", "-", "PING"});
    EXPECT_EQ(said.exit_code, 0);
    EXPECT_NE(said.err.find(" level=info event=connected node=127.0.0.1:"), std::string::npos) << said.err;
}

TEST(logs, do_not_get_what_is_for_a_closed_stdout) {
    const temp_dir folder;
    const std::string file = folder.file("log");
    const std::string command = VALKEYXX_CLI " exec --url " + nodes().url() + " --log " + file + " ECHO misplaced";
    const auto failed = failure("cannot write the result: Bad file descriptor");
    EXPECT_EQ(run_program({"/bin/sh", "-c", command + " >&-"}), failed);
    EXPECT_EQ(run_program({"/bin/sh", "-c", command + " <&- >&-"}), failed);
    const auto lines = lines_of(file);
    EXPECT_FALSE(lines.empty());
    for (const auto& line : lines) EXPECT_EQ(line.find("misplaced"), std::string::npos) << line;
}

// The pipe is full before the first record.
TEST(logs, do_not_keep_the_program_from_ending_while_nobody_reads_them) {
    fake_server server{fake_server::handler{[](const fake_server::request& r) {
        return answer_greeting(r).value_or(resp::error("ERR This instance has cluster support disabled"));
    }}};
    const full_pipe unread;
    process program;
    program.start({{VALKEYXX_CLI, "topology", "--watch", "--log", "-", "--url", url_of(server.port())},
                   unread.path(),
                   unread.folder()});
    poll_until("its connection", [&] { return server.accepted() > 0; });
    ::kill(program.pid(), SIGTERM);
    poll_until("its end", [&] { return !program.running(); });
    EXPECT_EQ(program.end_text(), "signal " + std::to_string(SIGTERM));
}

// The names of the logged events, in their order.
std::vector<std::string> logged_by(arguments words) {
    const temp_dir folder;
    const std::string file = folder.file("log");
    words.insert(words.begin() + 1, {"--log", file, "--log-format", "json"});
    cli(words);
    std::vector<std::string> events;
    for (const auto& line : lines_of(file)) events.push_back(parsed(line)["event"]);
    return events;
}

TEST(logs, do_not_show_that_a_single_server_was_taken_for_a_cluster) {
    const std::string url =
        "valkey://:open-sesame@127.0.0.1:" + std::to_string(world<servers>().locked.port()) + "?suspect_after=60s";
    using events = std::vector<std::string>;
    EXPECT_EQ(logged_by({"exec", "--url", url, "SET", "a", "1"}), events{"connected"});
    EXPECT_EQ(logged_by({"exec", "--url", url, "MGET", "a", "b"}), events{"connected"}) << "the keys have two slots";
    EXPECT_EQ(logged_by({"exec", "--url", url, "LPOP", "a"}), (events{"connected", "command_failed"}));
    for (const std::string mode : {"sync", "pipeline", "async"}) {
        const auto run = cli({"bench", "--url", url, "--mode", mode, "--requests", "100", "--keys", "9", "--json"});
        EXPECT_EQ(parsed(run.out)["reconnects"], 0) << mode;
    }
}

TEST(logs, have_the_failures_of_a_cluster) {
    const auto events = logged_by({"exec", "--url", nodes().url(), "GET", "a", "b"});
    EXPECT_EQ(std::count(events.begin(), events.end(), "command_failed"), 1);
    EXPECT_GE(std::count(events.begin(), events.end(), "connected"), 1);
}

}  // namespace
}  // namespace valkeyxx::testing::cli_observability_test
