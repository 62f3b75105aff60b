#include "cli/top/model.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "cli/output/slots.hpp"

namespace valkeyxx::cli::top {
namespace {

constexpr std::size_t most_events = 500;

std::pair<condition, std::string> state_of(const membership::entry& one, bool is_silent) {
    const reading& last = *one.last;
    if (!one.answers && last.self) return {condition::wrong_id, "another node answers there"};
    if (is_silent && (one.answers || last.state == condition::unknown)) return {condition::silent, ""};
    if (one.is_elsewhere) return {condition::bad_address, "the node answers only at " + last.address.text()};
    if (last.state == condition::up && (one.node.is_failed || one.node.is_suspected)) return {condition::failed, ""};
    return {last.state, last.reason};
}

std::string predicate_for(condition state) {
    if (state == condition::no_link) return "has no link to its primary";
    if (state == condition::wrong_id || state == condition::bad_address) return "has a wrong address";
    if (state == condition::refuses) return "refuses";
    if (state == condition::failed) return "answers, but others take it for failed";
    if (state == condition::full) return "has no free memory";
    return "is " + std::string{name_of(state)};
}

// The primary is found by the ID of its stream, since the replica may know it by another address.
figure lag_of(const reading& replica, std::span<const membership::entry> nodes, const std::set<endpoint>& silent) {
    if (replica.self->is != role::replica || !replica.offset) return std::nullopt;
    for (const membership::entry& one : nodes) {
        const reading& last = *one.last;
        if (!one.answers || one.node.is != role::primary || silent.contains(last.address)) continue;
        if (last.offset && last.replication_id == replica.replication_id)
            return std::max(*last.offset - *replica.offset, 0.0);
    }
    return std::nullopt;
}

std::string named_slots(const std::vector<slot_range>& ranges) {
    int count = 0;
    for (const slot_range& one : ranges) count += one.last - one.first + 1;
    if (ranges.size() > 3) return std::to_string(count) + " slots";
    return (count == 1 ? "slot " : "slots ") + slots_text(ranges);
}

}  // namespace

void model::update(const membership& nodes, const std::set<endpoint>& silent, std::string time) {
    board_.time = std::move(time);
    board_.is_cluster = nodes.is_cluster();
    board_.new_events = 0;
    board_.served_slots = 0;
    const bool was_down = std::exchange(board_.is_cluster_down, false);
    const auto entries = nodes.entries();
    auto changes = slots_.update(entries);
    board_.open_slots = slots_.open_slots();
    for (const membership::entry& one : entries) {
        const bool is_silent =
            silent.contains(one.last->address) || (!one.answers && silent.contains(one.node.address));
        update_state(one, is_silent);
        row& shown = known_[one.node.id].shown;
        shown.slots = slots_.share_of(one.node.id).count;
        shown.open_slots = slots_.share_of(one.node.id).open;
        if (shown.history.size() == longest_history) shown.history.erase(shown.history.begin());
        figures& now = shown.history.emplace_back();
        if (!one.answers || is_silent) continue;
        now = one.last->measured;
        now.lag = lag_of(*one.last, entries, silent);
        if (shown.slots > 0 && one.last->is_cluster_down) {
            board_.is_cluster_down = true;
        } else if (shown.state != condition::loading && !one.node.is_failed && !one.is_elsewhere) {
            board_.served_slots += shown.slots;
        }
    }
    for (const membership::entry& one : entries) update_role(one.node, changes.moved);
    report(changes);
    if (board_.is_cluster_down && !was_down)
        add_event("cluster_down", tone::bad, "the cluster is down: primaries refuse their keys");
    if (was_down && !board_.is_cluster_down && board_.served_slots > 0)
        add_event("cluster_up", tone::good, "the cluster is up");
    forget_all_but(entries);
    arrange_rows();
    // New events are never dropped, since the modes that print lines have not seen them.
    const auto kept = std::min(std::max(most_events, board_.new_events), board_.events.size());
    board_.events.erase(board_.events.begin(), board_.events.end() - static_cast<std::ptrdiff_t>(kept));
}

void model::add_event(std::string_view kind, tone weight, std::string text) {
    board_.events.push_back({kind, weight, std::move(text), board_.time});
    ++board_.new_events;
}

std::string model::name(const std::string& id) const {
    const auto found = known_.find(id);
    return found != known_.end() ? found->second.shown.address.text() : id;
}

void model::update_state(const membership::entry& node, bool is_silent) {
    const auto [place, is_new] = known_.try_emplace(node.node.id, remembered{.shown = {.is = node.node.is}});
    row& shown = place->second.shown;
    if (is_new || !node.node.address.host.empty()) shown.address = node.node.address;
    shown.asked_at = node.answers ? node.last->address : node.node.address;
    const std::string subject = shown.address.text() + " ";
    if (is_new && !board_.rows.empty()) add_event("joined", tone::plain, subject + "has joined");
    if (node.answers) {
        const std::string before = std::exchange(place->second.run_id, node.last->run_id);
        if (!before.empty() && before != node.last->run_id)
            add_event("restarted", tone::warning, subject + "has restarted");
    }
    const condition before = shown.state;
    std::tie(shown.state, shown.reason) = state_of(node, is_silent);
    if (shown.state == before ||
        (!shown.has_problem() && (before == condition::unknown || shown.state == condition::unknown)))
        return;
    add_event("state", tone_of(shown.state),
              subject + predicate_for(shown.state) + (shown.reason.empty() ? "" : ": " + shown.reason));
}

// A replica that has become a primary is a failover: in a cluster if it has taken slots, which are then no move;
// elsewhere unless it is a replaced primary that has come back.
void model::update_role(const member& node, slot_ledger::moves& moved) {
    remembered& one = known_[node.id];
    const role before = std::exchange(one.shown.is, node.is);
    std::string replaced;
    if (before == role::replica && node.is == role::primary) {
        const auto taken = std::ranges::find_if(moved, [&](const auto& move) { return move.first.to == node.id; });
        if (taken != moved.end()) {
            replaced = taken->first.from;
            moved.erase(taken);
        } else if (!board_.is_cluster && one.has_answered_as_replica) {
            replaced = one.follows;
        }
        one.follows.clear();
    }
    if (node.is == role::replica || one.shown.slots > 0) one.follows = node.primary_id;
    if (!replaced.empty()) {
        add_event("failover", tone::notice, "failover: " + name(node.id) + " has replaced " + name(replaced));
        if (const auto old = known_.find(replaced); old != known_.end()) old->second.follows = node.id;
    } else if (before != node.is) {
        add_event("role", tone::plain,
                  name(node.id) + " is now a " + std::string{name_of(node.is)} +
                      (node.primary_id.empty() ? "" : " of " + name(node.primary_id)));
    }
    one.has_answered_as_replica = node.is == role::replica && (one.has_answered_as_replica || one.shown.now().ping);
}

void model::report(const slot_ledger::changes& slots) {
    const auto add = [this](std::string_view kind, tone weight, const char* verb, const slot_ledger::moves& all) {
        for (const auto& [move, ranges] : all) {
            add_event(kind, weight, named_slots(ranges) + verb + " from " + name(move.from) + " to " + name(move.to));
        }
    };
    add("slots_opened", tone::warning, " moving", slots.opened);
    add("slots_closed", tone::plain, " no longer moving", slots.closed);
    add("slots_moved", tone::ops, " moved", slots.moved);
}

void model::forget_all_but(std::span<const membership::entry> nodes) {
    std::set<std::string_view> present;
    for (const membership::entry& one : nodes) present.insert(one.node.id);
    std::erase_if(known_, [&](const auto& one) {
        if (present.contains(one.first)) return false;
        add_event("left", tone::warning, name(one.first) + " has left");
        return true;
    });
}

// During a failover, two nodes may name each other. Then the least ID in the circle stands for the shard.
std::string model::leader_of(const std::string& id) const {
    std::vector<std::string> path{id};
    while (true) {
        const std::string& next = known_.at(path.back()).follows;
        if (!known_.contains(next)) return path.back();
        if (const auto again = std::ranges::find(path, next); again != path.end())
            return *std::min_element(again, path.end());
        path.push_back(next);
    }
}

void model::arrange_rows() {
    struct shard {
        int first_slot = slot_count;
        std::vector<row> rows;
    };
    std::map<std::string, shard> by_leader;
    for (const auto& [id, one] : known_) {
        const bool is_sentinel = one.shown.is == role::sentinel;
        shard& own = by_leader[board_.is_cluster ? leader_of(id) : is_sentinel ? "sentinels" : "servers"];
        own.first_slot = is_sentinel ? slot_count + 1 : std::min(own.first_slot, slots_.share_of(id).first);
        own.rows.push_back(one.shown);
    }
    std::multimap<int, std::vector<row>> by_slot;
    for (auto& [leader, one] : by_leader) by_slot.emplace(one.first_slot, std::move(one.rows));
    board_.rows.clear();
    int number = 0;
    for (auto& [slot, rows] : by_slot) {
        std::ranges::sort(rows, [](const row& a, const row& b) {
            return std::tie(a.is, b.slots, a.address) < std::tie(b.is, a.slots, b.address);
        });
        for (row& one : rows) {
            one.shard = number;
            one.is_in_shard = board_.is_cluster ? slot < slot_count : one.is != role::sentinel;
            board_.rows.push_back(std::move(one));
        }
        ++number;
    }
}

}  // namespace valkeyxx::cli::top
