// Whether the nodes of a cluster agree on its members and slots.
#include <algorithm>

#include "cli/doctor/rules/rules.hpp"
#include "cli/output/amounts.hpp"

namespace valkeyxx::cli::doctor {

namespace {

constexpr double uneven = 4;              // times the mean of the other shards
constexpr double much_memory = 64 << 20;  // bytes

bool is_alone(const examined_node& node) {
    return !node.id.empty() && node.view.size() == 1;
}

class cluster_check {
  public:
    cluster_check(const layout& plan, diagnosis& found) : plan_{plan}, found_{found}, members_{plan.members()} {
        for (const examined_node* node : plan.nodes) {
            if (!node->id.empty() && (members_.size() == 1 || !is_alone(*node))) viewers_.push_back(node);
        }
        for (const examined_node* viewer : viewers_) {
            const auto known = ids_known_to(*viewer);
            for (const member& who : members_) {
                if (!known.contains(who.id)) unknown_to_[who.id].push_back(viewer);
            }
        }
        for (const shard& one : plan.shards) {
            covered_ |= one.slots;
            slots_[one.primary.id] = one.slots;
        }
    }

    void run() {
        for (const examined_node* stranger : plan_.strangers) check_stranger(*stranger);
        if (viewers_.empty()) return;
        for (const member& who : members_) check_membership(who);
        if (!covered_.all())
            found_.add(finding_kind::slots_uncovered, severity::critical, "",
                       "no node claims " + slots_phrase(~covered_));
        for (const examined_node* viewer : viewers_) {
            check_hostnames(*viewer);
            check_pings(*viewer);
            check_owners(*viewer);
            check_open_slots(*viewer);
            check_stranded_keys(*viewer);
            if (viewer->cluster.text("cluster_state") == "fail")
                found_.add(finding_kind::cluster_down, critical_if(!viewer->is_replica()), viewer->name(),
                           viewer->is_replica() ? "cluster_state is fail (replica)" : "cluster_state is fail");
        }
        check_majority();
        check_balance();
    }

  private:
    [[nodiscard]] std::string name_of(const std::string& id) const {
        const auto who = std::ranges::find(members_, id, &member::id);
        return who == members_.end() ? "node " + id : who->name();
    }

    void check_stranger(const examined_node& node) {
        if (is_alone(node)) {
            found_.add(finding_kind::node_reset, severity::warning, node.name(),
                       "knows no other node, and none knows its ID");
        } else if (node.is_seed) {
            found_.add(finding_kind::foreign_node, severity::critical, node.name(),
                       node.id.empty() ? "is not in cluster mode"
                                       : "is in another cluster of " + counted(node.view.size(), "node"));
        }
    }

    void check_membership(const member& who) {
        if (who.node != nullptr && is_alone(*who.node)) {
            if (members_.size() > 1) {
                found_.add(finding_kind::node_reset, critical_if(!covered_.all()), who.name(),
                           "knows no other node, while these still list it");
            } else if (covered_.none()) {
                found_.add(finding_kind::node_reset, severity::critical, who.name(),
                           "knows no other node and has no slots. To see the cluster, name another node");
            }
            return;
        }
        const bool has_slots = slots_[who.id].any();
        for (const examined_node* viewer : unknown_to_[who.id]) {
            found_.add(finding_kind::node_forgotten, critical_if(has_slots), viewer->name(),
                       "does not know " + who.name());
        }
        if (!who.is_down() && who.node == who.at_address && !who.suspected_by.empty()) {
            found_.add(finding_kind::bus_broken, critical_if(has_slots), who.name(),
                       "is marked as failing by " + some_of(who.suspected_by.names, who.suspected_by.unnamed));
        } else if (!who.is_down() && who.node == who.at_address && who.linked_from.empty() && !who.lost_by.empty()) {
            found_.add(finding_kind::bus_broken, severity::warning, who.name(), "no node has a link to it");
        }
    }

    void check_hostnames(const examined_node& viewer) {
        if (viewer.settings.text("cluster-preferred-endpoint-type") != "hostname") return;
        for (const listed_node& line : viewer.view) {
            if (!line.hostname.empty() || line.slots.empty()) continue;
            found_.add(finding_kind::wrong_address, severity::critical, name_of(line.id),
                       R"(has no hostname, so nodes with cluster-preferred-endpoint-type hostname redirect to "?")");
        }
    }

