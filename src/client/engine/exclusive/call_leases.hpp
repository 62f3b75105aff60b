// The exclusive connections of a call with several requests: one for each node that it uses. Its requests go there
// instead of to the shared connections, also after a redirect. Requires the engine's lock.
#pragma once

#include <map>
#include <utility>

#include "client/connection/request.hpp"
#include "client/engine/exclusive/connection_lease.hpp"

namespace valkeyxx::clients {

class call_leases final {
  public:
    call_leases(engine& e, routing::lease_reason why) noexcept : engine_{e}, reason_{why} {}
    call_leases(const call_leases&) = delete;
    call_leases& operator=(const call_leases&) = delete;
    ~call_leases() = default;

    [[nodiscard]] routing::lease_reason reason() const noexcept { return reason_; }
    /// Gives back its connection if that is of no more use. The reference is valid as long as this object.
    /// @param reading  with READONLY, on which a replica would also answer reads that are meant for the primary
    [[nodiscard]] connection_lease& lease_for(routing::node_id node, bool reading);
    /// One of its requests no longer waits in the pool for that connection.
    void left_queue(routing::node_id node, bool reading) noexcept;
    /// The call uses the shared connection to the node after all, unless its own is ready.
    void decline(routing::node_id node) noexcept;
    /// Requires that no request is in progress.
    void give_back() noexcept;

  private:
    engine& engine_;
    std::map<std::pair<routing::node_id, bool>, connection_lease> leases_;  // by the arguments of lease_for()
    routing::lease_reason reason_;
};

}  // namespace valkeyxx::clients
