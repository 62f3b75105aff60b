// The shards and sentinels that the nodes describe, and which examined server is which of them.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "cli/doctor/rules/examination.hpp"
#include "cli/doctor/rules/phrases.hpp"

namespace valkeyxx::cli::doctor {

/// The nodes that have some opinion of a member.
struct witnesses {
    std::vector<std::string> names{};  ///< of all sentinels, but only of as many servers as a report shows
    std::size_t unnamed = 0;

    void add(const examined_node& node);
    [[nodiscard]] std::size_t size() const { return names.size() + unnamed; }
    [[nodiscard]] bool empty() const { return names.empty(); }
};

/// A node that should exist.
struct member {
    std::string id{};    ///< in a cluster
    endpoint address{};  ///< the announced one; without a host if there is none
    /// Its answers at any address, or the failure at its own. nullptr: it has no address, or another node is there.
    const examined_node* node = nullptr;
    const examined_node* at_address = nullptr;
    bool never_promoted = false;
    bool calls_others = false;  ///< it has a link to another node, whatever address it announces
    bool acknowledges = false;  ///< a server outside of a cluster has just heard from a replica with this address
    witnesses linked_from{};    ///< other nodes that are in touch with it
    witnesses lost_by{};        ///< those that are not
    witnesses suspected_by{};   ///< those of the latter that mark it as failing

    [[nodiscard]] std::string name() const { return address.host.empty() ? "node " + id : address.text(); }
    [[nodiscard]] const fields& info() const;
    /// It serves no client. One that only refuses new connections is not down. If false, there is a `node`.
    [[nodiscard]] bool is_down() const;
    /// Neither this program nor other nodes can connect to it.
    [[nodiscard]] bool is_gone() const {
        return (node == nullptr || (node->state == contact::unreachable && !node->expects_tls)) && !is_heard();
    }
    [[nodiscard]] bool is_heard() const {
        return acknowledges || (calls_others && suspected_by.empty()) || linked_from.size() > lost_by.size();
    }
};

struct shard {
    member primary{};
    std::vector<member> replicas{};
    slot_set slots{};
    bool has_keys = true;  ///< false in a cluster if it has no slots
};

/// Points into the examination.
struct layout {
    deployment_kind kind = deployment_kind::single_server;
    std::vector<shard> shards{};  ///< none if no node has told them
    std::vector<member> sentinels{};
    std::vector<const examined_node*> nodes{};      ///< each server once
    std::vector<const examined_node*> strangers{};  ///< servers outside of the cluster, which are not in `nodes`

    [[nodiscard]] std::vector<member> members() const;
    /// Those who decide on a failover.
    [[nodiscard]] std::vector<member> voters() const;
    [[nodiscard]] std::size_t votes_needed() const;
};

layout layout_of(const examination& exam);

slot_set slots_of(const listed_node& line);
/// The node with this ID in a view; nullptr if there is none.
const listed_node* line_of(const examined_node& viewer, const std::string& id);
/// For many searches in one view. Points into it.
std::unordered_set<std::string_view> ids_known_to(const examined_node& viewer);
/// The primary that a sentinel or a replica names; nullptr if there is none.
const listed_node* named_primary(const examined_node& viewer);
std::string names_of(std::span<const member> members);

}  // namespace valkeyxx::cli::doctor
