// Whether a server, as a primary, keeps confirmed writes and their records, and accepts them.
#include <algorithm>
#include <array>
#include <charconv>
#include <ranges>

#include "cli/doctor/rules/promise_rules.hpp"
#include "cli/doctor/rules/rules.hpp"
#include "cli/doctor/rules/writer_rights.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::doctor {

namespace {

// If it has not, the outcome is unknown.
bool has_told(const shard_case& at, const examined_node& node, const std::string& setting, outcome& hidden) {
    if (node.settings.has(setting)) return true;
    const auto refusal = node.unanswered.find("settings");
    at.not_checked(setting, node.name(),
                   refusal == node.unanswered.end() ? "CONFIG GET does not list it" : refusal->second, hidden);
    return false;
}

// Whether BGREWRITEAOF or the growth of the file can have started a rewrite.
bool has_cause_to_rewrite(const examined_node& node) {
    if (node.info.has("cmdstat_bgrewriteaof") || !node.settings.has("auto-aof-rewrite-percentage")) return true;
    const double percent = node.settings.number("auto-aof-rewrite-percentage");
    const double size = node.info.number("aof_current_size");
    return percent > 0 && size > node.settings.number("auto-aof-rewrite-min-size") &&
           size * 100 >= node.info.number("aof_base_size") * (100 + percent);
}

// After appendonly was turned on, and after a replica's full copy, a restart finds no usable file until a rewrite has
// ended. INFO shows that rewrite like any other, and its sizes and counters stay from earlier files. So it can prove
// that a rewrite is the first, but not that it is a later one.
void judge_first_file(const shard_case& at, const examined_node& node) {
    constexpr auto what = promise_problem::not_persistent;
    const fields& info = node.info;
    const bool rewrites = info.number("aof_rewrite_in_progress") > 0 || info.number("aof_rewrite_scheduled") > 0;
    if (info.number("aof_enabled") == 0 || !rewrites) return;
    if (!has_cause_to_rewrite(node)) {
        at.add(what, node.name(), "has not finished its first append-only file");
        at.advise(what,
                  "Do not restart a server that writes its first append-only file until its INFO has "
                  "aof_rewrite_in_progress:0 and aof_rewrite_scheduled:0. If that does not happen, see its log.");
        at.outlook.loss.raise(possible::yes, "a primary that restarts before its first append-only file lacks them");
    } else {
        at.not_checked("the append-only file", node.name(),
                       "the file that it is writing may be its first; ask again when that rewrite has ended",
                       at.outlook.loss);
    }
}

// Of Redis, 8.8 is the first version that was tried and found right.
bool replays_without_rights(const fields& info) {
    using version = std::array<int, 3>;
    const bool is_valkey = info.has("valkey_version");
    const std::string text = info.text(is_valkey ? "valkey_version" : "redis_version");
    version own{};
    for (auto [number, digits] : std::views::zip(own, std::views::split(text, '.')))
        std::from_chars(digits.data(), digits.data() + digits.size(), number);  // it stays 0 if that is no number
    if (!is_valkey) return own >= version{8, 8, 0};
    constexpr auto first_mended = std::to_array<version>({{7, 2, 15}, {8, 0, 11}, {8, 1, 10}, {9, 0, 6}, {9, 1, 2}});
    const auto covers = [&own](const version& first) {
        return own[0] == first[0] && own[1] == first[1] && own >= first;
    };
    return own >= first_mended.back() || std::ranges::any_of(first_mended, covers);
}

// Operators often take these commands from a user, and no append-only file has them.
constexpr auto never_replayed = std::to_array<std::string_view>(
    {"-@admin", "-acl", "-bgrewriteaof", "-bgsave", "-client", "-cluster", "-config", "-debug", "-failover", "-keys",
     "-module", "-monitor", "-psync", "-replconf", "-replicaof", "-save", "-shutdown", "-slaveof", "-sync"});

// The file has the writes of a script as a transaction. Older servers replay those with the rights of the user
// "default", even if it is off, and drop what it may not run.
void judge_replay(const shard_case& at, const examined_node& node) {
    if (replays_without_rights(node.info)) return;
    const auto not_checked = [&](const std::string& why) {
        at.not_checked("the user default", node.name(), why, at.outlook.loss);
    };
    const auto user = node.users.find("default");
    if (user == node.users.end()) {
        const auto refusal = node.unanswered.find("users");
        return not_checked(refusal == node.unanswered.end() ? "ACL LIST does not list it" : refusal->second);
    }
    if (allows_everything(user->second, never_replayed)) {
        // Also without files: the command line can restrict the user.
        if (has_unsaved_users(node))
            not_checked(
                "ACL SETUSER has changed users, and a restart would undo that; save them, or add them to what the "
                "server starts with and run CONFIG RESETSTAT");
        return;
    }
    constexpr auto what = promise_problem::writes_dropped_at_start;
    at.add(what, node.name(), "has a user default that may not run all writes on all keys");
    // A change that is not saved would only hide the problem.
    if (user->second.contains("off") && !node.settings.text("aclfile").empty()) {
        std::vector<std::string> allow{"ACL", "SETUSER", "default", "~*", "+@all"};
        if (limits_databases(user->second)) allow.emplace_back("alldbs");
        at.add_step(what, node, allow);
        at.add_step(what, node, {"ACL", "SAVE"});
    }
    at.outlook.loss.raise(possible::yes, "a primary that restarts drops those of scripts and transactions");
}

// With everysec, even the death of the process loses writes: it keeps them in memory while an fsync is running.
void judge_persistence(const shard_case& at, const examined_node& node) {
    constexpr auto what = promise_problem::not_persistent;
    const auto mend = [&](const std::string& setting, const std::string& now, const std::string& wanted) {
        if (now == wanted) return;
        at.add(what, node.name(), "has " + setting + " " + now);
        at.add_step(what, node, {"CONFIG", "SET", setting, wanted});
        at.outlook.loss.raise(possible::yes, "a primary that restarts before a failover can lack them");
    };
    if (node.info.has("aof_enabled")) {
        mend("appendonly", node.info.number("aof_enabled") > 0 ? "yes" : "no", "yes");
    } else if (has_told(at, node, "appendonly", at.outlook.loss)) {
        mend("appendonly", node.settings.text("appendonly"), "yes");
    }
    if (has_told(at, node, "appendfsync", at.outlook.loss))
        mend("appendfsync", node.settings.text("appendfsync"), "always");
    // It suspends fsync during each rewrite and each snapshot.
    if (constexpr const char* setting = "no-appendfsync-on-rewrite"; node.settings.has(setting))
        mend(setting, node.settings.text(setting), "no");
    judge_first_file(at, node);
    judge_replay(at, node);
}

void judge_eviction(const shard_case& at, const examined_node& node) {
    if (!node.info.has("maxmemory_policy")) {
        at.not_checked("maxmemory-policy", node.name(), "INFO does not list it", at.outlook.loss);
        return;
    }
    const std::string policy = node.info.text("maxmemory_policy");
    if (policy == "noeviction" || node.info.text("maxmemory") == "0") return;
    at.add(promise_problem::keys_evictable, node.name(), "has maxmemory, and maxmemory-policy " + policy);
    at.add_step(promise_problem::keys_evictable, node, {"CONFIG", "SET", "maxmemory-policy", "noeviction"});
    at.outlook.loss.raise(possible::yes, "a full server evicts keys, also without a failure");
}

void judge_required_replicas(const shard_case& at, const examined_node& node) {
    // INFO has this field only if the setting is in effect.
    if (!node.info.has("min_slaves_good_slaves") || !has_told(at, node, "min-replicas-to-write", at.outlook.stop))
        return;
    const double required = node.settings.number("min-replicas-to-write");
    const std::size_t needed = at.made.most_confirmations();
    const auto working = std::ranges::count_if(at.followers, &follower::confirms);
    if (required <= static_cast<double>(needed) || required < static_cast<double>(working)) return;
    constexpr auto what = promise_problem::more_replicas_required;
    at.add(what, node.name(), "has min-replicas-to-write " + whole(required));
    at.add_step(what, node, {"CONFIG", "SET", "min-replicas-to-write", std::to_string(needed)});
    at.outlook.stop.raise(possible::yes, "min-replicas-to-write is " + whole(required));
}

// A replica leaves only if its primary keeps cluster-migration-barrier others.
void judge_migration(const shard_case& at, const examined_node& node) {
    constexpr const char* setting = "cluster-allow-replica-migration";
    if (!has_told(at, node, setting, at.outlook.stop) || node.settings.text(setting) == "no") return;
    if (static_cast<double>(at.one.replicas.size()) <= node.settings.number("cluster-migration-barrier")) return;
    at.add(promise_problem::replica_migration, node.name(), std::string{"has "} + setting + " yes");
    at.add_step(promise_problem::replica_migration, node, {"CONFIG", "SET", setting, "no"});
}

std::string joined_words(const std::set<std::string>& words) {
    std::string all;
    for (const std::string& word : words) all += (all.empty() ? "" : " ") + word;
    return all;
}

void judge_rights(const shard_case& at, const examined_node& node) {
    constexpr auto what = promise_problem::rights_missing;
    const std::string user = "the user " + quoted_text(at.made.user);
    const writer_rights& rights = node.rights;
    if (!rights.why_unknown.empty()) {
        for (outcome* hidden : {&at.outlook.loss, &at.outlook.stop})
            at.not_checked("the rights of " + user, node.name(), rights.why_unknown, *hidden);
    }
    if (rights.lacks_user) {
        at.add(what, node.name(), user + " is missing or off");
        at.advise(what, "Create the user, or turn it on, with ACL SETUSER.");
    }
    if (!rights.renamed.empty()) {
        at.add(what, node.name(), "has renamed or disabled " + joined_words(rights.renamed));
        at.advise(what, "Remove the rename-command of these commands, and restart the server.");
    }
    if (!rights.missing.empty()) {
        at.add(what, node.name(), user + " lacks " + joined_words(rights.missing));
        std::vector<std::string> grant{"ACL", "SETUSER", at.made.user};
        grant.insert(grant.end(), rights.missing.begin(), rights.missing.end());
        at.add_step(what, node, grant);
    }
    const std::size_t about_info = rights.missing.count("+info") + rights.renamed.count("info");
    if (about_info > 0) at.outlook.loss.raise(possible::yes, "without INFO, a lost write can count as confirmed");
    if (rights.lacks_user || rights.missing.size() + rights.renamed.size() > about_info)
        at.outlook.stop.raise(possible::yes, "they fail at a primary where the user lacks rights");
}

void judge_open_slots(const shard_case& at) {
    const examined_node& primary = *at.one.primary.node;
    const listed_node* own = line_of(primary, primary.id);
    if (own == nullptr || !own->has_flag("myself")) {
        at.not_checked("the slots", primary.name(), "it has not answered CLUSTER NODES", at.outlook.loss);
        return;
    }
    slot_set open;
    for (const open_slot& one : own->open_slots) open.set(one.slot);
    if (open.none()) return;
    at.add(promise_problem::slot_moving, primary.name(), "is migrating or importing " + slots_phrase(open));
    at.outlook.loss.raise(possible::yes, "a slot is moving");
}

}  // namespace

void judge_servers(const shard_case& at) {
    const bool in_cluster = at.plan.kind == deployment_kind::cluster;
    const bool confirms = at.made.most_confirmations() > 0;
    const auto judge_as_primary = [&](const examined_node& node) {
        if (confirms && !at.made.restarts_late) judge_persistence(at, node);
        judge_eviction(at, node);
        judge_required_replicas(at, node);
        judge_rights(at, node);
    };
    judge_as_primary(*at.one.primary.node);
    if (in_cluster) judge_open_slots(at);
    if (in_cluster && confirms) judge_migration(at, *at.one.primary.node);
    if (at.plan.kind == deployment_kind::single_server) return;
    for (const follower& one : at.followers) {
        if (!one.is_examined()) continue;
        if (one.bar.empty()) judge_as_primary(*one.who->node);
        if (in_cluster && confirms) judge_migration(at, *one.who->node);
    }
}

}  // namespace valkeyxx::cli::doctor
