// Commands of the group "bitmap", which treat strings as arrays of bits. Bit 0 is the most significant bit of the first
// byte.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>

// <sys/param.h> has a macro with this name.
#pragma push_macro("setbit")
#undef setbit

namespace valkeyxx::commands {

/// Returns a bit; false if it is beyond the end or the key does not exist. `offset` is from 0 to 2^32 - 1, unless the
/// server allows longer strings.
/// Source: https://valkey.io/commands/getbit
[[nodiscard]] command<bool> getbit(std::string_view key, exact<std::int64_t> offset);

/// Sets or clears a bit and returns its previous value. Extends the string if necessary.
/// Source: https://valkey.io/commands/setbit
[[nodiscard]] command<bool> setbit(std::string_view key, exact<std::int64_t> offset, bool bit);
/// The same, for files in which `<sys/param.h>` has made `setbit` a macro.
[[nodiscard]] command<bool> setbit_at(std::string_view key, exact<std::int64_t> offset, bool bit);

/// The unit of a bitmap_range.
enum class bitmap_unit : std::uint8_t { bytes, bits };

/// A part of a bitmap. Negative positions count from the end: -1 is the last byte or bit.
struct bitmap_range {
    exact<std::int64_t> first = 0;
    upper_limit<> last = -1;  ///< inclusive
    bitmap_unit unit = bitmap_unit::bytes;
};

/// Returns the number of set bits; 0 if the key does not exist.
/// Source: https://valkey.io/commands/bitcount
[[nodiscard]] inline command<std::int64_t> bitcount(std::string_view key) {
    return command<std::int64_t>{std::in_place, command_id::bitcount, key};
}
/// The same for a part of the string. Example: `bitcount("k", {.first = 1, .last = 2})`
[[nodiscard]] command<std::int64_t> bitcount(std::string_view key, bitmap_range range);

/// Returns the position of the first set or clear bit, counted from the start of the string; -1 if there is none. If a
/// string has no clear bits, the first clear bit is the one after its end. If the key does not exist, it is bit 0.
/// Source: https://valkey.io/commands/bitpos
[[nodiscard]] command<std::int64_t> bitpos(std::string_view key, bool bit);
/// The same for a part of the string, without the bits after its end. The position still counts from the start of the
/// string.
[[nodiscard]] command<std::int64_t> bitpos(std::string_view key, bool bit, bitmap_range range);

/// The operation of BITOP. For NOT, see bitop_not.
enum class bit_operation : std::uint8_t { and_, or_, xor_ };

/// Combines strings bit by bit, stores the result in `destination` and returns its length in bytes. Shorter strings are
/// padded with clear bits. Replaces an existing destination; if the length is 0, deletes it. Errors: `cross_slot` if
/// the keys are in different slots.
/// Source: https://valkey.io/commands/bitop
[[nodiscard]] command<std::int64_t> bitop(bit_operation how, std::string_view destination, const strings& sources);

/// BITOP NOT: inverts every bit of the source; otherwise as bitop.
/// Source: https://valkey.io/commands/bitop
[[nodiscard]] command<std::int64_t> bitop_not(std::string_view destination, std::string_view source);

/// The type of an integer in a bitmap: its number of bits, and whether it is signed. Created by the functions below.
struct bitfield_type {
    bool is_signed = false;
    std::uint8_t bits = 0;
};
/// From 1 to 64 bits.
[[nodiscard]] constexpr bitfield_type signed_bits(exact<std::uint8_t> bits) noexcept {
    return {.is_signed = true, .bits = bits};
}
/// From 1 to 63 bits.
[[nodiscard]] constexpr bitfield_type unsigned_bits(exact<std::uint8_t> bits) noexcept {
    return {.is_signed = false, .bits = bits};
}

/// The position of an integer in a bitmap, at least 0. Created by the functions below.
struct bitfield_offset {
    std::int64_t place = 0;
    bool in_integers = false;
};
/// The integer starts at bit n.
[[nodiscard]] constexpr bitfield_offset at_bit(exact<std::int64_t> n) noexcept {
    return {.place = n, .in_integers = false};
}
/// The integer is element n of an array of this type: it starts at bit n times its size.
[[nodiscard]] constexpr bitfield_offset at_index(exact<std::int64_t> n) noexcept {
    return {.place = n, .in_integers = true};
}

/// What happens if a result is out of range.
enum class bitfield_overflow : std::uint8_t {
    wrap,      ///< discard the most significant bits
    saturate,  ///< use the highest or lowest value of the type
    fail,      ///< change nothing, and return nullopt
};

/// The operations of a BITFIELD command, which run in this order. Example: `bitfield("k",
/// bitfield_operations{}.get(unsigned_bits(8), at_bit(0)).increment(signed_bits(5), at_bit(8), 1))`
class bitfield_operations {
  public:
    struct operation {
        enum class kind : std::uint8_t { get, set, increment };
        kind what = kind::get;
        bitfield_type type = {};
        bitfield_offset offset = {};
        std::int64_t number = 0;
        bitfield_overflow overflow = bitfield_overflow::wrap;
    };

