// When a client has last written to each slot, and which of its writes are in progress: see config::read_own_writes.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "routing/reads/key_reach.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::routing {

class own_writes {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    struct keys {
        key_reach reach = key_reach::nothing;
        std::uint16_t slot = 0;
    };

    /// A write is in progress from begin() to end(). If it may have run, written() comes before end().
    void begin(keys of) noexcept;
    void end(keys of) noexcept;
    /// @param primary  node_reads::address_hash of the node that has run it
    void written(keys of, std::size_t primary, time_point now) noexcept;

    /// Whether a write is in progress that a read of these keys could see.
    [[nodiscard]] bool is_writing(keys read) const noexcept;
    /// When the last such write has ended; time_point::min(): never.
    /// @param primary  node_reads::address_hash of the slot's primary
    [[nodiscard]] time_point last_write(keys read, std::size_t primary) const noexcept;

  private:
    // Primaries with the same place share their time, which only sends more reads to them.
    static constexpr std::size_t places_for_primaries = 1024;

    struct latest_time {
        time_point at = time_point::min();
        void raise(time_point to) noexcept { at = std::max(at, to); }
    };

    std::array<latest_time, slot_count> of_slot_;
    std::array<latest_time, places_for_primaries> of_primary_;
    latest_time of_everything_;  // writes that may have changed any key
    latest_time of_any_;         // all writes
    std::array<std::uint32_t, slot_count> writing_slot_{};
    std::uint32_t writing_everything_ = 0;
    std::uint32_t writing_any_ = 0;
};

}  // namespace valkeyxx::routing
