// The topology that the router has: tells the rest of the engine when it changes, and decides whether it is recent
// enough for a request. The topology_updater, which it owns, fetches new ones. Requires the engine's lock.
#pragma once

#include <memory>
#include <optional>

#include "client/connection/request.hpp"
#include "client/engine/topology/topology_updater.hpp"

#include <valkeyxx/detail/layout.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::clients {

class known_topology final : private timed {
  public:
    known_topology(engine& e, const detail::server_kind& servers);

    [[nodiscard]] topology_updater& updater() const noexcept { return *updater_; }
    /// The seeds become the topology, of a single server or of sentinels.
    void adopt_seeds();
    /// The node that adopt_seeds() has made the primary.
    [[nodiscard]] routing::node_id first_seed() const noexcept { return first_seed_; }
    /// The layout has been decided. The former updater may be on the stack, so it is kept.
    void replace_updater(std::unique_ptr<topology_updater> next) noexcept;
    /// The new updater takes up its work.
    void begin() noexcept;
    /// A copy for users.
    [[nodiscard]] std::shared_ptr<const shard_map> current();
    /// Why there is no topology; nullopt: there is one, or nothing has failed yet.
    [[nodiscard]] const std::optional<error>& why_missing() const noexcept { return why_no_map_; }

    /// The topology may have changed. `informed` is a node that knows the change, or `no_node`.
    void want(routing::node_id informed) { updater_->want(io::clock::now(), informed); }
    /// Refreshes it at the user's request.
    void demand();
    /// From now on the client monitors the replicas, as if config::reads used them.
    void want_replicas();
    /// Whether replicas answer reads, because of config::reads or of a single call.
    [[nodiscard]] bool reads_replicas() const noexcept { return replicas_wanted_; }

    /// For a request with a substitute. True: it waits for a refresh, or has failed.
    [[nodiscard]] bool keeps(request& r);
    /// The error of a request whose deadline passes meanwhile.
    [[nodiscard]] error too_old() const;

    // --- news ---

    void refresh_started();
    /// A refresh that began at `asked` has brought the topology in use, or confirmed it.
    /// @param listening  announcements of later changes are received
    void refreshed(io::time_point asked, bool listening = false) noexcept;
    /// Such a refresh has had no result. @param may_pass  a later one may succeed
    void refresh_failed(io::time_point asked, const error& why, bool may_pass) noexcept;
    /// The router has a new topology.
    void changed() { follow_change(true); }
    /// Something in the router's topology was edited: discards the copy for users, and tells the features.
    void edited(bool is_new = false);
    /// Slots may have left their nodes with that edit.
    void note_departures();
    /// There is no topology.
    /// @param may_pass  the problem may be temporary: commands wait for a topology until their deadlines
    void missing(const error& why, bool may_pass = false);
    /// A replica reports that it is a primary now. Only a cluster client believes this.
    void promoted(routing::node_id replica);
    /// A command or a subscription has learned that a slot has another primary, which the router has applied.
    void followed_move();

  private:
    [[nodiscard]] shard_map map_of_seeds() const;
    // @param reports_now  otherwise the observer may hear of it together with the next changes
    void follow_change(bool reports_now);
    void report();
    // The same, unless the last report was a moment ago.
    void report_soon();
    void on_due(io::time_point /*now*/) override { report(); }
    void leave_former_nodes();

    engine& engine_;
    routing::node_id first_seed_ = routing::no_node;
    bool replicas_wanted_;
    std::unique_ptr<topology_updater> updater_;
    std::unique_ptr<topology_updater> former_updater_;
    std::shared_ptr<const shard_map> map_;  // a copy of the router's topology, made when requested
    std::optional<error> why_no_map_;
    std::optional<error> failure_;  // of the last refresh
    bool failure_may_pass_ = false;
    io::time_point reported_at_{};
};

}  // namespace valkeyxx::clients
