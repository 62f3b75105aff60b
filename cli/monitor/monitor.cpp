// valkeyxx monitor: the commands that servers run, as they run them.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <deque>
#include <future>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/client.hpp>
#include <valkeyxx/command_monitor.hpp>
#include <valkeyxx/target.hpp>

#include "cli/common/signal_wait.hpp"
#include "cli/connection/connect.hpp"
#include "cli/connection/node_choice.hpp"
#include "cli/connection/roster.hpp"
#include "cli/connection/time_limit.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/feed_text.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

constexpr std::chrono::milliseconds signals_are_looked_for_every{100};
constexpr std::chrono::milliseconds wait_at_one_of_several{5};
constexpr std::size_t most_at_once = 65'536;  // bytes of output, before signals are looked for
// A server would keep what is not read, without a limit: so it is read, and dropped where the output is too slow.
constexpr std::size_t most_waiting = 100'000;

// One for a group of nodes, or one for each named address. Says on stderr which nodes of a group are left out.
std::deque<client> clients_for(const config& settings, const target& nodes, const time_limit& limit) {
    std::deque<client> clients;
    for (const endpoint& address : std::set(nodes.nodes().begin(), nodes.nodes().end())) {
        clients.emplace_back(settings_for_node(settings, address));
    }
    if (!clients.empty()) return clients;
    auto servers = connected(settings);
    tell_unreached(servers.get(limit), servers.settings(), nodes, "MONITOR", limit);
    clients.push_back(std::move(servers).take());
    return clients;
}

// Returns false if some nodes do not report their commands, and says why on stderr. Throws if none does.
bool wait_for_feeds(std::vector<command_monitor>& feeds, const time_limit& limit) {
    std::vector<std::future<result<void>>> started;  // at the same time: a node that hangs takes until the limit
    started.reserve(feeds.size());
    for (command_monitor& feed : feeds) {
        started.push_back(std::async(std::launch::async, &command_monitor::ready, &feed, limit.left()));
    }
    std::vector<error> failures;
    for (auto& one : started) {
        if (const auto ready = one.get(); !ready) failures.push_back(ready.error());
    }
    const bool is_live = std::ranges::any_of(feeds, [](command_monitor& f) { return f.statistics().live != 0; });
    for (const error& why : failures) {
        if (!is_live && &why == &failures.back()) throw exception{why};
        complain(why.message());
    }
    return failures.empty();
}

class monitoring final : public subcommand_base {
  public:
    explicit monitoring(CLI::App& app);

    /// Prints commands until Ctrl-C, or until as many as asked for have come. Returns the exit code: 1 if a node
    /// refused or is not there.
    [[nodiscard]] int run() const override;

  private:
    [[nodiscard]] target chosen_target() const;
    void report_dropped(std::uint64_t count, std::string& lines) const;

    connection_options connection_;
    std::vector<std::string> nodes_;
    bool all_primaries_ = false;
    bool all_replicas_ = false;
    bool json_ = false;
    std::size_t count_ = 0;
};

monitoring::monitoring(CLI::App& app) : subcommand_base{app} {
    connection_.add_cluster(app_, "Time limit for connecting, such as 250ms or 5s (default: 5s)");
    auto* named = app_.add_option("--node", nodes_, "Only this node; can be given several times")
                      ->type_name("HOST:PORT")
                      ->expected(1)
                      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
                      ->check(CLI::Validator{check_endpoint, "", "address"});
    auto* primaries = app_.add_flag("--all-primaries", all_primaries_, "Only primaries")->excludes(named);
    app_.add_flag("--all-replicas", all_replicas_, "Only replicas")->excludes(named)->excludes(primaries);
    app_.add_flag("--json", json_, "Print commands and events as lines of JSON");
    app_.add_option("--count", count_, "Exit after this many commands")->type_name("N")->check(CLI::PositiveNumber);
    app_.footer(
        "Prints one line for each command until Ctrl-C: the node, the time, the database, the client, and the command "
        "with its arguments. MONITOR slows the servers down. Events, such as lost connections, go to stderr; with "
        "--json, all go to stdout.\n"
        "Example: valkeyxx monitor --url valkey://127.0.0.1:7000 --all-primaries");
}

target monitoring::chosen_target() const {
    if (all_primaries_) return on_all_primaries();
    if (all_replicas_) return on_all_replicas();
    if (nodes_.empty()) return on_all_nodes();
    std::vector<endpoint> named;
    named.reserve(nodes_.size());
    for (const std::string& node : nodes_) named.push_back(*parse_endpoint(node));
    return on(std::move(named));
}

void monitoring::report_dropped(std::uint64_t count, std::string& lines) const {
    if (json_) {
        lines += R"({"event":"dropped","count":)" + std::to_string(count) + "}\n";
    } else {
        complain(std::to_string(count) + " commands are left out: they come faster than they can be printed");
    }
}

int monitoring::run() const {
    const auto settings = connection_.settings();
    const time_limit limit{settings.command_timeout};
    const target chosen = chosen_target();
    auto clients = clients_for(settings, chosen, limit);
    std::vector<command_monitor> feeds;
    feeds.reserve(clients.size());
    signal_wait signals;  // until here, a signal ends the program at once
    for (client& one : clients)
        feeds.push_back(one.command_monitor(nodes_.empty() ? chosen : on_all_nodes(), {.max_messages = most_waiting}));
    const int exit_code = wait_for_feeds(feeds, limit) ? 0 : 1;
    const std::size_t several = feeds.size();
    const auto wait = several == 1 ? signals_are_looked_for_every : wait_at_one_of_several;
    const format how = json_ ? format::json : format::raw;
    std::size_t left = count_;
    std::vector<std::uint64_t> dropped_of(several);
    std::size_t turn = 0;
    do {
        turn = (turn + 1) % several;
        command_monitor& feed = feeds[turn];
        std::uint64_t& dropped = dropped_of[turn];
        std::string lines;
        for (auto c = feed.next(wait); c; c = feed.try_next()) {
            if (!c->queue_was_full) lines += report_monitored(*c, how);  // drops are reported below
            if (c->is_command() && count_ != 0 && --left == 0) break;
            if (lines.size() > most_at_once) break;
        }
        const auto all_dropped = feed.statistics().dropped;
        if (all_dropped != dropped) report_dropped(all_dropped - std::exchange(dropped, all_dropped), lines);
        write_result(lines);
        if (count_ != 0 && left == 0) return exit_code;
    } while (signals.wait(signal_wait::clock::now()) != signal_wait::reason::signal);
    return exit_code;
}

}  // namespace

}  // namespace valkeyxx::cli

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_monitor(CLI::App& app) {
    return std::make_unique<monitoring>(app);
}
