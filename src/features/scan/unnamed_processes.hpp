// Stands in for the ID of a server's process, if the server does not tell it. A cursor is valid for one process only,
// and a connection does not outlast the process. So each new connection counts as a new process.
//
// A scan that continues a stored cursor uses other names than that cursor, and so begins its unfinished part again.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "features/scan/scan_cursor.hpp"

#include <valkeyxx/endpoint.hpp>

namespace valkeyxx::features {

/// Tells the connections to one node apart.
using connection_number = std::int64_t;

class unnamed_processes {
  public:
    /// @param from  the progress with which the scan begins
    explicit unnamed_processes(const scan_progress& from) : prefix_{prefix_after(from)} {}

    /// A page has arrived on this connection.
    void note_page(const endpoint& node, connection_number on) {
        node_state& known = nodes_.try_emplace(node, node_state{.connection = on}).first->second;
        if (known.connection == on) return;
        known = {.connection = on, .changes = known.changes + 1};
        ++changes_without_progress_;
    }
    /// The scan has finished a slot, or a node has told its ID.
    void note_progress() noexcept { changes_without_progress_ = 0; }
    /// Whether connections end too soon for the scan. Counts from 0 again, so that the caller can try again.
    [[nodiscard]] bool takes_too_many_connections() noexcept {
        constexpr std::size_t most = 10;
        return changes_without_progress_ >= most && std::exchange(changes_without_progress_, 0) != 0;
    }
    [[nodiscard]] std::string name_of(const endpoint& node) const {
        const auto known = nodes_.find(node);
        return prefix_ + std::to_string(known == nodes_.end() ? 0 : known->second.changes);
    }

    /// Whether the scan that has stored this progress had begun again for lack of an ID, and has finished nothing
    /// since. A program that stores its cursor after each page would never come to an end.
    [[nodiscard]] static bool repeats_in_vain(const scan_progress& stored) {
        return has_name(stored, again_at(stored));
    }

  private:
    struct node_state {
        connection_number connection = 0;
        std::size_t changes = 0;
    };

    static bool has_name(const scan_progress& stored, const std::string& prefix) {
        return std::ranges::any_of(stored.under_way,
                                   [&](const auto& walk) { return walk.process.starts_with(prefix); });
    }
    static std::string again_at(const scan_progress& p) {
        return "unnamed-again-" + std::to_string(p.done.size()) + '-';
    }
    static std::string prefix_after(const scan_progress& from) {
        return has_name(from, "unnamed-") ? again_at(from) : "unnamed-";
    }

    std::string prefix_;
    std::size_t changes_without_progress_ = 0;
    std::map<endpoint, node_state> nodes_;
};

}  // namespace valkeyxx::features
