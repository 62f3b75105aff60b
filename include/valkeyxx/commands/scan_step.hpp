// The results of SCAN, HSCAN, SSCAN and ZSCAN, and the options of the latter three.
//
//   std::uint64_t cursor = 0;
//   do {
//       auto step = cluster.execute(hscan("user:1", cursor));
//       for (const auto& [field, value] : step.items) use(field, value);
//       cursor = step.cursor;
//   } while (cursor != 0);
#pragma once

#include <cstdint>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <valkeyxx/convert.hpp>
#include <valkeyxx/detail/reply_pairs.hpp>
#include <valkeyxx/exact.hpp>

namespace valkeyxx {

namespace commands {

/// The result of one step of a scan. A complete scan, from cursor 0 to cursor 0, returns each item that existed the
/// whole time at least once.
template <class Item>
struct scan_step {
    std::uint64_t cursor = 0;  ///< for the next step; 0: the scan is complete
    std::vector<Item> items;   ///< can be empty before the end of the scan
};

/// Options of HSCAN, SSCAN and ZSCAN.
struct element_scan_options {
    /// Return only items that match this glob pattern; for a hash, it applies to the fields. "*" matches all.
    std::string_view match = "*";
    /// About how many items the server examines in one step. Small keys with a compact encoding are returned in a
    /// single step.
    exact<std::int64_t> count = 10;
};

}  // namespace commands

namespace detail {

/// A cursor is an unsigned 64-bit number, which reply_view::as_integer() cannot represent.
result<std::uint64_t> decode_cursor(reply_view v);

template <class A, class B>
inline constexpr bool reads_pairs<commands::scan_step<std::pair<A, B>>> = true;

}  // namespace detail

/// From an array of the cursor and the items.
template <class Item>
struct reply_to<commands::scan_step<Item>> {
    using built_in = commands::scan_step<Item>;
    using parts = std::tuple<Item>;
    static result<commands::scan_step<Item>> from(reply_view v) {
        if (!v.is_aggregate() || v.size() != 2) return detail::shape_error("a cursor and an array", v);
        auto cursor = detail::decode_cursor(v[0]);
        if (!cursor) return std::move(cursor).error();
        auto items = decode<std::vector<Item>>(v[1]);
        if (!items) return std::move(items).error();
        return commands::scan_step<Item>{*cursor, *std::move(items)};
    }
};

}  // namespace valkeyxx
