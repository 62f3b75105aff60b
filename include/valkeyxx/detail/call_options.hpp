// What a command says about its own execution, instead of the configuration. Internal.
#pragma once

#include <bit>
#include <chrono>
#include <cstdint>

#include <valkeyxx/detail/brief_time.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

enum class read_from : std::uint8_t;

namespace detail {

/// All zero for nearly all commands, which a single comparison finds out: any().
class call_options {
  public:
    /// The limit of command::confirmed_by().
    static constexpr int most_replicas = 30;

    constexpr void set_within(std::chrono::milliseconds limit) noexcept {
        within_ = brief_time{limit};
        set(no_time, limit.count() <= 0);
    }
    constexpr void set_reads(read_from how) noexcept {
        nodes_ = static_cast<std::uint8_t>((nodes_ & ~reads_mask) | (static_cast<unsigned>(how) + 1));
    }
    /// A number that is out of range is stored as most_replicas + 1, which the client refuses.
    constexpr void set_replicas(int count) noexcept {
        const auto stored = static_cast<unsigned>(count >= 0 && count <= most_replicas ? count : most_replicas + 1);
        nodes_ = static_cast<std::uint8_t>(reads() | stored << reads_bits);
        set(no_replicas, count == 0);
    }
    constexpr void set_repeatable() noexcept { set(repeats, true); }
    constexpr void set_apart(bool yes = true) noexcept { set(own_connection, yes); }
    /// Only notes that the command needs attention: `command_facts` or `caller_memory` has the details.
    constexpr void set_special(bool yes) noexcept { set(special, yes); }
    constexpr void set_bounded() noexcept { set(staleness_bound, true); }
    constexpr void set_once(bool yes) noexcept { set(effective_once, yes); }
    /// Notes that a name follows the command in its bytes; see command::exactly_once().
    constexpr void set_named() noexcept { set(named_once, true); }

    [[nodiscard]] constexpr bool any() const noexcept { return std::bit_cast<std::uint32_t>(*this) != 0; }
    /// The same, apart from caching, exactly_once() and confirmed_by(0).
    [[nodiscard]] constexpr bool for_this_call() const noexcept {
        return !within_.is_zero() || nodes_ != 0 ||
               (flags_ & (repeats | no_time | own_connection | staleness_bound)) != 0;
    }

    [[nodiscard]] constexpr bool has_limit() const noexcept { return !within_.is_zero(); }
    /// Whether no option other than within() is set.
    [[nodiscard]] constexpr bool none_but_within() const noexcept { return nodes_ == 0 && flags_ == 0; }
    /// The same, apart from set_special().
    [[nodiscard]] constexpr bool none_but_within_and_special() const noexcept {
        return nodes_ == 0 && (flags_ & ~special) == 0;
    }
    /// If has_limit().
    [[nodiscard]] constexpr time_span within() const noexcept { return std::chrono::milliseconds{within_}; }
    /// The limit is zero or negative.
    [[nodiscard]] constexpr bool has_no_time() const noexcept { return (flags_ & no_time) != 0; }
    [[nodiscard]] constexpr bool has_reads() const noexcept { return reads() != 0; }
    [[nodiscard]] constexpr read_from reads_or(read_from configured) const noexcept {
        return has_reads() ? static_cast<read_from>(reads() - 1) : configured;
    }
    /// How many replicas must confirm the write.
    [[nodiscard]] constexpr int replicas() const noexcept { return nodes_ >> reads_bits; }
    /// Whether it has confirmed_by(0), so that config::confirmed_by does not apply.
    [[nodiscard]] constexpr bool unconfirmed() const noexcept { return (flags_ & no_replicas) != 0; }
    /// Whether it has at_most_stale(). The time is `command_facts::kept_for`.
    [[nodiscard]] constexpr bool bounded() const noexcept { return (flags_ & staleness_bound) != 0; }
    [[nodiscard]] constexpr bool once() const noexcept { return (flags_ & effective_once) != 0; }
    [[nodiscard]] constexpr bool named() const noexcept { return (flags_ & named_once) != 0; }
    [[nodiscard]] constexpr bool repeatable() const noexcept { return (flags_ & repeats) != 0; }
    [[nodiscard]] constexpr bool apart() const noexcept { return (flags_ & own_connection) != 0; }

  private:
    static constexpr std::uint8_t special = 1;
    static constexpr std::uint8_t repeats = 2;
    static constexpr std::uint8_t no_time = 4;
    static constexpr std::uint8_t effective_once = 8;
    static constexpr std::uint8_t named_once = 16;
    static constexpr std::uint8_t own_connection = 32;
    static constexpr std::uint8_t staleness_bound = 64;
    static constexpr std::uint8_t no_replicas = 128;
    static constexpr unsigned reads_bits = 3;
    static constexpr unsigned reads_mask = (1U << reads_bits) - 1;

    [[nodiscard]] constexpr unsigned reads() const noexcept { return nodes_ & reads_mask; }
    constexpr void set(std::uint8_t flag, bool yes) noexcept {
        flags_ = static_cast<std::uint8_t>(yes ? flags_ | flag : flags_ & ~flag);
    }

    brief_time within_ = {};  // zero: not set, or no_time
    std::uint8_t nodes_ = 0;  // low bits: a `read_from` plus 1, or 0 if not set; high bits: replicas()
    std::uint8_t flags_ = 0;
};

static_assert(sizeof(call_options) == sizeof(std::uint32_t));

}  // namespace detail
}  // namespace valkeyxx
