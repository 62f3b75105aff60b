// The keys of confirmed writes that have ended without confirmation, and may have run.
//
// A later write for such a key may change nothing because of them: a second SADD. WAIT after it returns at once, unless
// it is sent on the connection of the first run. So that write needs another proof that the replicas have everything.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "routing/retry/order_key.hpp"

namespace valkeyxx::routing {

class doubtful_writes {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    /// Stands for a connection on which WAIT still counts for the writes.
    using carrier = std::uint64_t;
    static constexpr carrier no_carrier = 0;

    /// By default, a primary drops a replica that has acknowledged nothing for this long (repl-timeout). A client that
    /// cannot get a proof forgets a doubt of this age.
    static constexpr std::chrono::seconds longest{60};

    struct write {
        order_key keys;
        int replicas;
    };

    /// @param one_shard  all keys are at one primary
    explicit doubtful_writes(bool one_shard) noexcept : one_shard_{one_shard} {}
    void set_one_shard(bool one_shard) noexcept { one_shard_ = one_shard; }

    [[nodiscard]] bool empty() const noexcept { return all_.empty() && !any_key_since_; }
    /// @param next_number  of the next command that starts
    void add(carrier on, write what, std::uint64_t next_number, time_point now) noexcept;
    /// When the last doubt arose that concerns this write; nullopt: there is none.
    [[nodiscard]] std::optional<time_point> latest_for(write what, time_point now) noexcept;

    /// For how many replicas the next WAIT on the connection should ask; 0: it has no such writes.
    [[nodiscard]] int wanted_on(carrier on) const noexcept;
    /// WAIT on the connection has counted so many replicas.
    void counted(carrier on, int replicas) noexcept;
    /// WAIT is not sent on the connection any more.
    void lost(carrier on) noexcept;
    /// So many replicas have everything that the primary had when the write with this number ran.
    void proved(write what, std::uint64_t number) noexcept;

  private:
    struct doubt {
        std::uint64_t first_later;  // the number of the first command that has started afterwards
        time_point since;
    };
    using by_keys = std::map<order_key, doubt>;
    // With one shard, a proof ends the earlier doubts for all keys. It only sets a mark, since each write is a proof.
    struct group {
        by_keys doubts;
        std::uint64_t ended_before = 0;  // doubts with a smaller `first_later` do not count
        std::uint64_t latest = 0;        // the greatest `first_later`
    };

    // By connection, and by a number of replicas that are not known to have the writes.
    std::map<std::pair<carrier, int>, group> all_;
    // For a write in a cluster that has no slot, or if there was no memory. It concerns all keys for the `longest`
    // time.
    std::optional<time_point> any_key_since_;
    bool one_shard_;
};

}  // namespace valkeyxx::routing
