// Hash slots, among which a cluster distributes its keys.
#pragma once

#include <cstdint>
#include <string_view>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx {

/// The number of hash slots in a cluster.
inline constexpr std::uint16_t slot_count = 16384;

/// The part of a key that determines its slot: the text between the first '{' and the next '}', if there is any;
/// otherwise the whole key.
/// Source: https://valkey.io/topics/cluster-spec (Hash tags).
std::string_view hash_tag(std::string_view key) noexcept;

/// The slot of a key, from 0 to 16383: the CRC16 (XMODEM) of its hash tag, modulo 16384. A key can contain any bytes
/// and can be empty.
/// Source: https://valkey.io/topics/cluster-spec (Key distribution model).
std::uint16_t key_slot(std::string_view key) noexcept;

}  // namespace valkeyxx
