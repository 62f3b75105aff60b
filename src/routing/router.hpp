// Maps slots to nodes: the last topology, updated by each MOVED since then.
//
//   router r{seed};
//   r.adopt(map, r.tick());                    // from CLUSTER SLOTS
//   r.moved(866, r.intern({"10.0.0.7", 7001})); // from a MOVED
//   node_id n = r.primary(866);
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/prefetch.hpp"
#include "base/random.hpp"
#include "routing/node_id.hpp"
#include "routing/nodes/node_status.hpp"
#include "routing/reads/node_reads.hpp"
#include "routing/slot_set.hpp"
#include "topology/age.hpp"
#include "topology/cluster_identity.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::routing {

class router {
  public:
    /// Translates an address of the cluster into the one that the client uses; empty: they are the same.
    using remap = std::function<endpoint(const endpoint&)>;

    explicit router(std::uint64_t seed, remap how = {});

    void set_remap(remap how) noexcept { remap_ = std::move(how); }
    /// The only server has turned out to be a node of a cluster, whose topology is not known yet.
    void forget_topology() noexcept;

    /// The ID of the node that the client reaches at this endpoint. New endpoints get a new ID.
    node_id intern(const endpoint& at);
    /// The same, but `no_node` for a new endpoint.
    [[nodiscard]] node_id find(const endpoint& at) const noexcept {
        const auto known = ids_.find(at);
        return known == ids_.end() ? no_node : known->second;
    }
    /// The ID of the node to which the cluster gives this address. `no_node` if there are so many addresses already
    /// that they must be made up.
    node_id named(const endpoint& by_cluster);
    /// The same for an address that another node has reported.
    node_id named(const endpoint& told, node_id by) { return named(meant(told, nodes_[by].announced_host)); }
    /// The address that a node means by `told`, if the cluster knows that node under the host `by`: see
    /// own_machine.hpp. If `remap` translates the address, it is returned unchanged.
    [[nodiscard]] endpoint meant(const endpoint& told, std::string_view by) const { return meant(told, by, remap_); }
    [[nodiscard]] static endpoint meant(const endpoint& told, std::string_view by, const remap& how);
    [[nodiscard]] const endpoint& at(node_id node) const noexcept { return nodes_[node].at; }
    /// The host under which the cluster knows the node.
    [[nodiscard]] const std::string& host_of(node_id node) const noexcept { return nodes_[node].announced_host; }
    /// The node that the client reaches at this endpoint, if it is part of the current topology; else `no_node`.
    [[nodiscard]] node_id member_at(const endpoint& at) const noexcept;
    /// The first ID that has had the node's address.
    [[nodiscard]] node_id address_of(node_id node) const noexcept { return nodes_[node].address; }
    /// For a single server, whose address can lead to one server after another: an ID with this address that is not in
    /// the topology, and for which `is_unused` holds. It becomes the ID of the address with replace_primary().
    node_id spare_at(node_id address, const std::function<bool(node_id)>& is_unused);
    /// The number of IDs so far. They start at 0.
    [[nodiscard]] std::size_t known_nodes() const noexcept { return nodes_.size(); }

    /// A counter of changes by moved() and similar functions. It serves as the time of the router.
    [[nodiscard]] std::uint32_t tick() const noexcept { return tick_; }

    /// Adopts a topology that was requested at the time `asked`. Slots that have moved since then keep the owner that
    /// the MOVED has named. The addresses are those of the cluster. True: the topology agrees with these MOVEDs.
    /// Shards without slots count only for primaries_without_slots().
    /// @param by  the node that has reported it; `no_node`: none
    bool adopt(const shard_map& map, std::uint32_t asked, node_id by = no_node);

