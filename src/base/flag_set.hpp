// A set of the values of an enumeration, each of which is one bit.
#pragma once

#include <type_traits>

namespace valkeyxx::base {

template <class Flag>
class flag_set {
  public:
    [[nodiscard]] constexpr bool empty() const noexcept { return bits_ == 0; }
    [[nodiscard]] constexpr bool has(Flag f) const noexcept { return (bits_ & bit(f)) != 0; }
    [[nodiscard]] constexpr bool has_other_than(Flag f) const noexcept { return (bits_ | bit(f)) != bit(f); }

    constexpr void add(Flag f) noexcept { bits_ |= bit(f); }
    constexpr void remove(Flag f) noexcept { bits_ &= static_cast<bits>(~bit(f)); }
    constexpr void set(Flag f, bool present) noexcept { present ? add(f) : remove(f); }
    constexpr void keep_only(Flag f) noexcept { bits_ &= bit(f); }
    /// Removes the flag. Returns whether it was there.
    constexpr bool take(Flag f) noexcept {
        const bool had = has(f);
        remove(f);
        return had;
    }

  private:
    using bits = std::underlying_type_t<Flag>;
    static constexpr bits bit(Flag f) noexcept { return static_cast<bits>(f); }

    bits bits_ = 0;
};

}  // namespace valkeyxx::base
