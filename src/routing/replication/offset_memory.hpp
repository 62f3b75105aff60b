// Whether a node tells its replication ID and offsets. Without them, the client has only the count of WAIT: see
// decision 030.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "topology/node_facts.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <valkeyxx/error.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::routing {

/// The result of INFO REPLICATION. The error is
///   - errc::connection_lost if the node is no primary;
///   - an errc::server_error if the node refuses the question, or its answer has no usable offsets.
[[nodiscard]] result<topology::replica_offsets> offsets_in(reply_view info);

/// Whether offsets_in() has failed for a reason that stays.
[[nodiscard]] bool never_tells_offsets(const error& why) noexcept;

/// Whether the offsets contradict a WAIT that has just counted so many replicas, and has made them report.
[[nodiscard]] bool are_imitated(const topology::replica_offsets& offsets, int counted) noexcept;
/// The error for such offsets.
[[nodiscard]] error no_usable_offsets() noexcept;

class offset_memory {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    [[nodiscard]] bool is_unknown() const noexcept { return state_ == state::unknown; }
    [[nodiscard]] bool are_missing() const noexcept { return state_ == state::missing; }
    /// A node that does not tell them is asked again after a minute, since the user may have got the right.
    [[nodiscard]] bool may_ask(time_point now) const noexcept { return !are_missing() || now >= ask_from_; }

    /// Changes when the node has been a replica, or tells another ID: it may have lost writes and their records.
    [[nodiscard]] std::size_t history() const noexcept { return history_; }

    /// Whether offsets can confirm a write that has blocked. A service may count replicas for WAIT, but list none.
    [[nodiscard]] bool can_confirm() const noexcept { return !are_missing() && lists_replicas_; }

    void told(const topology::replica_offsets& offsets) noexcept {
        state_ = state::told;
        lists_replicas_ = offsets.online != 0;
        if (offsets.history.empty()) return;
        const std::size_t id = std::hash<std::string>{}(offsets.history);
        if (id_ && id_ != id) ++history_;
        id_ = id;
    }
    /// The node has answered, so no command waits for its first answer any more.
    void was_replica() noexcept {
        if (is_unknown()) state_ = state::told;
        if (std::exchange(id_, std::nullopt)) ++history_;
    }
    void withheld(time_point now) noexcept {
        state_ = state::missing;
        ask_from_ = std::max(ask_from_, now + std::chrono::minutes{1});
    }
    /// See are_imitated(). The next answer would look just as usable, so the node is never asked again.
    void imitated() noexcept {
        state_ = state::missing;
        ask_from_ = time_point::max();
    }

  private:
    enum class state : std::uint8_t { unknown, told, missing };

    state state_ = state::unknown;
    bool lists_replicas_ = true;
    time_point ask_from_{};
    std::optional<std::size_t> id_;  // a hash
    std::size_t history_ = 0;
};

}  // namespace valkeyxx::routing