    /// A node has reported that `to` serves `slot`. If `to` is a replica of the slot's shard, this was a failover, and
    /// the whole shard has a new primary. Otherwise only this slot has migrated.
    void moved(std::uint16_t slot, node_id to);
    /// For a single shard: this node has replaced its primary. Another node with its address leaves the topology.
    void replace_primary(node_id by);
    /// For a single shard: subscriptions stay at this former primary. `no_node`: they go to the primary.
    void keep_listeners_at(node_id former) noexcept { with_listeners_ = former; }
    [[nodiscard]] node_id former_with_listeners() const noexcept { return with_listeners_; }
    /// Where to subscribe to the channels of the slot.
    [[nodiscard]] node_id source_of(std::uint16_t slot) const noexcept {
        return with_listeners_ != no_node ? with_listeners_ : primary(slot);
    }
    /// For a single shard: a former primary is no replica of it any more.
    void forget_replica(node_id node) noexcept;
    /// The single server in the configuration was a replica from the start.
    void begin_at_replica(node_id named) noexcept { named_replica_ = named; }
    /// That server, if the client has left it for its primary; else `no_node`.
    [[nodiscard]] node_id left_replica() const noexcept {
        return named_replica_ != no_node && is_replica(named_replica_) ? named_replica_ : no_node;
    }
    /// A replica reports that it is a primary: its shard has failed over to it. False if the node is not known as a
    /// replica.
    bool promoted(node_id replica);

    /// The primaries that have lost slots since the last call, each once.
    [[nodiscard]] std::vector<node_id> take_departures() noexcept { return std::exchange(departures_, {}); }

    /// The primary that serves the slot; `no_node` if none is known. Requires slot < slot_count.
    [[nodiscard]] node_id primary(std::uint16_t slot) const noexcept {
        const auto index = shard_of_[slot];
        return index == no_shard ? no_node : heads_[index];
    }
    /// Begins to load what primary() needs for the slot: the table is too large to stay in the fastest cache. Reads
    /// nothing, so any thread may call it at any time.
    void prefetch(std::uint16_t slot) const noexcept { base::prefetch_to_read(&shard_of_[slot]); }
    /// Whether the node is a primary or a replica in the current topology.
    [[nodiscard]] bool serves(node_id node) const noexcept {
        return node < nodes_.size() && nodes_[node].role != role::none;
    }
    /// ASK has led to the node. It is a member although the topology may not list it yet, until it stops answering.
    /// If the topology still lists it as a replica, the next one may omit it.
    void note_importing(node_id node) noexcept { nodes_[node].imports = nodes_[node].is_new = !is_primary(node); }
    /// Whether no topology has listed the node since then. It counts as a primary that was not replaced.
    [[nodiscard]] bool is_new_node(node_id node) const noexcept { return nodes_[node].is_new && !serves(node); }
    [[nodiscard]] bool is_member(node_id node) const noexcept { return serves(node) || nodes_[node].imports; }
    /// Primaries that had no slots in the last topology. They hold keys while they import their first one.
    [[nodiscard]] std::span<const node_id> primaries_without_slots() const noexcept { return without_slots_; }
    [[nodiscard]] bool is_primary(node_id node) const noexcept { return nodes_[node].role == role::primary; }
    [[nodiscard]] bool is_replica(node_id node) const noexcept { return nodes_[node].role == role::replica; }
    /// The primary of the node's shard, or of its former shard if another node has replaced it there; `no_node` if it
    /// has none.
    [[nodiscard]] node_id head_of(node_id node) const noexcept;
    /// Whether the node was a primary, and all its slots have gone to nodes that continue other shards.
    [[nodiscard]] bool has_merged(node_id node) const noexcept { return nodes_[node].has_merged; }
    /// As head_of(), but `no_node` if the node has merged: it may be a replica in another shard now.
    [[nodiscard]] node_id head_of_own_shard(node_id node) const noexcept {
        return has_merged(node) ? no_node : head_of(node);
    }
    /// The replicas of a primary.
    [[nodiscard]] std::span<const node_id> replicas_of(node_id primary) const noexcept;
    /// The node and all others of its shard.
    [[nodiscard]] std::vector<node_id> shard_with(node_id node) const;
    /// All nodes of the current topology, primaries first.
    [[nodiscard]] std::vector<node_id> members() const;
    [[nodiscard]] std::vector<node_id> primaries() const;
    /// The same without a copy.
    [[nodiscard]] std::span<const node_id> heads() const noexcept { return heads_; }
    [[nodiscard]] std::vector<node_id> replicas() const;
    [[nodiscard]] bool has_several_shards() const noexcept { return heads_.size() > 1; }
    [[nodiscard]] node_id random_primary() noexcept;
    [[nodiscard]] node_id random_member() noexcept;

