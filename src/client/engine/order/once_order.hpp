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
    /// Why the server may refuse a record without which the call would not fail. No later write must overtake it then.
    enum class risk : std::uint8_t {
        none,
        other_slot,  ///< the record is in another slot than the keys; no risk once the server has kept such a record
        optional,    ///< the call is a SET or the like, which can do without a record
    };

    /// The place of a call, which lives in the call.
    struct place : routing::sequences::member {
        const request* call = nullptr;
        const request* whole = nullptr;  ///< in whose place the call is sent
        risk holds_for = risk::none;
        bool is_confirmed = false;

        /// Replaces the contents of `calls` with those directly before this one, each once.
        void find_earlier(std::vector<const request*>& calls) const;
    };

    /// The call starts. Changes nothing if it throws.
    /// @param by_key  it keeps its order with the other calls of the client
    void enter(place& p, bool by_key, risk of_refusal);
    /// It has a result, or has been given up. Requires has_joined().
    void leave(place& p) noexcept;

    [[nodiscard]] bool empty() const noexcept { return sequences_.empty(); }
    /// Whether writes without a record wait for the replies to the calls for their keys, since one of these has a risk.
    [[nodiscard]] bool holds_writes() const noexcept { return holding_ != 0; }
    /// The server has kept a record in another slot than the keys. Calls that are open have that risk no longer.
    void trust_other_slots() noexcept {
        trusts_other_slots_ = true;
        holding_ = optional_;
    }

    // False: a request need not wait for the reply to one of these calls. routing::must_wait() is exact.
    [[nodiscard]] bool has(routing::key_id key, routing::behind_records which) const noexcept {
        return (which == routing::behind_records::awaits_all || confirmed_ != 0) && sequences_.has({.of = key});
    }
    [[nodiscard]] bool may_precede_sibling(const request& r) const noexcept;

  private:
    [[nodiscard]] bool holds(const place& p) const noexcept {
        return p.holds_for == risk::optional || (p.holds_for == risk::other_slot && !trusts_other_slots_);
    }

    routing::sequences sequences_;
    std::vector<routing::claim> claims_;
    std::size_t holding_ = 0;
    std::size_t optional_ = 0;  // of these
    std::size_t confirmed_ = 0;
    bool trusts_other_slots_ = false;
};

}  // namespace valkeyxx::clients
