// The CRC16 of the cluster specification: XMODEM (polynomial 0x1021, initial value 0, not reflected).
#pragma once

#include <cstdint>
#include <string_view>

namespace valkeyxx::detail {

/// With tables, four bytes at a time. crc16_multiplied.hpp has a faster way for most keys.
std::uint16_t crc16_sliced(std::string_view bytes) noexcept;

}  // namespace valkeyxx::detail
