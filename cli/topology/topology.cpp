// valkeyxx topology: shows the cluster's nodes, shards and slots, and how far replicas are behind.
#include <algorithm>
#include <optional>
#include <stdexcept>

#include <valkeyxx/config.hpp>
#include <valkeyxx/print.hpp>

#include "cli/common/signal_wait.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/options/subcommand.hpp"
#include "cli/output/show.hpp"
#include "cli/output/text.hpp"
#include "cli/topology/cluster_report.hpp"

namespace valkeyxx::cli {

namespace {

using namespace std::chrono_literals;

constexpr auto look_every = 1s;

// A sentinel refuses CLUSTER like a single server, but has no keys.
void require_no_sentinel(const surveyed_node& node) {
    if (!node.visit || !node.visit->info || !info_number(node.visit->info->text(), "sentinel_masters")) return;
    const std::string address = node.visit->address.text();
    throw std::runtime_error{address + " is a sentinel: name its service, as in valkey+sentinel://HOST:PORT/NAME"};
}

cluster_report look_at(survey& servers, const config& settings) {
    const auto found = servers.run({.follows_replication = false, .limits_each_query = true}, settings.command_timeout);
    if (found.kind == deployment_kind::single_server) std::ranges::for_each(found.nodes, require_no_sentinel);
    return report_of(found);
}

// The lag and the words of an error vary while nothing happens.
std::string lasting_part(cluster_report report) {
    for (auto& node : report.nodes) {
        node.lag.reset();
        node.reason.clear();
    }
    return to_json(report);
}

std::string complaints_of(const cluster_report& report) {
    std::string lines;
    for (const auto* list : {&report.problems, &report.remarks}) {
        for (const auto& sentence : *list) lines += "valkeyxx: " + to_line(sentence) + "\n";
    }
    return lines;
}

}  // namespace

class topology final : public subcommand_base {
  public:
    explicit topology(CLI::App& app);

    /// Writes the topology to stdout; with --watch, again after each change until SIGINT, SIGTERM or SIGHUP. Returns
    /// the exit code: 0 if no information is missing.
    [[nodiscard]] int run() const override;

  private:
    [[nodiscard]] int watch(const config& settings) const;
    [[nodiscard]] std::string shown(const cluster_report& report) const;

    connection_options connection_;
    bool json_ = false;
    bool watch_ = false;
};

topology::topology(CLI::App& app) : subcommand_base{app} {
    app_.footer(
        "A node is up if it answers a PING at the address that it announces. The list includes nodes that a cluster "
        "does not report to clients, such as "
        "failed replicas.\n"
        "Example: valkeyxx topology --url valkey://127.0.0.1:7000 --watch");
    connection_.add_cluster(app_, "Time limit for each query to the nodes, such as 250ms or 5s (default: 2s)");
    app_.add_flag("--json", json_, "Print one line of JSON");
    app_.add_flag("--watch", watch_, "Print the topology again after each change, until Ctrl-C");
}

int topology::run() const {
    auto settings = connection_.settings();
    if (!connection_.has_deadline()) settings.command_timeout = 2s;
    if (watch_) return watch(settings);
    survey nodes{settings};
    const auto report = look_at(nodes, settings);
    write_result(shown(report));
    write_error(complaints_of(report));
    return report.problems.empty() ? 0 : 1;
}

int topology::watch(const config& settings) const {
    std::optional<signal_wait> signals;  // since the first look: until then, a signal ends the program at once
    survey nodes{settings};
    std::string last;
    std::string last_problems;
    int exit_code = 0;
    do {
        std::string problems;
        std::string news;
        try {
            const auto report = look_at(nodes, settings);
            problems = complaints_of(report);
            if (!report.problems.empty()) exit_code = 1;
            auto now = lasting_part(report);
            if (now != last) news = (last.empty() || json_ ? "" : "\n") + shown(report);
            last = std::move(now);
        } catch (const exception& failure) {  // the cause may be temporary, so the program keeps watching
            problems = "valkeyxx: " + to_line(failure.what()) + "\n";
            exit_code = 1;
        }
        if (!signals) signals.emplace();
        write_result(news);
        if (problems != last_problems) write_error(problems);
        last_problems = std::move(problems);
    } while (signals->wait(signal_wait::clock::now() + look_every) != signal_wait::reason::signal);
    return exit_code;
}

std::string topology::shown(const cluster_report& report) const {
    return json_ ? to_json(report) : to_text(report);
}

}  // namespace valkeyxx::cli

valkeyxx::cli::subcommand_ptr valkeyxx::cli::define_topology(CLI::App& app) {
    return std::make_unique<topology>(app);
}
