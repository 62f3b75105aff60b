// valkeyxx playground: a temporary cluster, or servers with sentinels, on this machine.
#include <poll.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <cstdlib>
#include <future>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <valkeyxx/config.hpp>
#include <valkeyxx/print.hpp>

#include "cli/common/file_limit.hpp"
#include "cli/common/signal_wait.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"
#include "cli/pipe/command_line.hpp"
#include "cli/playground/control_socket.hpp"
#include "testing/deployment/playground_deployment.hpp"

namespace valkeyxx::cli::playground {

namespace {

std::uint16_t playground_port_from_environment() {
    const char* const url = std::getenv("VALKEY_URL");  // NOLINT(concurrency-mt-unsafe): there is one thread
    if (const auto named = parse_url(url != nullptr ? url : ""); named && !named->seeds.empty()) {
        const endpoint& first = named->seeds.front();
        if (first.host == "127.0.0.1" || first.host == "localhost") return first.port;
    }
    throw std::invalid_argument{"name the playground: set VALKEY_URL to its URL, or give its first port with --port"};
}

// Not in the background, and not in a script that reads the URL: the input is then meant for another program.
bool has_keyboard() {
    return ::isatty(STDOUT_FILENO) != 0 && ::tcgetpgrp(STDIN_FILENO) == ::getpgrp();
}

// Empty if no line waits.
fault_words typed_words() {
    pollfd input{STDIN_FILENO, POLLIN, 0};
    if (!has_keyboard() || ::poll(&input, 1, 0) <= 0) return {};
    std::array<char, 4096> line{};  // a terminal delivers one line at a time, and no longer one
    auto size = ::read(STDIN_FILENO, line.data(), line.size());
    if (size <= 0) return {};
    if (line.at(static_cast<std::size_t>(size - 1)) == '\n') --size;
    std::vector<std::string_view> words;
    if (const auto flaw = split_line(line.data(), line.data() + size, words)) throw std::invalid_argument{flaw->what};
    return {words.begin(), words.end()};
}

// A running playground, which takes faults from its control socket and from the keyboard.
class fault_service {
  public:
    // Starts the servers. Requires that the program has only one thread. Throws std::runtime_error if they do not
    // start.
    explicit fault_service(const testing::playground_options& options)
        : has_proxies_{options.proxies}, servers_{options} {}

    // Prints the URL, and returns after SIGINT, SIGTERM or SIGHUP.
    void run() {
        write_result("URL " + servers_.url() + "\n");
        if (has_keyboard()) {
            write_error("Type a fault such as kill-primary, or help. From another shell: valkeyxx playground --port " +
                        std::to_string(port_) + " FAULT\n");
        }
        while (!ended_) {
            // The keyboard is polled, since no signal tells a running job that it is in the foreground now.
            const auto why =
                signals_.wait(signal_wait::clock::now() + std::chrono::milliseconds{100}, control_.descriptor());
            if (why == signal_wait::reason::signal) return;
            if (why == signal_wait::reason::readable) {
                control_.answer([this](const fault_words& words) { return perform(words); });
            } else {
                read_keyboard();
            }
        }
    }

  private:
    void read_keyboard() {
        try {
            const fault_words words = typed_words();
            if (words.empty()) return;
            ended_ = words[0] == "quit" || words[0] == "exit";
            if (!ended_) write_result(words[0] == "help" ? fault_help() : to_line(perform(words)) + "\n");
        } catch (const std::exception& failure) {
            complain(failure.what());
        }
    }

    // On another thread, so that a second Ctrl-C ends the program while a fault waits for servers.
    std::string perform(const fault_words& words) {
        std::packaged_task<std::string()> fault{[&] { return inject(servers_, has_proxies_, words); }};
        auto outcome = fault.get_future();
        std::thread worker{[&] {
            fault();
            signals_.wake();
        }};
        while (signals_.wait() == signal_wait::reason::signal) ended_ = true;
        worker.join();
        return outcome.get();
    }

    // First: it blocks the signals before a thread starts. One that arrives while the servers start takes effect when
    // they are ready, after about two seconds.
    signal_wait signals_;
    bool has_proxies_;
    testing::playground_deployment servers_;
    std::uint16_t port_ = parse_url(servers_.url()).value().seeds.front().port;
    control_socket control_{port_};
    bool ended_ = false;
};

class subcommand final : public subcommand_base {
  public:
    explicit subcommand(CLI::App& app);

    /// Runs the servers until a signal ends them, or sends a fault to a playground that runs.
    [[nodiscard]] int run() const override;

  private:
    int primaries_ = 3;
    int replicas_ = 1;
    bool sentinel_ = false;
    bool proxies_ = false;
    std::uint16_t port_ = 0;
    std::vector<std::string> fault_;
};

subcommand::subcommand(CLI::App& app) : subcommand_base{app} {
    auto* shards =
        app_.add_option("--primaries", primaries_, "Number of shards")->capture_default_str()->check(CLI::Range{1, 30});
    app_.add_option("--replicas", replicas_, "Number of replicas of each shard")
        ->capture_default_str()
        ->check(CLI::Range{0, 5});
    app_.add_flag("--sentinel", sentinel_, "Run one primary with its replicas and three sentinels instead of a cluster")
        ->excludes(shards);
    app_.add_option("-p,--port", port_,
                    "Port of the first node, which those of the others follow. Without it, free ones")
        ->type_name("PORT")
        ->check(CLI::Range{1024, 65535});
    app_.add_flag("--proxies", proxies_, "Put a proxy before each node, for the faults of the network");
    app_.add_option("FAULT", fault_, "Start nothing, but break the playground that --port or VALKEY_URL names")
        ->excludes("--primaries", "--replicas", "--sentinel", "--proxies");
    app_.footer(
        "Prints one line when all servers are ready: URL valkey://... or URL valkey+sentinel://... Requires the "
        "package valkey-server or valkey-tools.\n\n" +
        fault_help() + "Example: valkeyxx playground --port 7000 kill-primary user:1");
}

int subcommand::run() const {
    if (fault_.empty()) {
        raise_file_limit();  // a proxy has two descriptors for each connection
        fault_service servers{{.sentinel = sentinel_,
                               .shards = primaries_,
                               .replicas = replicas_,
                               .first_port = port_,
                               .proxies = proxies_}};
        servers.run();
    } else if (fault_.front() == "help") {
        write_result(fault_help());
    } else {
        check_fault(fault_);
        const std::uint16_t port = port_ != 0 ? port_ : playground_port_from_environment();
        write_result(to_line(ask_playground(port, fault_)) + "\n");
    }
    return 0;
}

}  // namespace

}  // namespace valkeyxx::cli::playground

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_playground(CLI::App& app) {
    return std::make_unique<playground::subcommand>(app);
}
