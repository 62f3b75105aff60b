// What makes commands slow, and which errors clients are getting.
#include <algorithm>
#include <array>
#include <limits>

#include "cli/doctor/rules/rules.hpp"
#include "cli/output/amounts.hpp"

namespace valkeyxx::cli::doctor {

namespace {

// All in seconds.
constexpr double recent = 300;
constexpr double noticeable = 0.01;
constexpr double slow_once = 0.1;
constexpr double slow_in_sum = 0.25;
constexpr double slower_round_trip = 0.1;
constexpr double slow_round_trip = 0.5;

constexpr double many_errors = 5;
constexpr double own_commands = 8;  // at most, between the two INFOs

// Monitoring and replication, which no application can avoid.
bool is_routine(std::string_view command) {
    constexpr auto routine = std::to_array<std::string_view>({"acl", "auth", "client", "cluster", "command", "config",
                                                              "hello", "info", "ping", "psync", "replconf", "slowlog"});
    return std::ranges::contains(routine, command);
}

// The new name of a renamed command is a secret. The statistics have only the original names.
std::string public_name(const examined_node& node, const std::string& command) {
    const bool listed =
        node.info.has("cmdstat_" + command) || !node.info.starting_with("cmdstat_" + command + "|").empty();
    return listed ? command : "a command";
}

void check_slow_log(const examined_node& node, diagnosis& found) {
    std::map<std::string, std::vector<slow_command>> by_name;
    for (const slow_command& entry : node.slow_log) {
        if (entry.age <= recent && entry.seconds >= noticeable && !is_routine(entry.name))
            by_name[entry.name].push_back(entry);
    }
    for (const auto& [name, entries] : by_name) {
        double sum = 0;
        for (const slow_command& entry : entries) sum += entry.seconds;
        const double longest = std::ranges::max_element(entries, {}, &slow_command::seconds)->seconds;
        if (longest < slow_once && sum < slow_in_sum) continue;
        found.add(finding_kind::slow_commands, severity::warning, node.name(),
                  public_name(node, name) + " took up to " + short_time(longest) + " (" +
                      counted(entries.size(), "time") + ", last " + period(entries.front().age) + " ago, from " +
                      entries.front().client + ")");
    }
    if (node.settings.number("slowlog-log-slower-than") < 0 || node.settings.text("slowlog-max-len") == "0") {
        found.not_checked("slow commands", node.name(), "the slow log is off");
    }
}

void check_busy_time(const examined_node& node, diagnosis& found) {
    if (node.interval <= 0) return;
    const auto report = [&](double seconds, double limit, const std::string& what) {
        if (seconds < limit * node.interval) return;
        found.add(finding_kind::overloaded, severity::warning, node.name(),
                  "spends " + whole(std::min(100.0, 100 * seconds / node.interval)) + " % of its time " + what);
    };
    // With I/O threads, the main thread also uses the processor while it waits.
    if (node.info.number("io_threads_active") == 0)
        report(node.growth("used_cpu_user_main_thread") + node.growth("used_cpu_sys_main_thread"), 0.9,
               "on the processor");
    for (const auto& [command, counts] : node.info.starting_with("cmdstat_")) {
        report(node.growth("cmdstat_" + command, "usec") / 1e6, 0.5, "in " + command);
    }
}

void check_errors(const examined_node& node, diagnosis& found) {
    for (const std::string code : {"NOAUTH", "WRONGPASS", "NOPERM", "READONLY", "NOREPLICAS", "MISCONF", "OOM",
                                   "MASTERDOWN", "TRYAGAIN", "CROSSSLOT"}) {
        const double ours = code == "NOPERM" && !node.unanswered.empty() ? own_commands : 0;
        if (const double errors = node.growth("errorstat_" + code, "count"); errors >= ours + many_errors) {
            found.add(finding_kind::commands_refused, severity::warning, node.name(),
                      "answered " + code + " " + whole(errors) + " times in " + period(node.interval));
        }
    }
}

}  // namespace

void check_load(const layout& plan, diagnosis& found) {
    double fastest = std::numeric_limits<double>::max();
    for (const examined_node* node : plan.nodes) fastest = std::min(fastest, node->round_trip.value_or(fastest));
    for (const examined_node* node : plan.nodes) {
        check_slow_log(*node, found);
        check_busy_time(*node, found);
        check_errors(*node, found);
        if (node->was_late && node->state == contact::answers)
            found.add(finding_kind::slow_node, severity::warning, node->name(),
                      "answered only some questions within the time limit");
        if (const double took = node->round_trip.value_or(0);
            took >= std::min(slow_round_trip, fastest + slower_round_trip)) {
            found.add(finding_kind::slow_node, severity::warning, node->name(),
                      "its best round trip took " + short_time(took) +
                          (took > fastest ? ", that of the fastest node " + short_time(fastest) : ""));
        }
    }
}

}  // namespace valkeyxx::cli::doctor
