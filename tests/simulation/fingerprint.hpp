// A hash of everything that servers and callers can observe of the client.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string_view>

#include "scheduler.hpp"

#include <valkeyxx/stats.hpp>

namespace valkeyxx::simulation {

/// Depends only on the values that are added and on their order: not on addresses, the byte order or the compiler.
class fingerprint {
  public:
    enum class event : std::uint8_t { lookup, dial, connected, write, close, reply, failure, observer };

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

    void add(const stats& all) noexcept {
        const read_stats& r = all.reads;
        for (const std::uint64_t counter :
             {all.commands, all.moved, all.ask, all.retries, all.found_done, all.refreshes, all.connects,
              all.disconnects, all.exceptions, all.under_way, all.waiting_for_room, r.replica, r.preference,
              r.no_replica, r.staleness, r.own_write, r.unknown, r.retry})
            add(counter);
    }
    void add(const node_stats& n) noexcept {
        for (const std::uint64_t counter :
             std::initializer_list<std::uint64_t>{n.connections, n.connecting, n.in_flight, n.queued, n.queued_bytes,
                                                  n.commands, n.errors, n.reconnects})
            add(counter);
    }

    [[nodiscard]] std::uint64_t value() const noexcept { return value_; }

  private:
    // The constants of FNV-1a.
    static constexpr std::uint64_t prime = 0x100'0000'01B3;
    std::uint64_t value_ = 0xCBF2'9CE4'8422'2325;
};

}  // namespace valkeyxx::simulation