    /// The node for commands without keys: a primary if there is one. It stays the same until it is replaced.
    [[nodiscard]] node_id default_node() noexcept;
    /// It stays the default node as long as one that the client has picked would.
    void begin_with_default_node(node_id node) noexcept { default_ = node; }
    /// The user has chosen this node of the topology.
    void set_default_node(node_id node) noexcept { default_ = chosen_ = node; }
    /// The node for a command that changes the node which runs it, if no target names one: the default node if the user
    /// has chosen it, or the only node. `no_node`: it could mean several.
    [[nodiscard]] node_id implied_node() noexcept;
    [[nodiscard]] bool is_chosen(node_id node) const noexcept { return node == chosen_; }
    /// The node has failed. If it is the default node, another primary replaces it, if there is one.
    void replace_default_node(node_id failed) noexcept;

    /// The node is silent, and messages wait for it. If it answers again, publishers return to it: a message that they
    /// sent through another node could reach subscribers before those that this node still has to pass on.
    void owes_messages(node_id node) noexcept;
    /// Undoes replace_default_node() for such a node.
    void answers_again(node_id node) noexcept;
    /// The connection of those messages has ended.
    void owes_nothing(node_id node) noexcept { nodes_[node].was_default = nodes_[node].was_in_use = false; }

    /// For config::channels_by_slot: the primary of the slot, or the next one that has not failed since it was checked.
    /// `no_node`: all have.
    [[nodiscard]] node_id node_for_channel(std::uint16_t slot) const noexcept;
    /// The same for PUBLISH, unless the user has chosen the default node.
    [[nodiscard]] node_id publisher_for(std::uint16_t slot) noexcept;
    [[nodiscard]] bool has_failed(node_id node) const noexcept { return nodes_[node].has_failed; }
    void set_failed(node_id node, bool has_failed) noexcept { nodes_[node].has_failed = has_failed; }

    /// Whether there is a topology.
    [[nodiscard]] bool ready() const noexcept { return is_ready_; }
    /// How many topologies have been adopted. Changes by moved() and similar functions do not count.
    [[nodiscard]] std::uint64_t adoptions() const noexcept { return adoptions_; }
    /// The node that has reported the last of them; `no_node`: none.
    [[nodiscard]] node_id told_by() const noexcept { return told_by_; }

    /// The nodes of the last topology, unless another cluster is expected.
    [[nodiscard]] topology::cluster_identity& identity() noexcept { return identity_; }
    [[nodiscard]] topology::id_expiry& id_expiry() noexcept { return id_expiry_; }
    /// The ID of the node that a topology has last named at this address; empty: none has.
    [[nodiscard]] const std::string& id_of(node_id node) const noexcept { return nodes_[node].cluster_id; }
    /// The addresses that have got an ID, or another one, since the last call.
    [[nodiscard]] std::vector<node_id> take_reassigned() noexcept { return std::exchange(reassigned_, {}); }

    /// How old the topology is.
    [[nodiscard]] topology::age& age() noexcept { return age_; }
    /// When the sentinels of a service were asked that have last confirmed its primary. Their answers are only adopted
    /// if something has changed. nullopt: there is no such service.
    [[nodiscard]] std::optional<std::chrono::steady_clock::time_point> confirmed_at() const noexcept {
        return age_.confirmed_at();
    }
    void set_confirmed_at(std::optional<std::chrono::steady_clock::time_point> asked) noexcept {
        age_.set_confirmed_at(asked);
    }

