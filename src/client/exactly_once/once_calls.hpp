// What the requests of one client share that take effect once. Requires the engine's lock.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "client/connection/request.hpp"
#include "features/exactly_once/once_groups.hpp"
#include "features/exactly_once/once_records.hpp"
#include "features/exactly_once/once_request.hpp"
#include "features/exactly_once/once_script.hpp"
#include "features/exactly_once/once_sharing.hpp"

namespace valkeyxx::clients {

class once_calls {
  public:
    once_calls(engine& e, std::uint64_t client);

    /// How far the node's clock is ahead of ours.
    [[nodiscard]] std::chrono::milliseconds ahead(routing::node_id node) const noexcept {
        return node < ahead_.size() ? ahead_[node] : std::chrono::milliseconds{0};
    }
    void learn_clock(routing::node_id node, std::chrono::milliseconds ahead);

    /// What the last handshake with the node has shown; `one_server` before the first.
    [[nodiscard]] protocol::peer_kind peer_at(routing::node_id node) const;
    /// Whether a handshake with the node has left open that it divides the keys among servers.
    [[nodiscard]] bool may_be_proxy(routing::node_id node) const {
        return peer_at(node) != protocol::peer_kind::one_server;
    }
    [[nodiscard]] features::key_places key_places() const;
    /// Whether the server may still turn out to be a node of a cluster, since it has not been connected yet.
    [[nodiscard]] bool may_meet_cluster() const;
    /// For separate calls that share a request. Requires a topology.
    [[nodiscard]] features::sharing_scope sharing_scope() const;
    /// Whether a pipeline tries features::join_slots(). It also does before the first handshake: no attempt runs
    /// without evidence of one server, and a group that is refused is divided.
    [[nodiscard]] bool joins_slots() const;
    /// The server has refused keys of several slots in one script.
    void note_slot_refusal() noexcept { keeps_slots_apart_ = true; }
    /// A group has got TRYAGAIN. Its slot is not kept, since to split a group of another slot only costs time.
    void note_moving_slot() noexcept { moving_slot_at_ = io::clock::now(); }
    [[nodiscard]] bool has_seen_moving_slot(io::time_point since) const noexcept { return moving_slot_at_ >= since; }

    /// The first time for each node: warns the observer if the node may evict records.
    void check_eviction(routing::node_id node);

    /// The script for a script of the user.
    std::shared_ptr<const features::once_script> script_with(std::string_view program);

    /// Tells the observer that the request has no record, if it is the first such one with its name.
    void tell_unsupported(const request& r, const char* why);

    /// The server has refused a pattern its record for lack of rights. Patterns then ask for none, until a server keeps
    /// another record.
    void note_refusal(const request& of_pattern);
    void note_record() noexcept { is_refused_ = false; }
    [[nodiscard]] bool is_refused() const noexcept { return is_refused_; }
    /// The reason for tell_unsupported() in that case.
    static constexpr const char* no_right =
        "the server refuses its record: allow what docs/security.md lists under Rights";

    /// By config::min_replicas_acknowledging. A pattern has a number of its own.
    [[nodiscard]] int least_replicas_for(const command_facts& write) const noexcept;
    /// The request waits for at least so many.
    void need_least_replicas(request& write) const noexcept;

    /// For the attempt that is being written.
    struct attempt_room {
        std::vector<const request*> calls;
        std::vector<const features::once_record*> records;
        std::string head;
    } room;
    features::once_records records;

  private:
    engine& engine_;
    std::vector<std::chrono::milliseconds> ahead_;                                              // by node
    std::map<std::string, std::shared_ptr<const features::once_script>, std::less<>> scripts_;  // by the user's
    std::set<std::string> unsupported_;                                                         // names of commands
    std::vector<bool> is_checked_;                                                              // by node
    io::time_point moving_slot_at_ = io::time_point::min();
    bool is_refused_ = false;
    bool keeps_slots_apart_ = false;
};

/// Creates the object on first use.
[[nodiscard]] once_calls& once_of(engine& e);

}  // namespace valkeyxx::clients
