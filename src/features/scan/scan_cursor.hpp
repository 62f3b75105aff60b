// The progress of a scan, and its text form, from which another process can continue.
//
//   std::string text = to_cursor(progress, filter);
//   result<scan_progress> again = read_cursor(text, filter);     // or an error
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "routing/slot_set.hpp"

#include <valkeyxx/result.hpp>

namespace valkeyxx::features {

/// Slots that have been scanned up to a cursor of the server.
struct scan_place {
    routing::slot_set slots{};
    std::string text{};  ///< the cursor, from which the scan of these slots continues

    [[nodiscard]] bool empty() const noexcept { return slots.empty(); }
    bool operator==(const scan_place&) const = default;
};

/// An unfinished walk at one node, and the state of the node that makes it valid.
struct scan_stretch {
    std::string process{};       ///< run_id: cursors are only valid for one process
    std::uint64_t epoch = 0;     ///< the node's config epoch: after a change, slots may have left and returned
    routing::slot_set passed{};  ///< scanned completely since the last snapshot
    scan_place sure{};           ///< the position at the last snapshot
    scan_place now{};
    // Slots that are being migrated to one other node are scanned here first, then there. `passed` then has those that
    // the current node has finished, and `now` has the others.
    bool crossing = false;
    bool over_there = false;  ///< `now` is a position at the other node
    std::string process_there{};

    bool operator==(const scan_stretch&) const = default;
};

struct scan_progress {
    routing::slot_set done{};  ///< all keys that existed throughout the scan have been returned
    std::vector<scan_stretch> under_way{};

    bool operator==(const scan_progress&) const = default;
};

/// A hash of the scan's options. A cursor must not be used with other ones: with another pattern, keys would be
/// missing.
std::uint32_t filter_mark(std::string_view match, std::string_view type, bool one_server, int database) noexcept;

/// Consists of letters, digits and `.,-_~`, so it needs no quoting in URLs and shells. It has 20 bytes to a few
/// hundred, or up to some 16 KiB if the finished or migrating slots are scattered.
std::string to_cursor(const scan_progress& progress, std::uint32_t filter);

/// Error `invalid_argument`: the text is no valid cursor of this version, or belongs to a scan with other options.
result<scan_progress> read_cursor(std::string_view text, std::uint32_t filter);

}  // namespace valkeyxx::features