    // A node suspects no other from which it gets any message, even if its own get no answers.
    void check_pings(const examined_node& viewer) {
        const double timeout = viewer.settings.number("cluster-node-timeout") / 1000;
        std::vector<std::string> silent;
        for (const member& who : members_) {
            if (who.is_down() || who.node != who.at_address || !who.suspected_by.empty() || who.node == &viewer)
                continue;
            const auto ping = viewer.open_pings.find(who.id);
            if (timeout > 0 && ping != viewer.open_pings.end() && ping->second > timeout) silent.push_back(who.name());
        }
        if (!silent.empty())
            found_.add(finding_kind::bus_broken, severity::warning, viewer.name(),
                       "gets no PONG from " + some_of(silent));
    }

    void check_owners(const examined_node& viewer) {
        slot_set assigned;
        for (const listed_node& line : viewer.view) {
            if (line.slots.empty()) continue;
            const slot_set given = slots_of(line);
            assigned |= given;
            if (const slot_set wrong = given & covered_ & ~slots_[line.id]; wrong.any())
                report_owner(viewer, wrong, name_of(line.id));
        }
        if (const slot_set missing = covered_ & ~assigned; missing.any()) report_owner(viewer, missing, "no node");
    }

    void report_owner(const examined_node& viewer, const slot_set& slots, const std::string& believed) {
        std::vector<std::string> owners;
        for (const shard& one : plan_.shards) {
            if ((one.slots & slots).any()) owners.push_back(one.primary.name());
        }
        found_.add(finding_kind::slots_disagree, severity::critical, viewer.name(),
                   "assigns " + slots_phrase(slots) + " to " + believed + ", against the claim of " + some_of(owners));
    }

    // Since Valkey 8, replicas repeat those of their primaries.
    void check_open_slots(const examined_node& viewer) {
        const listed_node* own = line_of(viewer, viewer.id);
        if (own == nullptr || own->role != node_role::primary) return;
        std::map<std::pair<bool, std::string>, slot_set> moves;
        for (const open_slot& open : own->open_slots) {
            if (open.slot < slot_count) moves[{open.is_importing, open.peer_id}].set(open.slot);
        }
        for (const auto& [way, slots] : moves) {
            found_.add(finding_kind::slots_open, severity::warning, viewer.name(),
                       (way.first ? "is importing " : "is migrating ") + slots_phrase(slots) +
                           (way.first ? " from " : " to ") + name_of(way.second));
        }
    }

    void check_stranded_keys(const examined_node& node) {
        slot_set slots;
        std::uint64_t keys = 0;
        for (const auto& [slot, count] : node.stranded_keys) {
            slots.set(slot);
            keys += count;
        }
        if (slots.none()) return;
        found_.add(finding_kind::keys_stranded, severity::warning, node.name(),
                   "has " + counted(keys, "key") + " in " + slots_phrase(slots));
    }

    void check_majority() {
        std::vector<member> lost = plan_.voters();
        const std::size_t all = lost.size();
        std::erase_if(lost, [](const member& voter) { return !voter.is_down() || voter.is_heard(); });
        if (lost.empty() || all - lost.size() >= plan_.votes_needed()) return;
        found_.add(finding_kind::majority_lost, severity::critical, "",
                   "without " + names_of(lost) + ", " + std::to_string(all - lost.size()) + " of " +
                       counted(all, "vote") + " are left, and a failover needs " +
                       std::to_string(plan_.votes_needed()));
    }

    void check_balance() {
        const std::vector<member> primaries = plan_.voters();
        const auto memory_of = [](const member& who) { return who.info().number("used_memory_dataset"); };
        const auto has_told = [](const member& who) { return who.info().has("used_memory_dataset"); };
        if (primaries.size() < 2 || !covered_.all() || !std::ranges::all_of(primaries, has_told)) return;
        const auto stands_out = [&primaries](double own, double all) {
            return own * static_cast<double>(primaries.size() - 1) >= uneven * (all - own);
        };
        double memory = 0;
        for (const member& who : primaries) memory += memory_of(who);
        for (const member& who : primaries) {
            const auto slots = static_cast<double>(slots_[who.id].count());
            if (stands_out(slots, slot_count) ||
                (memory_of(who) >= much_memory && stands_out(memory_of(who), memory))) {
                found_.add(finding_kind::uneven_shards, severity::warning, who.name(),
                           "has " + whole(slots) + " slots, and " + short_bytes(memory_of(who)) + " of the " +
                               short_bytes(memory) + " of data in " + counted(primaries.size(), "shard"));
            }
        }
    }

    const layout& plan_;
    diagnosis& found_;
    std::vector<member> members_;
    std::vector<const examined_node*> viewers_;                            // whose views count
    std::map<std::string, slot_set> slots_;                                // by ID
    std::map<std::string, std::vector<const examined_node*>> unknown_to_;  // by ID: the viewers that do not list it
    slot_set covered_;
};

}  // namespace

void check_cluster(const layout& plan, diagnosis& found) {
    cluster_check{plan, found}.run();
}

}  // namespace valkeyxx::cli::doctor
