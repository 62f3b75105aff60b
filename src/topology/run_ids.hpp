// Whether a connection leads to the server that the sentinels mean. A host name may be outdated, and lead to the
// primary of another service, which only its run ID tells apart.
//
// A server gets a new run ID when it restarts, and sentinels learn that up to ten seconds later. So a different ID
// proves a wrong server only if a sentinel has read the primary's ID after the connection was opened.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace valkeyxx::topology {

class reported_run_ids {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    /// A sentinel has had this ID from the primary at `seen`, or later.
    void add(std::string id, time_point seen) {
        if (id.empty()) return;
        ids_.push_back(std::move(id));
        seen_ = std::max(seen_, seen);
    }
    /// @param id  of the server of a connection; empty: it has not told it
    [[nodiscard]] bool doubt(std::string_view id) const noexcept {
        return !id.empty() && !ids_.empty() && std::find(ids_.begin(), ids_.end(), id) == ids_.end();
    }
    [[nodiscard]] bool rule_out(std::string_view id, time_point connected_at) const noexcept {
        return doubt(id) && seen_ >= connected_at;
    }

  private:
    std::vector<std::string> ids_;
    time_point seen_ = time_point::min();
};

/// When connections with another run ID are checked again. The pauses grow, since a proxy may have an ID of its own.
class run_id_pace {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    /// A check has found such a connection.
    void doubted(time_point now) noexcept {
        constexpr std::chrono::seconds shortest{1};
        if (!since_) since_ = now;
        due_ = now + std::max<time_point::duration>(shortest, (now - *since_) / 2);
    }
    [[nodiscard]] time_point due() const noexcept { return due_; }

  private:
    std::optional<time_point> since_;
    time_point due_ = time_point::min();
};

}  // namespace valkeyxx::topology
