// The version that a server reports in its reply to HELLO, and what the client must avoid with it.
//
// Valkey continues the numbers of Redis 7.2, so up to that version they mean the same for both.
#pragma once

#include <array>
#include <charconv>
#include <string_view>
#include <system_error>

namespace valkeyxx::protocol {

class server_version {
  public:
    /// An unknown version, which counts as a recent one.
    server_version() noexcept = default;
    /// @param text  such as "7.2.4". If it does not begin with a number, the version is unknown
    explicit server_version(std::string_view text) noexcept {
        for (int& number : numbers_) {
            const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), number);
            text.remove_prefix(static_cast<std::size_t>(end - text.data()));
            if (problem != std::errc{} || !text.starts_with('.')) break;
            text.remove_prefix(1);
        }
    }

    /// Whether the server may write an invalidation into the middle of a reply, such as that to EXEC.
    [[nodiscard]] bool misplaces_invalidations() const noexcept { return is_before({7, 0, 5}); }
    [[nodiscard]] bool lacks_eval_ro() const noexcept { return is_before({7, 0, 0}); }
    /// Whether a node does not tell the others of CLUSTER FORGET.
    [[nodiscard]] bool keeps_forget_to_itself() const noexcept { return is_before({7, 2, 0}); }
    /// Whether a primary may keep writes paused for ten seconds, although CLUSTER FAILOVER has ended.
    [[nodiscard]] bool stays_paused_after_failover() const noexcept { return is_before({7, 0, 0}); }
    /// Whether it leaves quotation marks and backslashes unescaped in the lines of MONITOR. Redis has no version 8.1.
    [[nodiscard]] bool omits_monitor_escapes() const noexcept { return is_within({8, 1, 0}, {8, 1, 1}); }

  private:
    using numbers = std::array<int, 3>;

    [[nodiscard]] bool is_before(const numbers& other) const noexcept { return numbers_[0] > 0 && numbers_ < other; }
    [[nodiscard]] bool is_within(const numbers& first, const numbers& last) const noexcept {
        return first <= numbers_ && numbers_ <= last;
    }

    numbers numbers_{};
};

}  // namespace valkeyxx::protocol
