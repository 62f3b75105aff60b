// The order of the calls that take effect once, as the server keeps it.
//
// A call is in some sequences: that of its caller for each of its slots, and that of an asynchronous client for each of
// its keys. All calls are sent without waiting for replies. If the server refuses one of them, or a failover loses it,
// the client does not know which later ones have run. So each attempt names the calls directly before it, and the
// server runs it only after these: see wrapped_command::earlier().
//
// Calls that replicas have to confirm keep their places until then. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "client/connection/request.hpp"
#include "routing/order/order_rules.hpp"
#include "routing/order/sequences.hpp"

namespace valkeyxx::clients {

class once_order {
  public:
    /// The place of a call, which lives in the call.
    struct place : routing::sequences::member {
        const request* call = nullptr;
        const request* whole = nullptr;  ///< in whose place the call is sent
        bool has_record_elsewhere = false;
        bool is_confirmed = false;

        /// Replaces the contents of `calls` with those directly before this one, each once.
        void find_earlier(std::vector<const request*>& calls) const;
    };

    /// The call starts. Changes nothing if it throws.
    /// @param by_key  it keeps its order with the other calls of the client
    /// @param has_record_elsewhere  its record is in another slot than its keys. If the server refuses that, the call
    ///                              is sent again with another record, and no later write must have overtaken it
    void enter(place& p, bool by_key, bool has_record_elsewhere);
    /// It has a result, or has been given up. Requires has_joined().
    void leave(place& p) noexcept;

    [[nodiscard]] bool empty() const noexcept { return sequences_.empty(); }
    /// Whether writes without a record wait for the replies to the calls for their keys, since the server may
    /// refuse a record of these for its slot.
    [[nodiscard]] bool holds_writes() const noexcept { return holding_ != 0; }
    /// The server has kept a record in another slot than the keys. It will not refuse those of open calls.
    void trust_other_slots() noexcept {
        trusts_other_slots_ = true;
        holding_ = 0;
    }

    // False: a request need not wait for the reply to one of these calls. routing::must_wait() is exact.
    [[nodiscard]] bool has(routing::key_id key, routing::behind_records which) const noexcept {
        return (which == routing::behind_records::awaits_all || confirmed_ != 0) && sequences_.has({.of = key});
    }
    [[nodiscard]] bool may_precede_sibling(const request& r) const noexcept;

  private:
    [[nodiscard]] bool holds(const place& p) const noexcept { return p.has_record_elsewhere && !trusts_other_slots_; }

    routing::sequences sequences_;
    std::vector<routing::claim> claims_;
    std::size_t holding_ = 0;
    std::size_t confirmed_ = 0;
    bool trusts_other_slots_ = false;
};

}  // namespace valkeyxx::clients
