// What should be the same on all nodes, and after a restart.
#include <algorithm>
#include <array>
#include <functional>
#include <set>

#include "cli/common/split.hpp"
#include "cli/doctor/rules/rules.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::doctor {

namespace {

// Beginnings of names. Only these settings are ever printed: any other could be a secret.
constexpr auto compared_settings = std::to_array<std::string_view>({"active",
                                                                    "aof-",
                                                                    "appendfsync",
                                                                    "appendonly",
                                                                    "auto-aof-",
                                                                    "client-output-buffer-limit",
                                                                    "client-query-buffer-limit",
                                                                    "cluster-allow-",
                                                                    "cluster-databases",
                                                                    "cluster-migration-barrier",
                                                                    "cluster-node-timeout",
                                                                    "cluster-preferred-endpoint-type",
                                                                    "cluster-replica-validity-factor",
                                                                    "cluster-require-full-coverage",
                                                                    "databases",
                                                                    "hash-max-",
                                                                    "hz",
                                                                    "io-threads",
                                                                    "lazyfree-",
                                                                    "lfu-",
                                                                    "list-",
                                                                    "lua-time-limit",
                                                                    "maxclients",
                                                                    "maxmemory",
                                                                    "min-replicas-",
                                                                    "notify-keyspace-events",
                                                                    "protected-mode",
                                                                    "proto-max-bulk-len",
                                                                    "repl-backlog-",
                                                                    "repl-diskless-",
                                                                    "repl-ping-replica-period",
                                                                    "repl-timeout",
                                                                    "replica-ignore-",
                                                                    "replica-read-only",
                                                                    "replica-serve-stale-data",
                                                                    "save",
                                                                    "set-max-",
                                                                    "slowlog-",
                                                                    "stop-writes-on-bgsave-error",
                                                                    "stream-node-",
                                                                    "tcp-keepalive",
                                                                    "timeout",
                                                                    "tls-auth-clients",
                                                                    "tls-cluster",
                                                                    "tls-replication",
                                                                    "zset-max-"});

bool is_compared(std::string_view name, deployment_kind kind) {
    if (name.contains('.')) return false;  // of a module
    // Where roles never change, it is usual that only some nodes save.
    if (kind == deployment_kind::single_server && (name == "save" || name.starts_with("append"))) return false;
    return std::ranges::any_of(compared_settings, [name](auto start) { return name.starts_with(start); });
}

using nodes_by_value = std::map<std::string, std::vector<std::string>>;
using comparisons = std::map<std::string, nodes_by_value>;  // by subject
using wording = std::function<std::string(const std::string& own, const std::string& usual)>;

// Names the nodes that do not have the most common value.
void report_unusual(const comparisons& all, finding_kind what, const wording& words, diagnosis& found) {
    for (const auto& [subject, values] : all) {
        const auto usual = std::ranges::max_element(values, {}, [](const auto& v) { return v.second.size(); });
        for (const auto& [own, nodes] : values) {
            if (own == usual->first) continue;
            const auto fact = subject + " " + words(own, usual->first) + " on " + some_of(usual->second);
            for (const auto& node : nodes) found.add(what, severity::warning, node, fact);
        }
    }
}

std::string with_values(const std::string& own, const std::string& usual) {
    return "is " + quoted_text(own) + ", but " + quoted_text(usual);
}

bool is_password(std::string_view rule) {
    return rule == "nopass" || rule.find_first_of("#><!") == 0;
}

// The ACL rules of the first list that the second lacks.
std::string extra_rules(const std::string& rules, const std::string& others) {
    const auto known = parts_of(others, " ");
    std::vector<std::string> extra;
    for (const auto rule : parts_of(rules, " ")) {
        if (!std::ranges::contains(known, rule)) extra.emplace_back(rule);
    }
    return some_of(extra);
}

std::string with_rules(const std::string& own, const std::string& usual) {
    if (own.empty()) return "is missing, but exists";
    if (usual.empty()) return "exists, but not";
    const auto more = extra_rules(own, usual);
    const auto fewer = extra_rules(usual, own);
    if (more.empty()) return "lacks " + fewer + ", which it has";
    return "has " + more + (fewer.empty() ? ", which it lacks" : " instead of " + fewer + " that it has");
}

// Prints no digest.
std::string without_passwords(const std::string& own, const std::string& usual) {
    if (own == "nopass ") return "needs no password, but needs one";
    return usual == "nopass " ? "needs a password, but needs none" : "does not have the same passwords as";
}

// Versions write the same rights in different words, so only nodes of one version are compared.
void compare_users(const std::vector<const examined_node*>& nodes, diagnosis& found) {
    std::set<std::string> names;
    for (const examined_node* node : nodes) {
        for (const auto& [name, rules] : node->users) names.insert(name);
    }
    comparisons users;
    comparisons logins;
    for (const examined_node* node : nodes) {
        for (const auto& name : names) {
            std::string rules;
            std::string passwords;
            if (const auto user = node->users.find(name); user != node->users.end()) {
                for (const auto& rule : user->second) (is_password(rule) ? passwords : rules) += rule + " ";
                logins["the user " + name][passwords].push_back(node->name());
            }
            users["the user " + name][rules].push_back(node->name());
        }
    }
    report_unusual(users, finding_kind::users_differ, with_rules, found);
    report_unusual(logins, finding_kind::users_differ, without_passwords, found);
}

void check_unsaved_users(const examined_node& node, diagnosis& found) {
    const auto is_open = [](const auto& user) { return user.first == "default" && user.second.contains("nopass"); };
    if (!has_unsaved_users(node) || std::ranges::all_of(node.users, is_open)) return;
    const bool has_acl_file = !node.settings.text("aclfile").empty();
    std::string fact = has_acl_file ? "but no ACL SAVE" : "but no CONFIG REWRITE";
    if (!has_acl_file && node.info.text("config_file").empty()) fact = "and has no file to save users in";
    found.add(finding_kind::users_unsaved, severity::warning, node.name(), "has run ACL SETUSER, " + fact);
}

std::string version_of(const fields& info) {
    return info.has("valkey_version") ? "Valkey " + info.text("valkey_version") : "Redis " + info.text("redis_version");
}

}  // namespace

