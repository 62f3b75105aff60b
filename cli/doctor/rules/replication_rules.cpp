// Whether each primary has replicas that follow it and could replace it.
#include <algorithm>
#include <array>
#include <cmath>
#include <set>
#include <string>

#include "cli/common/decimal.hpp"
#include "cli/common/split.hpp"
#include "cli/doctor/rules/promotion.hpp"
#include "cli/doctor/rules/rules.hpp"
#include "cli/doctor/rules/sha256.hpp"
#include "cli/doctor/rules/step.hpp"
#include "cli/output/amounts.hpp"

namespace valkeyxx::cli::doctor {

namespace {

// A replica that could not be asked counts, unless it is down.
bool may_be_linked(const member& replica) {
    if (replica.is_down()) return false;
    return !replica.info().has("role") || replica.info().text("master_link_status") == "up";
}

std::string followed_by(const fields& info) {
    return info.text("master_host") + ":" + info.text("master_port");
}

std::string link_state(const fields& info) {
    if (info.number("master_sync_in_progress") > 0) return "is receiving a full copy from " + followed_by(info);
    const double down = info.number("master_link_down_since_seconds");
    const bool never = down < 0 || down > info.number("uptime_in_seconds") + 1;
    return "its link to " + followed_by(info) + (never ? " has never been up" : " has been down for " + period(down));
}

// At the same offset, the counts are equal. Under load, they are from different moments.
void check_key_counts(const examined_node& primary, const examined_node& replica, diagnosis& found) {
    const auto differ = [](const fields& original, const fields& copy) {
        const bool same_moment = original.number("master_repl_offset") == copy.number("slave_repl_offset");
        return std::abs(key_count(original) - key_count(copy)) >
               (same_moment ? 0 : std::max(1000.0, key_count(original) / 10));
    };
    if (!differ(primary.info, replica.info) || !differ(primary.earlier, replica.earlier)) return;
    found.add(finding_kind::replica_differs, severity::warning, replica.name(),
              "has " + whole(key_count(replica.info)) + " keys, and " + primary.name() + " has " +
                  whole(key_count(primary.info)));
}

void check_link(const examined_node& primary, const examined_node& replica, diagnosis& found) {
    if (!replica.is_replica()) return;
    if (replica.info.text("master_link_status") != "up") {
        const bool refuses = replica.ping_error.starts_with("MASTERDOWN");
        found.add(finding_kind::replica_unlinked, severity::warning, replica.name(),
                  link_state(replica.info) + (refuses ? "; reads fail with MASTERDOWN" : ""));
        return;
    }
    const auto history = replica.info.text("master_replid");
    if (!primary.info.has("master_replid")) return;
    if (history != primary.info.text("master_replid")) {
        found.add(finding_kind::wrong_primary, severity::warning, replica.name(),
                  "follows " + followed_by(replica.info) + ", and has other data than the primary " + primary.name());
        return;
    }
    // Under load, offsets of the same moment always differ. So the primary's is from the earlier look.
    const double applied = replica.info.number("slave_repl_offset");
    if (history == primary.earlier.text("master_replid") && applied < primary.earlier.number("master_repl_offset")) {
        const bool stands = replica.growth("slave_repl_offset") == 0;
        found.add(finding_kind::replica_behind, severity::warning, replica.name(),
                  "lacks " + short_bytes(primary.info.number("master_repl_offset") - applied) + " of the writes of " +
                      primary.name() + (stands ? ", and applies none" : ", some older than a second"));
    } else {
        check_key_counts(primary, replica, found);
    }
}

// ACL LIST has the digests of passwords. False if there is no way to compare.
bool refuses_password(const std::set<std::string>& rules, const std::string& password) {
    const auto digest = sha256_text(password);
    return digest ? !rules.contains("#" + *digest) : password.empty();
}

// The order of the rules is not known here, so this is true only if it does not matter.
bool forbids_replication(const std::set<std::string>& rules) {
    const auto any = [&rules](const std::string& sign) {
        return std::ranges::any_of(std::array{"psync", "@admin", "@dangerous", "@slow"},
                                   [&](const char* right) { return rules.contains(sign + right); });
    };
    return !any("+") && (any("-") || !rules.contains("+@all"));
}

// Why the primary would refuse a replica with these settings, decided without trying it, and without showing any
// password. Empty if it would not, or if that is not known.
std::string login_problem(const fields& settings, const examined_node& primary) {
    const auto by_certificate = primary.settings.text("tls-auth-clients-user");
    if (!settings.has("masterauth") || primary.users.empty() || (!by_certificate.empty() && by_certificate != "off"))
        return "";
    const auto password = settings.text("masterauth");
    const bool names_user = !password.empty() && !settings.text("masteruser").empty();
    const auto user = primary.users.find(names_user ? settings.text("masteruser") : "default");
    if (user == primary.users.end() || user->second.contains("off"))
        return "its user (masteruser) is missing or off on " + primary.name();
    const auto& rules = user->second;
    if (rules.contains("nopass")) {
        if (!password.empty() && !names_user) return "has masterauth, but " + primary.name() + " has no password";
    } else if (refuses_password(rules, password)) {
        return (password.empty() ? "has no masterauth for the password of "
                                 : "its masterauth is not the password of ") +
               primary.name();
    }
    return forbids_replication(rules) ? "its user (masteruser) may not run PSYNC on " + primary.name() : "";
}

void check_login(const member& of, const member& at, const std::string& when, diagnosis& found) {
    if (of.node == nullptr || at.node == nullptr) return;
    if (const auto password = of.node->settings.text("masterauth"); !password.empty() && !sha256_text(password))
        found.not_checked("masterauth", of.name(), "comparing passwords needs a program that is built with TLS");
    if (const auto problem = login_problem(of.node->settings, *at.node); !problem.empty()) {
        found.add(finding_kind::replication_login, severity::warning, of.name(), problem + when);
    }
}

// The hard and the soft limit of a replica's output buffer, as far as they are set and known.
std::set<double> buffer_limits(const examined_node& primary) {
    const std::string setting = primary.settings.text("client-output-buffer-limit");
    const auto words = parts_of(setting, " ");  // for each class: its name, hard limit, soft limit, seconds
    if (words.size() < 8) return {};
    std::set<double> limits{parse_decimal(words[5]).value_or(0), parse_decimal(words[6]).value_or(0)};
    limits.erase(0);
    return limits;
}

// Whether the present writes fill the buffer during a copy. To load a copy takes about as long as to save it.
bool overflows_during_copy(const examined_node& primary, double limit) {
    const double saving = std::max(
        {1.0, primary.info.number("rdb_last_bgsave_time_sec"), primary.info.number("rdb_current_bgsave_time_sec")});
    return primary.growth("master_repl_offset") * 2 * saving > limit * primary.interval ||
           primary.info.number("mem_clients_slaves") > limit / 2;
}

bool is_copying(const shard& one) {
    const examined_node& primary = *one.primary.node;
    const bool has_begun = primary.growth("sync_full") > 0 ||
                           std::ranges::any_of(primary.info.starting_with("slave"), [](const auto& line) {
                               return fields::of_list(line.second).text("state") == "wait_bgsave";
                           });
    return std::ranges::any_of(one.replicas, [has_begun](const member& replica) {
        return replica.info().text("master_link_status") == "down" &&
               (has_begun || replica.info().number("master_sync_in_progress") > 0);
    });
}

// The counters run since the server's start, and include clients of all kinds. So the cause must also be present now.
void check_sync_loop(const shard& one, diagnosis& found) {
    constexpr const char* closings = "client_output_buffer_limit_disconnections";
    const examined_node& primary = *one.primary.node;
    const double closed = primary.info.number(closings);
    const double copies = primary.info.number("sync_full");
    if (closed < 2 || copies <= static_cast<double>(one.replicas.size()) || !is_copying(one)) return;
    const auto limits = buffer_limits(primary);
    const bool has_just_restarted = primary.growth(closings) > 0 && primary.growth("sync_full") > 0;
    if (!has_just_restarted && (limits.empty() || !overflows_during_copy(primary, *limits.begin()))) return;
    found.add(finding_kind::sync_loop, severity::warning, primary.name(),
              "has begun " + whole(copies) + " full copies, and closed " + whole(closed) +
                  " connections at client-output-buffer-limit");
    if (limits.empty()) return;
    constexpr double usual_limit = 256 << 20;
    const double now = *limits.rbegin();
    const std::vector<std::string> raise{"CONFIG", "SET", "client-output-buffer-limit",
                                         "replica " + whole(std::max(usual_limit, 2 * now)) + " 0 0"};
    found.add_step(finding_kind::sync_loop, step_at(primary, raise));
    for (const member& replica : one.replicas) {
        if (!replica.is_down()) found.add_step(finding_kind::sync_loop, step_at(*replica.node, raise));
    }
}

void check_promotion(const shard& one, const layout& plan, diagnosis& found) {
    std::map<std::string, std::string> bars;
    for (const member& replica : one.replicas) {
        if (replica.is_down()) continue;
        const auto bar = bar_to_promotion(replica, one.primary, plan);
        if (bar.empty()) return;
        bars[replica.name()] = bar + ", so nothing replaces " + one.primary.name();
    }
    for (const auto& [node, fact] : bars)
        found.add(finding_kind::failover_disabled, critical_if(one.primary.is_down()), node, fact);
}

void check_required_replicas(const examined_node& primary, diagnosis& found) {
    if (!primary.info.has("min_slaves_good_slaves") || primary.is_replica()) return;
    const double good = primary.info.number("min_slaves_good_slaves");
    const auto required = primary.settings.text("min-replicas-to-write");
    if (good >= std::max(1.0, primary.settings.number("min-replicas-to-write"))) return;
    found.add(finding_kind::too_few_replicas, severity::critical, primary.name(),
              "min-replicas-to-write is " + (required.empty() ? "set" : required) +
                  ", and the number of good replicas is " + whole(good));
}

// As many as more than half of the shards have.
std::size_t expected_replicas(const layout& plan) {
    std::vector<std::size_t> counts;
    for (const shard& one : plan.shards) {
        if (one.has_keys) counts.push_back(one.replicas.size());
    }
    std::ranges::sort(counts);
    const std::size_t least = plan.kind == deployment_kind::single_server ? 0 : 1;
    return counts.empty() ? least : std::max(least, counts[(counts.size() - 1) / 2]);
}

void check_count(const shard& one, std::size_t expected, diagnosis& found) {
    if (expected > 0 && std::ranges::none_of(one.replicas, may_be_linked)) {
        found.add(finding_kind::replica_missing, severity::warning, one.primary.name(),
                  one.replicas.empty() ? "has no replica" : "has no working replica");
    } else if (one.replicas.size() < expected) {
        found.add(
            finding_kind::replica_missing, severity::warning, one.primary.name(),
            "has " + counted(one.replicas.size(), "replica") + ", while most shards have " + std::to_string(expected));
    }
}

void check_roles(const shard& one, diagnosis& found) {
    if (one.primary.info().text("role") == "slave") {
        found.add(
            finding_kind::wrong_primary, severity::critical, one.primary.name(),
            "should be the primary, but follows " + followed_by(one.primary.info()) + "; writes fail with READONLY");
    }
    for (const member& replica : one.replicas) {
        if (replica.info().text("role") != "master") continue;
        found.add(finding_kind::wrong_primary, severity::critical, replica.name(),
                  "should follow " + one.primary.name() + ", but is a primary and takes writes of its own");
    }
}

// The setting after whose time this node marks another as failing, if that is longer than `seconds`.
std::string timeout_above(double seconds, const examined_node& node, deployment_kind kind) {
    const bool in_cluster = kind == deployment_kind::cluster;
    const std::string setting = in_cluster ? "cluster-node-timeout" : "down-after-milliseconds";
    const double timeout = (in_cluster ? node.settings : node.watched.primary).number(setting) / 1000;
    return timeout > seconds ? setting + " is " + period(timeout) : "";
}

// Why no failover has begun, if nobody suspects the primary yet.
std::string waiting_time(const layout& plan) {
    for (const examined_node* node : plan.nodes) {
        const auto timeout = timeout_above(0, *node, plan.kind);
        if (!timeout.empty()) return "; no node marks it as failing (" + timeout + ")";
    }
    return "";
}

void check_timeouts(const layout& plan, diagnosis& found) {
    constexpr double longest = 180;  // seconds
    for (const examined_node* node : plan.nodes) {
        const auto timeout = timeout_above(longest, *node, plan.kind);
        if (!timeout.empty()) found.add(finding_kind::failover_slow, severity::warning, node->name(), timeout);
    }
}

void report_outage(const shard& one, const layout& plan, diagnosis& found) {
    std::vector<member> running = one.replicas;
    std::erase_if(running, [](const member& replica) { return replica.is_down(); });
    found.add(finding_kind::primary_unavailable, severity::critical, one.primary.name(),
              "is the primary of " + (one.slots.any() ? slots_phrase(one.slots) : "all keys") +
                  (running.empty() ? ", and no replica is up" : "; replicas that are up: " + names_of(running)) +
                  (one.primary.suspected_by.empty() ? waiting_time(plan) : ""));
}

}  // namespace

void check_replication(const layout& plan, diagnosis& found) {
    check_timeouts(plan, found);
    const std::size_t expected = expected_replicas(plan);
    const bool fails_over = plan.kind != deployment_kind::single_server;
    for (const shard& one : plan.shards) {
        if (!one.has_keys) continue;
        if (plan.kind != deployment_kind::cluster) check_roles(one, found);
        if (fails_over) check_promotion(one, plan, found);
        if (one.primary.is_down()) {
            report_outage(one, plan, found);
            continue;  // which explains the state of its replicas
        }
        check_count(one, expected, found);
        check_sync_loop(one, found);
        check_required_replicas(*one.primary.node, found);
        for (const member& replica : one.replicas) {
            if (replica.is_down()) continue;
            check_link(*one.primary.node, *replica.node, found);
            check_login(replica, one.primary, may_be_linked(replica) ? "; this will show when it reconnects" : "",
                        found);
            if (fails_over) check_login(one.primary, replica, "; this will show after a failover", found);
        }
    }
}

}  // namespace valkeyxx::cli::doctor