    /// Returns the integer.
    bitfield_operations& get(bitfield_type type, bitfield_offset offset) & {
        all_.push_back({.what = operation::kind::get, .type = type, .offset = offset});
        return *this;
    }
    /// Replaces the integer and returns its previous value.
    bitfield_operations& set(bitfield_type type, bitfield_offset offset, exact<std::int64_t> number,
                             bitfield_overflow overflow = bitfield_overflow::wrap) & {
        all_.push_back({operation::kind::set, type, offset, number, overflow});
        return *this;
    }
    /// Increments the integer and returns the result.
    bitfield_operations& increment(bitfield_type type, bitfield_offset offset, exact<std::int64_t> summand,
                                   bitfield_overflow overflow = bitfield_overflow::wrap) & {
        all_.push_back({operation::kind::increment, type, offset, summand, overflow});
        return *this;
    }
    bitfield_operations&& get(bitfield_type type, bitfield_offset offset) && {
        return std::move(this->get(type, offset));
    }
    bitfield_operations&& set(bitfield_type type, bitfield_offset offset, exact<std::int64_t> number,
                              bitfield_overflow overflow = bitfield_overflow::wrap) && {
        return std::move(this->set(type, offset, number, overflow));
    }
    bitfield_operations&& increment(bitfield_type type, bitfield_offset offset, exact<std::int64_t> summand,
                                    bitfield_overflow overflow = bitfield_overflow::wrap) && {
        return std::move(this->increment(type, offset, summand, overflow));
    }

    [[nodiscard]] const std::vector<operation>& all() const noexcept { return all_; }

  private:
    std::vector<operation> all_;
};

/// Reads and changes integers in a string. Extends the string if necessary. Returns one result for each operation;
/// nullopt if `bitfield_overflow::fail` prevented it. Errors: ERR if a type or an offset is invalid; nothing is changed
/// then.
/// Source: https://valkey.io/commands/bitfield
[[nodiscard]] command<std::vector<std::optional<std::int64_t>>> bitfield(std::string_view key,
                                                                         const bitfield_operations& operations);

/// The position and type of an integer to read.
struct bitfield_place {
    bitfield_type type;
    bitfield_offset offset;
};

/// Reads integers in a string. Bits after its end are 0. Replicas can run it. Example: `bitfield_ro("k",
/// {{unsigned_bits(8), at_bit(0)}, {signed_bits(16), at_index(2)}})`
/// Source: https://valkey.io/commands/bitfield_ro
[[nodiscard]] command<std::vector<std::int64_t>> bitfield_ro(std::string_view key,
                                                             const std::vector<bitfield_place>& places);

}  // namespace valkeyxx::commands

#pragma pop_macro("setbit")
