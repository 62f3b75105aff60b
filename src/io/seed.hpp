// Seeds for the random numbers of clients.
#pragma once

#include <cstdint>
#include <exception>
#include <random>

#include "io/clock.hpp"

namespace valkeyxx::io {

/// Differs for each client: the records of exactly-once writes rely on that.
/// @param salt  an address in the client
inline std::uint64_t fresh_seed(const void* salt) {
    try {
        std::random_device device;
        return std::uint64_t{device()} << 32U | device();
    } catch (const std::exception&) {
        // The system has no source of random numbers.
    }
    const auto now = static_cast<std::uint64_t>(clock::now().time_since_epoch().count());
    return now ^ (reinterpret_cast<std::uintptr_t>(salt) * 0x9E3779B97F4A7C15ULL);
}

}  // namespace valkeyxx::io
