// Commands of the module valkey-bloom: sets that need little memory, but may claim to have an item that was never
// added.
//
//   cluster.execute(bf_reserve("seen", {.capacity = 1'000'000, .error_rate = 0.001}));
//   bool is_new = cluster.execute(bf_add("seen", url));
//
// Source: https://valkey.io/topics/bloomfilters
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include <valkeyxx/argument.hpp>
#include <valkeyxx/command.hpp>
#include <valkeyxx/convert.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx::commands {

/// The properties of a new filter.
struct bloom_options {
    exact<std::int64_t> capacity = 100;  ///< the number of items after which it grows
    double error_rate = 0.01;            ///< the probability of a false positive
    /// Each new part is so many times larger than the last. 0: a full filter refuses new items.
    exact<int> expansion = 2;
};

/// For each item: whether it was added, since the filter did not seem to have it.
struct bloom_added : std::vector<bool> {
    using std::vector<bool>::vector;
};

/// The reply of bf_info().
struct bloom_info {
    std::int64_t capacity = 0;
    std::int64_t bytes = 0;
    std::int64_t filters = 0;  ///< the number of its parts
    std::int64_t items = 0;
    std::optional<int> expansion{};      ///< nullopt if it does not grow
    std::optional<double> error_rate{};  ///< nullopt if the server does not tell
};

/// Creates an empty filter. Errors: `server_error` if the key exists.
[[nodiscard]] command<void> bf_reserve(std::string_view key, const bloom_options& options);

/// Adds an item; a missing filter is created with the server's defaults. Returns false if it seemed to be there.
[[nodiscard]] command<bool> bf_add(std::string_view key, const argument& item);

/// Adds several items. Errors: `server_error` if the filter is full; it names the first item that was refused, and
/// those before it have been added.
[[nodiscard]] command<bloom_added> bf_madd(std::string_view key, const strings& items);

/// Like bf_madd(), but a missing filter is created with these options.
[[nodiscard]] command<bloom_added> bf_insert(std::string_view key, const strings& items, const bloom_options& options);

/// Like bf_madd(), but a missing filter is a `server_error`.
[[nodiscard]] command<bloom_added> bf_insert_nocreate(std::string_view key, const strings& items);

/// Returns false if the item was never added, and true if it probably was.
[[nodiscard]] command<bool> bf_exists(std::string_view key, const argument& item);

/// The same for several items.
[[nodiscard]] command<std::vector<bool>> bf_mexists(std::string_view key, const strings& items);

/// Returns the number of items that were added; 0 if the key does not exist.
[[nodiscard]] command<std::int64_t> bf_card(std::string_view key);

/// Errors: `server_error` if the key does not exist.
[[nodiscard]] command<bloom_info> bf_info(std::string_view key);

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
struct reply_to<commands::bloom_added> {
    static result<commands::bloom_added> from(reply_view v);
};

template <>
struct reply_to<commands::bloom_info> {
    static result<commands::bloom_info> from(reply_view v);
};

}  // namespace valkeyxx
