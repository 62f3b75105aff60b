// What one node can run out of: memory, disk, room for clients, and the life of its certificate.
#include <algorithm>
#include <cmath>

#include "cli/doctor/rules/rules.hpp"
#include "cli/doctor/rules/step.hpp"
#include "cli/output/amounts.hpp"

namespace valkeyxx::cli::doctor {

namespace {

constexpr double nearly_full = 0.9;
constexpr double huge_buffer = 16 << 20;            // bytes
constexpr double clock_tolerance = 2;               // seconds
constexpr double certificate_notice = 14 * 86'400;  // seconds

bool can_evict(const fields& info) {
    const auto policy = info.text("maxmemory_policy");
    const char* candidates = policy.starts_with("volatile") ? "expires" : "keys";
    const auto has_some = [candidates](const auto& db) { return fields::of_list(db.second).number(candidates) > 0; };
    return policy != "noeviction" && std::ranges::any_of(info.starting_with("db"), has_some);
}

void check_memory(const examined_node& node, diagnosis& found) {
    const fields& info = node.info;
    const double used = info.number("used_memory") - info.number("mem_not_counted_for_evict");
    const double limit = info.number("maxmemory");
    const auto usage = "uses " + short_bytes(used) + " of maxmemory " + short_bytes(limit) + ", with the policy " +
                       info.text("maxmemory_policy");
    // Replicas ignore their limit, until they become primaries.
    const bool refuses =
        !node.is_replica() && (node.growth("errorstat_OOM", "count") > 0 || (used >= limit && !can_evict(info)));
    if (limit > 0 && (refuses || (used >= nearly_full * limit && !can_evict(info)))) {
        found.add(finding_kind::memory_full, critical_if(refuses), node.name(),
                  usage + (refuses ? "; writes fail with OOM" : "; it can evict nothing"));
    }
    if (const double machine = info.number("total_system_memory");
        machine > 0 && info.number("used_memory_rss") >= nearly_full * machine) {
        found.add(finding_kind::memory_full, severity::warning, node.name(),
                  "takes " + short_bytes(info.number("used_memory_rss")) + " of its machine's " + short_bytes(machine));
    }
    if (const double evicted = node.growth("evicted_keys"); evicted > 0) {
        found.add(finding_kind::evicting, severity::warning, node.name(),
                  "evicted " + whole(evicted) + " keys in " + period(node.interval) + "; it " + usage);
    } else if (limit > 0 && used >= nearly_full * limit && can_evict(info) && info.number("evicted_keys") > 0) {
        found.add(finding_kind::evicting, severity::warning, node.name(),
                  "has evicted " + info.text("evicted_keys") + " keys, and still " + usage);
    }
}

void check_saves(const examined_node& node, diagnosis& found) {
    const auto check = [&](const std::string& field, bool stops_writes) {
        if (node.info.text(field) != "err") return;
        found.add(finding_kind::save_failed, critical_if(stops_writes && !node.is_replica()), node.name(),
                  field + " is err" + (stops_writes ? "; writes fail with MISCONF" : ""));
        found.add_step(finding_kind::save_failed, field.starts_with("rdb") ? step_at(node, {"BGSAVE", "SCHEDULE"})
                                                                           : step_at(node, {"BGREWRITEAOF"}));
    };
    check("rdb_last_bgsave_status", node.ping_error.starts_with("MISCONF"));
    check("aof_last_bgrewrite_status", false);
    if (node.info.number("aof_enabled") > 0) check("aof_last_write_status", true);
}

std::string client_phrase(const connected_client& client) {
    const auto& name = client.name;
    return "client " + client.id + (name.empty() ? "" : " (" + name + ")") + " at " + client.address;
}

std::string main_source(const std::vector<connected_client>& clients) {
    std::map<std::string, std::size_t> by_host;
    for (const connected_client& client : clients) {
        const auto& address = client.address;
        ++by_host[address.substr(0, address.rfind(':'))];
    }
    const auto most = std::ranges::max_element(by_host, {}, [](const auto& host) { return host.second; });
    return most == by_host.end() ? "" : ", " + std::to_string(most->second) + " from " + most->first;
}

void check_clients(const examined_node& node, diagnosis& found) {
    const double limit = node.info.number("maxclients");
    const double open = node.info.number("connected_clients") + node.info.number("cluster_connections") +
                        node.info.number("connected_slaves");
    const double rejected = node.growth("rejected_connections");
    if (limit > 0 && open >= nearly_full * limit) {
        found.add(finding_kind::clients_full, critical_if(rejected > 0), node.name(),
                  "has " + whole(open) + " connections of maxclients " + whole(limit) + main_source(node.clients));
    } else if (rejected > 0) {
        found.add(finding_kind::clients_full, severity::critical, node.name(),
                  "rejected " + whole(rejected) + " connections in " + period(node.interval));
    }
    for (const connected_client& client : node.clients) {
        const auto& flags = client.flags;
        if (flags.contains('O')) {
            found.add(finding_kind::monitor_running, severity::warning, node.name(), client_phrase(client));
            found.add_step(finding_kind::monitor_running, step_at(node, {"CLIENT", "KILL", "ID", client.id}));
        }
        const bool replicates = flags.find_first_of("SM") != std::string::npos;
        if (!replicates && client.bytes >= huge_buffer) {
            found.add(finding_kind::client_buffers, severity::warning, node.name(),
                      client_phrase(client) + " holds " + short_bytes(client.bytes) + " after " + client.last_command);
            found.add_step(finding_kind::client_buffers, step_at(node, {"CLIENT", "KILL", "ID", client.id}));
        }
    }
    const double buffers = node.info.number("mem_clients_normal");
    if (const double memory = node.info.number("maxmemory");
        memory > 0 && buffers >= std::max(huge_buffer, memory / 4)) {
        found.add(finding_kind::client_buffers, severity::warning, node.name(),
                  "all clients together hold " + short_bytes(buffers) + " of maxmemory " + short_bytes(memory));
    }
}

void check_dates(const examined_node& node, diagnosis& found) {
    if (std::abs(node.clock_ahead) > clock_tolerance) {
        found.add(finding_kind::clock_wrong, severity::warning, node.name(),
                  "is " + period(std::abs(node.clock_ahead)) + (node.clock_ahead > 0 ? " ahead of" : " behind") +
                      " this machine");
    }
    if (const double left = node.certificate_left.value_or(certificate_notice); left < certificate_notice) {
        found.add(finding_kind::certificate, critical_if(left <= 0), node.name(),
                  left <= 0 ? "its certificate expired " + period(-left) + " ago"
                            : "its certificate expires in " + period(left));
    }
}

}  // namespace

void check_resources(const examined_node& node, diagnosis& found) {
    check_memory(node, found);
    check_saves(node, found);
    check_clients(node, found);
    check_dates(node, found);
}

}  // namespace valkeyxx::cli::doctor
