// Barriers that commands wait for: a connection has answered everything that it had received at a certain time.
//
// Commands of one caller for one slot are at one node at a time. If the slot has moved, or the node has rejected one of
// them, the later ones must return before any of them is sent again: see docs/reference/guarantees.md. Requires the
// engine's lock.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "client/connection/reply_source.hpp"
#include "client/connection/request.hpp"
#include "routing/apart/apart_rule.hpp"
#include "routing/slot_set.hpp"

namespace valkeyxx::clients {

class reply_barriers {
  public:
    using source = std::shared_ptr<const reply_source>;
    /// A command that is sent apart from the others of its caller.
    struct command {
        const caller* whose;
        std::uint16_t slot;
        std::uint64_t number;  ///< 0: it has to wait for the barrier itself if it is sent again
    };

    [[nodiscard]] bool empty() const noexcept { return all_.empty(); }

    /// A barrier for everything that `c` has received by now. Returns its number, which is not 0.
    /// @param own_reason  commands that wait for it do not block other callers
    std::uint32_t add(source c, bool own_reason);
    /// The same for commands of `slots`, which have left the node of `c`. Commands up to number `last` may still be
    /// there.
    void add(source c, const routing::slot_set& slots, std::uint64_t last);

    /// A barrier for everything that `c` has received by now, for which all commands with these keys wait.
    void add(source c, const routing::key_marks& keys, std::uint64_t last);
    /// The number of such a barrier; 0: none. It counts until take_passed().
    [[nodiscard]] std::uint32_t for_all_with(routing::order_key keys) const noexcept;

    /// A barrier for the replies to commands of one caller that were sent to `c` apart from its others: after ASK, or
    /// on an exclusive connection. Its others for the slot wait for it. Does not throw after reserve().
    void add(source c, const command& apart) noexcept;
    void reserve() { all_.reserve(all_.size() + 1); }

    /// The number of the barrier that the request has to wait for before it is sent to `target`; 0: none.
    [[nodiscard]] std::uint32_t before(const request& r, routing::node_id target) const noexcept;
    /// Commands for the slot wait for the barrier. Returns true if they do not block other callers.
    bool hold(std::uint32_t number, std::uint16_t slot);

    /// Whether take_passed() would find a barrier.
    [[nodiscard]] bool any_passed() const noexcept;
    /// Removes one barrier that has been passed, if there is any. Returns the slots whose commands have waited for it.
    [[nodiscard]] std::optional<std::vector<std::uint16_t>> take_passed() noexcept;
    void clear() noexcept { all_.clear(); }

  private:
    struct barrier {
        std::uint32_t number;
        source at;
        std::uint64_t generation;
        std::uint64_t last;  // the number of the last command that may be there
        // The position after the last reply to wait for. Unknown while commands wait for the connection to become
        // ready.
        mutable std::uint64_t end = 0;
        mutable bool end_known = false;
        bool own_reason = false;
        std::unique_ptr<routing::slot_set> slots =
            nullptr;  // that have moved; nullptr: see request::order_state::barrier
        std::unique_ptr<routing::key_marks> keys = nullptr;  // whose commands wait, whoever has sent them
        std::vector<std::uint16_t> held = {};
        const caller* whose = nullptr;  // if set, only for commands of this caller and `slot`
        std::uint16_t slot = 0;
        // The number of the command for which it was made, which itself need not wait; 0: several.
        std::uint64_t only = 0;

        [[nodiscard]] bool passed() const noexcept;
    };

    barrier& make(source c, std::uint64_t last);

    std::vector<barrier> all_;
    std::uint32_t made_ = 0;
};

}  // namespace valkeyxx::clients
