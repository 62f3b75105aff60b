// The declaration of `codec`, and the codecs that every program has. Part of <valkeyxx/codec.hpp>.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <type_traits>
#include <vector>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx {

template <class T>
class result;

/// How a `T` is stored; see codec.hpp.
template <class T>
struct codec {};

// These are declared for all files of a program, which must agree on how a type of the standard library is read.

template <>
struct codec<std::vector<std::uint8_t>> {
    static std::string_view encode(const std::vector<std::uint8_t>& bytes) noexcept;
    static result<std::vector<std::uint8_t>> decode(std::string_view text);
};

template <>
struct codec<std::vector<std::byte>> {
    static std::string_view encode(const std::vector<std::byte>& bytes) noexcept;
    static result<std::vector<std::byte>> decode(std::string_view text);
};

namespace detail {

template <class T>
concept has_codec = requires(const T& object, std::string_view text) {
    codec<T>::encode(object);
    codec<T>::decode(text);
};

template <class T>
inline constexpr bool is_byte_span = false;
template <class Byte, std::size_t Extent>
inline constexpr bool is_byte_span<std::span<Byte, Extent>> =
    std::is_same_v<const Byte, const std::byte> || std::is_same_v<const Byte, const std::uint8_t>;

}  // namespace detail
}  // namespace valkeyxx