// A server does not tell what its files contain, but counts the commands that change and save users. The counters have
// no order, so one command that may have saved or undone the change is enough for doubt.
bool has_unsaved_users(const examined_node& node) {
    const auto has_run = [&node](const std::string& command) {
        const auto counts = fields::of_list(node.info.text("cmdstat_" + command));
        return counts.number("calls") > counts.number("failed_calls");
    };
    if (!node.settings.has("aclfile")) return false;
    const bool was_saved = has_run(node.settings.text("aclfile").empty() ? "config|rewrite" : "acl|save");
    return has_run("acl|setuser") && !was_saved && !has_run("acl|load") && !has_run("acl|deluser");
}

void check_differences(const layout& plan, diagnosis& found) {
    comparisons settings;
    comparisons versions;
    std::map<std::string, std::vector<const examined_node*>> with_users;
    for (const examined_node* node : plan.nodes) {
        for (const auto& [name, text] : node->settings.starting_with("")) {
            if (is_compared(name, plan.kind)) settings[name][text].push_back(node->name());
        }
        for (const char* name : {"quorum", "down-after-milliseconds", "failover-timeout", "parallel-syncs"}) {
            if (node->watched.primary.has(name))
                settings[name][node->watched.primary.text(name)].push_back(node->name());
        }
        check_unsaved_users(*node, found);
        if (!node->info.has("redis_version")) continue;
        versions[node->is_sentinel ? "the sentinel" : "the server"][version_of(node->info)].push_back(node->name());
        if (!node->users.empty()) with_users[version_of(node->info)].push_back(node);
    }
    report_unusual(settings, finding_kind::settings_differ, with_values, found);
    report_unusual(versions, finding_kind::versions_differ, with_values, found);
    if (with_users.size() > 1) found.not_checked("users", "", "they are not compared between versions");
    for (const auto& [version, nodes] : with_users) compare_users(nodes, found);
}

}  // namespace valkeyxx::cli::doctor