    /// Sets whether the node may answer reads. Nodes are `well` until this is called.
    void set_health(node_id node, health how) noexcept;
    /// The reference is valid until the router gets another node or topology.
    [[nodiscard]] node_status& status(node_id node) noexcept { return nodes_[node].status; }
    [[nodiscard]] const node_status& status(node_id node) const noexcept { return nodes_[node].status; }
    /// The same holds for this reference. routing/reads/reader_choice.hpp chooses the node for a read.
    [[nodiscard]] node_reads& reads_of(node_id node) noexcept { return nodes_[node].reads; }
    [[nodiscard]] const node_reads& reads_of(node_id node) const noexcept { return nodes_[node].reads; }
    [[nodiscard]] bool is_in_own_zone(node_id node) const noexcept { return nodes_[node].zone == own_zone_; }
    void set_zone(node_id node, std::string_view zone) { nodes_[node].zone = zone; }
    /// The zone for read_from::same_zone.
    void set_own_zone(std::string_view zone) { own_zone_ = zone; }

    /// The current topology, including each MOVED, with the addresses that the client uses.
    [[nodiscard]] shard_map snapshot() const;

    base::random& random() noexcept { return random_; }

  private:
    static constexpr std::uint16_t no_shard = 0xFFFF;
    enum class role : std::uint8_t { none, primary, replica };

    struct member {
        endpoint at;
        node_id address = no_node;  // see address_of()
        std::string announced_host;
        std::string cluster_id = {};  // the node's ID in the cluster, if known
        std::string zone = {};
        node_status status = {};
        node_reads reads = {};
        std::uint16_t shard = no_shard;  // of `role`
        node_id successor = no_node;     // the node that has replaced it as the primary, after it has left
        std::uint32_t departure = 0;     // its index in departures_, if it has an entry there
        enum role role = role::none;
        bool imports = false;
        bool is_new = false;
        bool has_merged = false;
        bool has_failed = false;
        bool was_default = false;  // at owes_messages()
        bool was_in_use = false;   // it had not failed then
    };

    struct group {
        std::vector<node_id> replicas = {};
    };

    bool take_over(const shard_map& map, std::uint32_t asked, node_id by);
    void describe(node_id node, const node_info& info);
    void give(std::uint16_t slot, node_id to);
    void note_departure(node_id from);
    std::uint16_t shard_with_primary(node_id node);
    std::uint16_t add_shard(node_id primary);
    void enlist(std::uint16_t shard);
    void note_successor(node_id old_head, const group& old, node_id successor);
    void promote(std::uint16_t shard, node_id replica);
    void begin_term(node_id primary) noexcept { nodes_[primary].reads.term = ++terms_; }

    remap remap_;
    std::vector<member> nodes_;
    std::unordered_map<endpoint, node_id> ids_;
    // The primary of each shard. They are stored together, apart from the rest of the shards, since every command looks
    // up one of them.
    std::vector<node_id> heads_;
    std::vector<group> shards_;  // in the same order
    std::array<std::uint16_t, slot_count> shard_of_{};
    std::array<std::uint32_t, slot_count> moved_at_{};  // tick of the last MOVED of each slot
    std::vector<node_id> without_slots_;
    std::vector<node_id> departures_;
    std::vector<node_id> reassigned_;
    topology::cluster_identity identity_;
    topology::id_expiry id_expiry_;
    std::string own_zone_;
    std::uint32_t tick_ = 0;
    node_id default_ = no_node;
    node_id chosen_ = no_node;  // the last argument of set_default_node()
    node_id named_replica_ = no_node;
    node_id with_listeners_ = no_node;
    bool is_ready_ = false;
    std::uint64_t adoptions_ = 0;
    std::uint64_t terms_ = 0;  // see node_reads::term
    node_id told_by_ = no_node;
    topology::age age_;
    base::random random_;
};

}  // namespace valkeyxx::routing
