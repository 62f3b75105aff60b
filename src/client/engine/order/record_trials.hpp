// Transactions whose exactly-once record is optional, until a server has run one with its record.
//
// If the record is refused, such a transaction is sent again as it is. Later calls for its slots wait for the first
// reply, or they would run before it. Requires the engine's lock.
#pragma once

#include <cstdint>
#include <optional>

#include "client/engine/order/requests_by_slot.hpp"

namespace valkeyxx::clients {

class record_trials {
  public:
    [[nodiscard]] bool empty() const noexcept { return calls_.empty(); }
    [[nodiscard]] const request* first_before(const request& r) const noexcept { return calls_.first_before(r); }

    void begin(request& call, routing::order_key keys) {
        if (!has_succeeded_) calls_.add(call, keys);
    }
    /// Returns whether later calls have waited for it.
    [[nodiscard]] bool end(const request& call) noexcept { return calls_.remove(call); }

    void note_success() noexcept {
        has_succeeded_ = true;
        if (!empty()) calls_.clear();
    }
    /// @param last  the number of the last request so far
    void note_refusal(const error& why, std::uint64_t last) noexcept {
        has_succeeded_ = false;
        refusal_ = why;
        refused_until_ = last;
    }
    /// The calls that have waited for a refusal share it, so that they need no round trip each. nullptr: `r` is sent.
    [[nodiscard]] const error* refusal_for(const request& r) const noexcept {
        const bool shares = refusal_ && r.number() <= refused_until_ && calls_.contains(r) && !r.route.last_error;
        return shares ? &*refusal_ : nullptr;
    }

  private:
    requests_by_slot calls_;
    std::optional<error> refusal_;
    std::uint64_t refused_until_ = 0;
    bool has_succeeded_ = false;
};

}  // namespace valkeyxx::clients
