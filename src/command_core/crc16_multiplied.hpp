// CRC16 by carry-less multiplication, sixteen bytes at a time.
//
// A message is a polynomial M, and its CRC is M * x^16 modulo P. The instruction multiplies numbers of 64 bits, so this
// computes M * x^64 modulo Q, with Q = P * x^48, whose highest 16 bits are the CRC. Multiplying bytes by (x^n modulo Q)
// moves them down without changing the remainder. Leading zero bytes change nothing, since the initial value is 0.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#if defined(__x86_64__)
#    include <smmintrin.h>
#    include <wmmintrin.h>
/// For functions that call crc16_multiplied(), so that it can be inlined.
#    define VALKEYXX_MULTIPLIES __attribute__((target("pclmul,sse4.1")))
#else
#    define VALKEYXX_MULTIPLIES
#endif

namespace valkeyxx::detail {

/// Whether crc16_multiplied() may be called: the processor has carry-less multiplication (PCLMULQDQ on x86-64). False
/// until the library's static initialisation, then constant.
extern const bool can_multiply;

#if defined(__x86_64__)

namespace multiplied {

inline constexpr std::size_t block = 16;
inline constexpr std::uint64_t q_low = std::uint64_t{0x1021} << 48U;  // Q without its term x^64

struct division {
    std::uint64_t quotient;  // its lowest 64 bits
    std::uint64_t remainder;
};

// x^n divided by Q.
constexpr division divide_power(int n) {
    division d{.quotient = 0, .remainder = 1};
    for (; n > 0; --n) {
        const std::uint64_t carry = d.remainder >> 63U;
        d = {.quotient = d.quotient << 1U | carry, .remainder = d.remainder << 1U ^ (carry != 0 ? q_low : 0)};
    }
    return d;
}

// For PSHUFB: where each byte of a number comes from, the lowest first.
using shuffle = std::array<std::uint8_t, block>;

// shuffles[n] turns n bytes, as first_bytes() loads them, into a number with the last byte as the lowest.
alignas(block) inline constexpr auto shuffles = [] {
    constexpr std::uint8_t zero = 0x80;
    std::array<shuffle, block + 1> all{};
    for (std::size_t n = 0; n <= block; ++n) {
        const std::size_t half = n >= 8 ? 8 : 4;
        for (std::size_t place = 0; place < block; ++place) {
            const std::size_t byte = n - 1 - place;
            all[n][place] = place >= n ? zero : static_cast<std::uint8_t>(byte < half ? byte : byte + 2 * half - n);
        }
    }
    return all;
}();

VALKEYXX_MULTIPLIES inline __m128i load(const void* from) noexcept {
    return _mm_loadu_si128(static_cast<const __m128i*>(from));
}

VALKEYXX_MULTIPLIES inline __m128i numbers(std::uint64_t high, std::uint64_t low) noexcept {
    return _mm_set_epi64x(static_cast<long long>(high), static_cast<long long>(low));
}

// The first `n` bytes as a number; `n` is 1 to 16. Reads at least four bytes, and otherwise none behind them.
VALKEYXX_MULTIPLIES inline __m128i first_bytes(const char* p, std::size_t n) noexcept {
    const __m128i ends = n >= 8 ? _mm_unpacklo_epi64(_mm_loadu_si64(p), _mm_loadu_si64(p + n - 8))
                                : _mm_unpacklo_epi32(_mm_loadu_si32(p), _mm_loadu_si32(n > 4 ? p + n - 4 : p));
    return _mm_shuffle_epi8(ends, load(shuffles[n].data()));
}

VALKEYXX_MULTIPLIES inline bool has_brace(__m128i bytes) noexcept {
    return _mm_movemask_epi8(_mm_cmpeq_epi8(bytes, _mm_set1_epi8('{'))) != 0;
}

}  // namespace multiplied

/// nullopt: there are fewer than four bytes, or one of them is a `{`, with which a hash tag may begin. Looking for it
/// in the same pass saves a key without a tag a fifth of the work.
[[gnu::always_inline]] VALKEYXX_MULTIPLIES inline std::optional<std::uint16_t> crc16_multiplied(
    std::string_view bytes) noexcept {
    using namespace multiplied;
    constexpr division x128 = divide_power(128);
    constexpr division x192 = divide_power(192);
    const __m128i down = numbers(x192.remainder, x128.remainder);

    __m128i sum{};
    if (bytes.size() >= 8 && bytes.size() <= block) [[likely]] {  // as below, without the steps for other sizes
        sum = first_bytes(bytes.data(), bytes.size());
        if (has_brace(sum)) return std::nullopt;
    } else {
        if (bytes.size() < 4) return std::nullopt;
        std::size_t done = (bytes.size() - 1) % block + 1;  // the odd bytes come first, so that whole blocks follow
        sum = first_bytes(bytes.data(), done);
        if (has_brace(sum)) return std::nullopt;
        for (; done != bytes.size(); done += block) {
            const __m128i next = _mm_shuffle_epi8(load(bytes.data() + done), load(shuffles[block].data()));
            if (has_brace(next)) return std::nullopt;
            sum = _mm_clmulepi64_si128(sum, down, 0x11) ^ _mm_clmulepi64_si128(sum, down, 0x00) ^ next;
        }
    }

    // Times x^64, in 128 bits. Then the remainder by Barrett's method, with the quotient in the upper half.
    sum = _mm_clmulepi64_si128(sum, down, 0x01) ^ _mm_slli_si128(sum, 8);
    const __m128i barrett = numbers(q_low, x128.quotient);
    const __m128i quotient = _mm_clmulepi64_si128(sum, barrett, 0x01) ^ sum;
    return static_cast<std::uint16_t>(_mm_extract_epi16(_mm_clmulepi64_si128(quotient, barrett, 0x11) ^ sum, 3));
}

#else

inline std::optional<std::uint16_t> crc16_multiplied(std::string_view /*bytes*/) noexcept {
    return std::nullopt;
}

#endif

}  // namespace valkeyxx::detail
