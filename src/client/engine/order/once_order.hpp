// The order of the calls of one caller for one slot that take effect once.
//
// All of them are sent without waiting for replies. If the server refuses one of them and the connection then breaks,
// the client does not know which later ones have run. So each names the one before it, and the server runs it only
// after that one: see wrapped_command::run_after().
//
// Calls that replicas have to confirm stay in the order until then. If a failover loses them, they run again, and must
// name each other once more. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <unordered_map>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

class once_order {
  public:
    /// The place of a call, which lives in the call.
    struct place {
        const request* call = nullptr;
        const request* whole = nullptr;  ///< in whose place the call is sent

        /// It has a reply, but replicas still have to confirm it.
        [[nodiscard]] bool is_answered() const noexcept { return call->is_held(send_progress::answered); }
        [[nodiscard]] bool entered() const noexcept { return whose_ != nullptr; }

      private:
        friend class once_order;
        caller* whose_ = nullptr;  // nullptr: it is in no order
        std::uint16_t slot_ = 0;
        bool after_previous_ = false;  // the server runs it only after `previous_`
        place* previous_ = nullptr;
        place* next_ = nullptr;
    };

    /// The call starts. Throws std::bad_alloc.
    void enter(place& p);
    /// It has a result, or has been given up.
    void leave(place& p) noexcept;
    [[nodiscard]] bool empty() const noexcept { return latest_.empty(); }
    /// Whether the server still has to look for the call before this one.
    [[nodiscard]] static bool follows(const place& p) noexcept { return p.after_previous_; }

    /// The call that must have a reply before the request is sent; nullptr: none. A request that does not take effect
    /// once cannot name the call before it, and waits. A read does not: if it runs too early, it runs again. A
    /// command that spans slots waits for the calls of all slots, even if it only reads, and they wait for such a call.
    [[nodiscard]] const request* before(const request& r) const noexcept;

  private:
    [[nodiscard]] const request* before_in_any_slot(const request& r) const noexcept;
    [[nodiscard]] const request* before_across_slots(const request& r) const noexcept;

    struct key {
        const caller* whose;
        std::uint16_t slot;
        bool operator==(const key&) const = default;
    };
    struct hash {
        std::size_t operator()(const key& k) const noexcept { return std::hash<const void*>{}(k.whose) * 31 + k.slot; }
    };
    std::unordered_map<key, place*, hash> latest_;
};

}  // namespace valkeyxx::clients
