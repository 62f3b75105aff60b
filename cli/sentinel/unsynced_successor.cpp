#include "cli/sentinel/unsynced_successor.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "cli/connection/server_replies.hpp"

namespace valkeyxx::cli::sentinel {

namespace {

std::int64_t number_in(reply_view map, std::string_view name) {
    const auto text = map_field(map, name).text();
    std::int64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

standing newest(const candidate& one) {
    return one.own.value_or(one.listed);
}

bool beats(const standing& one, const standing& other) {
    if (one.priority == 0 || other.priority == 0) return other.priority == 0;
    return one.priority == other.priority ? one.offset > other.offset : one.priority < other.priority;
}

bool surely_beats(const candidate& one, const candidate& other) {
    return std::ranges::all_of(std::vector{one.listed, newest(one)}, [&other](const standing& its) {
        return beats(its, other.listed) && beats(its, newest(other));
    });
}

data_history history_in(std::string_view info) {
    return {.id = std::string{info_field(info, "master_replid")},
            .former_id = std::string{info_field(info, "master_replid2")},
            .offset = info_number(info, "master_repl_offset").value_or(0),
            .fork_at = info_number(info, "second_repl_offset").value_or(0)};
}

// Either of them may be the later one.
bool are_related(const data_history& one, const data_history& other) {
    return kinship_of(one, other) != kinship::foreign || kinship_of(other, one) != kinship::foreign;
}

bool is_outvoted(const data_history& its, std::span<const data_history> all) {
    const auto agreeing =
        std::ranges::count_if(all, [&its](const data_history& other) { return are_related(its, other); });
    return 2 * agreeing <= std::ssize(all);
}

}  // namespace

std::vector<candidate> read_candidates(reply_view service, reply_view replicas, const endpoint& by) {
    std::vector<candidate> all;
    if (read_sentinel_entry(service, node_role::primary, by).has_flag("failover_in_progress")) return all;
    const std::int64_t down_after = number_in(service, "down-after-milliseconds");
    for (const reply_view entry : replicas) {
        const listed_node line = read_sentinel_entry(entry, node_role::replica, by);
        const std::int64_t unlinked_for = number_in(entry, "master-link-down-time");
        if (line.has_flag("s_down") || line.has_flag("disconnected") || line.address.host.empty()) continue;
        if (down_after > 0 && unlinked_for / 10 > down_after) continue;
        all.push_back({.address = line.address,
                       .listed = {.priority = number_in(entry, "slave-priority"),
                                  .offset = number_in(entry, "slave-repl-offset"),
                                  .is_unsynced = unlinked_for < 0}});
    }
    return all;
}

void read_own_standing(std::string_view info, candidate& replica) {
    const auto role = info_field(info, "role");
    if (role.empty()) return;
    // A server that has started as a primary tells neither number, and the sentinel keeps those that it had.
    replica.own = {.priority = info_number(info, "slave_priority").value_or(replica.listed.priority),
                   .offset = info_number(info, "slave_repl_offset").value_or(replica.listed.offset),
                   .is_unsynced = role == "master" || info_number(info, "master_link_down_since_seconds") == -1};
    replica.history = history_in(info);
    if (info_field(info, "master_link_status") != "up") return;
    replica.linked_to = {.host = std::string{info_field(info, "master_host")},
                         .port = static_cast<std::uint16_t>(info_number(info, "master_port").value_or(0))};
}

void mark_foreign(std::span<candidate> candidates, const endpoint& primary, std::string_view info,
                  std::string_view cached) {
    data_history original = history_in(info);
    const data_history earlier = history_in(cached);
    std::vector<data_history> votes;
    for (const candidate& one : candidates) {
        if (original.id.empty() && one.linked_to == primary) original = one.history;
        if (!one.history.id.empty() && !newest(one).is_unsynced) votes.push_back(one.history);
    }
    for (candidate& one : candidates) {
        if (!one.own || one.own->is_unsynced || one.history.id.empty()) continue;
        if (!original.id.empty()) {
            // One that is overtaken has only followed a failover. Like each failover, the next can lose recent writes.
            one.own->is_unsynced = kinship_of(one.history, original) == kinship::foreign;
        } else if (!earlier.id.empty()) {
            one.own->is_unsynced = !are_related(one.history, earlier);
        } else {
            one.own->is_unsynced = is_outvoted(one.history, votes);
        }
    }
}

// The reply has the name, and then a pair of age and INFO for each server, beginning with the primary.
std::string_view cached_info_of_primary(reply_view cache) {
    const reply_view info = cache[1][0][1];
    return info.is_error() ? std::string_view{} : info.text();
}

const candidate* unsynced_successor(std::span<const candidate> candidates) {
    const auto found = std::ranges::find_if(candidates, [candidates](const candidate& one) {
        const bool is_barred = one.listed.priority == 0 && newest(one).priority == 0;
        return newest(one).is_unsynced && !is_barred &&
               std::ranges::none_of(candidates, [&one](const candidate& other) { return surely_beats(other, one); });
    });
    return found == candidates.end() ? nullptr : &*found;
}

}  // namespace valkeyxx::cli::sentinel
