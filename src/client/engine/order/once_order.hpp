// The order of the calls that take effect once.
//
// A call has a place in some sequences: that of its caller for each of its slots, and that of an asynchronous client
// for each of its keys. All calls are sent without waiting for replies. If the server refuses one of them, or a
// failover loses it, the client does not know which later ones have run. So each attempt names the calls directly
// before it, and the server runs it only after these: see wrapped_command::earlier().
//
// Calls that replicas have to confirm keep their places until then. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <unordered_map>
#include <vector>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

class once_order {
    struct sequence {
        const caller* whose;  // nullptr: that of the client
        routing::key_id of;   // for a caller: an order_key
        bool operator==(const sequence&) const = default;
    };

  public:
    /// The place of a call, which lives in the call.
    struct place {
        const request* call = nullptr;
        const request* whole = nullptr;  ///< in whose place the call is sent

        bool holds_writes = false;  ///< see once_order::holds_writes()

        /// It has a reply, but replicas still have to confirm it.
        [[nodiscard]] bool is_answered() const noexcept { return call->is_held(send_progress::answered); }
        [[nodiscard]] bool entered() const noexcept { return !links_.empty(); }
        /// Replaces the contents of `calls` with those directly before this one, each once.
        void find_earlier(std::vector<const request*>& calls) const;

      private:
        friend class once_order;
        struct link {
            sequence in;
            const place* owner;
            link* previous = nullptr;
            link* next = nullptr;
        };
        std::vector<link> links_;
    };

    /// The call starts. Throws std::bad_alloc; leave() must follow even then.
    /// @param by_key  it keeps its order with the other calls of the client
    void enter(place& p, bool by_key, bool holds_writes);
    /// It has a result, or has been given up.
    void leave(place& p) noexcept;

    [[nodiscard]] bool empty() const noexcept { return latest_.empty(); }
    /// Whether writes without a record wait for the replies to the calls for their keys. One of the calls is a SET or
    /// the like, which must not fail because a later write has overtaken it while its record was refused.
    [[nodiscard]] bool holds_writes() const noexcept { return holding_ != 0; }

    /// The call of the same caller that must have a reply before the request is sent; nullptr: none. A request that
    /// does not take effect once cannot name the call before it, and waits. A read does not: if it runs too early, it
    /// runs again. A command that spans slots waits for the calls of all slots, even if it only reads, and they wait
    /// for such a call.
    [[nodiscard]] const request* before(const request& r) const noexcept;
    /// The last call of the client with this key that has started before the request; nullptr: none.
    [[nodiscard]] const request* before(const request& r, routing::key_id key) const noexcept;

  private:
    struct hash {
        std::size_t operator()(const sequence& s) const noexcept {
            return std::hash<const void*>{}(s.whose) * 31 + static_cast<std::size_t>(s.of >> 16U ^ s.of);
        }
    };

    void insert(place& p, sequence in);
    [[nodiscard]] const place::link* last_before(const request& r, sequence in) const noexcept;
    [[nodiscard]] const request* unanswered_before(const request& r, routing::order_key slot) const noexcept;
    [[nodiscard]] const request* before_in_any_slot(const request& r) const noexcept;

    std::unordered_map<sequence, place::link*, hash> latest_;
    std::size_t holding_ = 0;
};

}  // namespace valkeyxx::clients
