// Sends calls on exclusive connections instead of the shared ones: those with apart(), and in a synchronous client
// those that start during a large transfer. routing/apart/apart_rule.hpp decides; see decision 035.
//
// No command passes a write for its keys that was given up on a shared connection: see write_fences.
//
// While is_active(), no request is plain. Requires the engine's lock.
#pragma once

#include <algorithm>

#include "client/connection/connection.hpp"
#include "client/engine/exclusive/large_transfers.hpp"
#include "routing/apart/apart_rule.hpp"

namespace valkeyxx::clients {

class apart_calls final {
  public:
    explicit apart_calls(engine& e) noexcept : engine_{e}, transfers_{e} {}

    /// Whether each request has to pass send().
    [[nodiscard]] bool is_active() const noexcept { return !transfers_.empty(); }
    /// Finds out what has ended since the last call.
    void review() noexcept;

    [[nodiscard]] large_transfers& transfers() noexcept { return transfers_; }

    /// For a call with several requests, which needs call_leases unless this is lease_reason::none.
    /// @param commands  each has `facts`
    /// @param asked     the call has apart()
    template <class Commands>
    [[nodiscard]] routing::lease_reason reason_for(const Commands& commands, bool asked) const noexcept {
        const auto meets = [this](const auto& command) { return transfers_.are_before(command.facts); };
        if (!asked && (transfers_.empty() || std::ranges::none_of(commands, meets))) return routing::lease_reason::none;
        routing::call_traits call{.asked = asked};
        for (const auto& command : commands) describe(command.facts, call);
        return way_of(call);
    }
    /// Whether send() would choose an exclusive connection because of apart().
    [[nodiscard]] bool runs_apart(const request& r) const noexcept;
    /// For a request that is about to be sent. False: the caller sends it as usual.
    [[nodiscard]] bool send(request& r, const routing::step& s) {
        const bool is_usual = !is_active() && r.lease_reason() == routing::lease_reason::none && !r.is_part() &&
                              r.wire_size() < routing::least_large_transfer;
        return !is_usual && send_unusual(r, s);
    }

    /// The client is closed.
    void close() noexcept { transfers_.close(); }

  private:
    // Adds a command to what is known about its call.
    void describe(const command_facts& command, routing::call_traits& call) const noexcept;
    [[nodiscard]] routing::lease_reason way_of(const routing::call_traits& call) const noexcept;
    [[nodiscard]] bool send_unusual(request& r, const routing::step& s);
    [[nodiscard]] bool send_with_lease(request& r, const routing::step& s);

    engine& engine_;
    large_transfers transfers_;
};

}  // namespace valkeyxx::clients
