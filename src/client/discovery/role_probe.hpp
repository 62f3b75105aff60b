// Asks one node for its role repeatedly, one command at a time.
#pragma once

#include <cstdint>

#include "client/engine/requests/internal_query.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::clients {

class role_probe final {
  public:
    /// Called under the engine's lock. May call ask(), but must not destroy the probe.
    class owner {
      public:
        /// nullopt: the node works, but does not report its role. The user may lack the permission.
        virtual void role_told(role_probe& by, const std::optional<topology::role_facts>& role) = 0;
        /// The node does not answer, or is not ready to.
        virtual void role_not_told(role_probe& by) = 0;

      protected:
        ~owner() = default;
    };

    enum class asks : std::uint8_t {
        role_only,     ///< with ROLE
        with_history,  ///< with INFO, which has the replication ID. If the node refuses that, with ROLE for a while
    };

    /// @param reading  on the connection for reads from replicas
    role_probe(engine& e, owner& who, routing::node_id whom, bool reading);

    /// Requires !under_way().
    void ask(io::time_point now, io::clock::duration limit, asks what = asks::role_only);
    [[nodiscard]] bool may_ask_for_history(io::time_point now) const noexcept { return now >= info_from_; }
    /// Only in owner::role_told(): see node_connections::try_other_addresses().
    void try_other_addresses() const;
    [[nodiscard]] bool under_way() const noexcept { return query_.under_way(); }
    [[nodiscard]] routing::node_id node() const noexcept { return query_.node(); }
    [[nodiscard]] bool by_reader() const noexcept { return query_.route.by_reader; }
    [[nodiscard]] io::time_point asked_at() const noexcept { return asked_at_; }

  private:
    void told(const result<reply_view>& answer);

    owner& owner_;
    internal_query query_;
    io::time_point asked_at_{};
    io::time_point info_from_ = io::time_point::min();  // when to ask with INFO again
    bool has_asked_info_ = false;
};

}  // namespace valkeyxx::clients
