#include "cli/playground/fault_service.hpp"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <future>
#include <stdexcept>
#include <thread>

#include <valkeyxx/config.hpp>
#include <valkeyxx/print.hpp>

#include "cli/common/signal_wait.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"
#include "cli/pipe/command_line.hpp"
#include "cli/playground/control_socket.hpp"

namespace valkeyxx::cli::playground {
namespace {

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

class fault_service {
  public:
    explicit fault_service(const testing::playground_options& options)
        : has_proxies_{options.proxies}, servers_{options} {}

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

}  // namespace

void run_playground(const testing::playground_options& options) {
    fault_service{options}.run();
}

}  // namespace valkeyxx::cli::playground
