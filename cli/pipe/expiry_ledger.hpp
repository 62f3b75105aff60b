// Follows the absolute expiry times in a sequence of commands. No I/O.
//
// A server lets nothing expire while it loads its append-only file. If it gets the same commands from a client, it
// deletes a key at once whose time has passed, although a later command extends that time or needs the key.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace valkeyxx::cli {

struct expiry_argument {
    std::size_t place = 0;             ///< among the words
    std::chrono::milliseconds time{};  ///< since 1970
    bool in_seconds = false;
    bool of_first_key = false;  ///< false: of hash fields, or of several keys
};

/// The absolute time at which a command lets something expire. Requires at least one word.
std::optional<expiry_argument> expiry_in(std::span<const std::string_view> words);

class expiry_ledger {
  public:
    struct expiry {
        std::uint64_t line = 0;  ///< of the command that has set it
        std::chrono::milliseconds time{};
        bool is_needed = false;  ///< a later write has named the key
    };
    using keys = std::map<std::string, expiry, std::less<>>;
    using listener = std::function<void(const expiry&)>;

    /// @param outlived  called when a later command replaces or ends an expiry, and the key has to exist until then
    explicit expiry_ledger(listener outlived = {}) : outlived_{std::move(outlived)} {}

    /// Returns the earliest expiry of the keys that the command needs for its effect.
    std::optional<expiry> add(std::uint64_t line, std::span<const std::string_view> words,
                              std::chrono::milliseconds now);
    /// Calls `each` for the expiries that are still in effect.
    void visit_remaining(const listener& each) const;
    /// The same, by database.
    [[nodiscard]] std::map<int, keys> remaining() && { return std::move(databases_); }
    /// The earliest expiry of those that are not followed: of hash fields, of copied keys, far ahead, or too many.
    [[nodiscard]] const std::optional<expiry>& earliest_other() const noexcept { return earliest_other_; }

  private:
    void apply_to_known(std::span<const std::string_view> words, bool sets_expiry);
    void need_keys_of(std::span<const std::string_view> words);
    void need(expiry& one);
    void follow(int database, std::string_view key, const expiry& what);
    void stop_following(const expiry& what);
    std::optional<expiry> take(std::string_view key);
    void end(std::string_view key, bool needs_key);

    listener outlived_;
    std::map<int, keys> databases_;
    int selected_ = 0;
    std::size_t bytes_ = 0;  // of the entries, roughly
    std::optional<expiry> earliest_other_;
    std::optional<expiry> needed_;  // by the current command
};

}  // namespace valkeyxx::cli
