// Prints the topology once or repeatedly.
#include "valkeyxx_cli/topology/topology.hpp"

#include <atomic>
#include <optional>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include <valkeyxx/observer.hpp>
#include <valkeyxx/print.hpp>

#include "valkeyxx_cli/common/signal_wait.hpp"
#include "valkeyxx_cli/observation/observation.hpp"
#include "valkeyxx_cli/output/show.hpp"
#include "valkeyxx_cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

using namespace std::chrono_literals;

constexpr auto look_every = 1s;

class change_watcher final : public observer {
  public:
    void topology_changed(const shard_map& /*now*/) override { changed_ = true; }
    /// Whether the topology has changed since the last call.
    bool take() { return changed_.exchange(false); }

  private:
    std::atomic<bool> changed_{false};
};

}  // namespace

topology::topology(CLI::App& program)
    : app_{*program.add_subcommand("topology", "Show the cluster's nodes, shards, slots and replication")} {
    app_.footer(
        "A node is up if it answers a PING. The list includes nodes that a cluster does not report to clients, such as "
        "failed replicas.\n"
        "Example: valkeyxx topology --url valkey://127.0.0.1:7000 --watch");
    connection_.add_cluster(app_, "Time limit for each query to the nodes, such as 250ms or 5s (default: 2s)");
    app_.add_flag("--json", json_, "Print one line of JSON");
    app_.add_flag("--watch", watch_, "Print the topology again after each change, until Ctrl-C");
}

int topology::run() const {
    auto settings = connection_.settings();
    if (!connection_.has_deadline()) settings.command_timeout = 2s;
    // The client of a service or of a single server follows the replicas only if it reads from them.
    if (!settings.service.empty() || !settings.replicas.empty()) settings.reads = read_from::prefer_replica;
    if (watch_) return watch(std::move(settings));
    any_client nodes{settings};
    const auto report = look_at(nodes, settings);
    write_result(shown(report));
    for (const auto& problem : report.problems) complain(problem);
    return report.problems.empty() ? 0 : 1;
}

int topology::watch(config settings) const {
    std::optional<signal_wait> signals;  // since the first look: until then, a signal ends the program at once
    const auto changes = std::make_shared<change_watcher>();
    settings.watcher = both(settings.watcher, changes);
    if (settings.refresh_every == 0ms) settings.refresh_every = look_every;
    any_client nodes{settings};
    std::string last;
    std::string last_problems;
    int exit_code = 0;
    do {
        std::string problems;
        std::string news;
        try {
            const auto report = look_at(nodes, settings);
            for (const auto& problem : report.problems) problems += "valkeyxx: " + to_line(problem) + "\n";
            // A node that went down or came back is a change, too, although the map stays the same.
            auto now = to_json(report);
            if (changes->take() || now != last) news = (last.empty() || json_ ? "" : "\n") + shown(report);
            last = std::move(now);
        } catch (const exception& failure) {  // the cause may be temporary, so the program keeps watching
            problems = "valkeyxx: " + to_line(failure.what()) + "\n";
        }
        if (!signals) signals.emplace();
        write_result(news);
        if (problems != last_problems) write_error(problems);
        if (!problems.empty()) exit_code = 1;
        last_problems = std::move(problems);
    } while (signals->wait(signal_wait::clock::now() + look_every) != signal_wait::reason::signal);
    return exit_code;
}

std::string topology::shown(const cluster_report& report) const {
    return json_ ? to_json(report) : to_text(report);
}

}  // namespace valkeyxx::cli
