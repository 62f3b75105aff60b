// A hash of everything that servers and callers can observe of the client.
#pragma once

#include <cstdint>
#include <string_view>

#include "scheduler.hpp"

namespace valkeyxx::simulation {

/// Depends only on the values that are added and on their order: not on addresses, the byte order or the compiler.
class fingerprint {
  public:
    enum class event : std::uint8_t { lookup, dial, connected, write, close, reply, failure };

    /// Something happens now.
    /// @param subject  the number of the connection or command; for a lookup or a dial, the port
    void add(event what, std::uint64_t subject, std::string_view bytes = {}) noexcept {
        add(static_cast<std::uint64_t>(what));
        add(static_cast<std::uint64_t>(scheduler::elapsed().count()));
        add(subject);
        add(bytes.size());
        for (const char each : bytes) value_ = (value_ ^ static_cast<unsigned char>(each)) * prime;
    }
    void add(std::uint64_t number) noexcept {
        value_ = (value_ ^ number) * prime;
        value_ ^= value_ >> 29U;  // a product alone never carries the high bits into the low ones
    }

    [[nodiscard]] std::uint64_t value() const noexcept { return value_; }

  private:
    // The constants of FNV-1a.
    static constexpr std::uint64_t prime = 0x100'0000'01B3;
    std::uint64_t value_ = 0xCBF2'9CE4'8422'2325;
};

}  // namespace valkeyxx::simulation
