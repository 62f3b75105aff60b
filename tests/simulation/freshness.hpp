// Which writes each read has seen, and what primaries had when the client asked for their offsets. It is only kept in
// runs with `plan::replica_reads`; checks_freshness.cpp judges it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "history.hpp"
#include "routing/router.hpp"
#include "servers/view.hpp"

namespace valkeyxx::simulation {

struct call;
struct world;
class node;

/// Reads that have succeeded, once for each of their keys.
struct read_counts {
    std::uint64_t promised = 0;  ///< they have a bound, or must see own writes
    std::uint64_t promised_by_replicas = 0;
    std::uint64_t plain_by_replicas = 0;
    std::uint64_t plain_stale = 0;  ///< of those: a write was missing that the primary had before the call
    // Promised reads of replicas that have missed a write, in a case that the promises exclude.
    std::uint64_t lost = 0;      ///< a failover has lost the write
    std::uint64_t deposed = 0;   ///< a replaced primary, which lacked it too, still answered as the primary
    std::uint64_t returned = 0;  ///< the slot has left the shard and returned, unnoticed by the client

    void add(const read_counts& other) noexcept;
};

class freshness {
  public:
    /// A run of a write at a primary, for one key. They are numbered from 1.
    struct write {
        std::size_t key;
        time_point when;
        command_number by;  ///< 0: another client's, or a part of a command that does not carry the number
        bool foreign;
    };
    /// A run of a read, for one key.
    struct sight {
        std::size_t key;
        time_point when;
        command_number by;
        int node;
        bool by_replica;
        std::uint64_t stream;  ///< the node's replication ID
        std::string value;
        past seen;
        past at_owner;
        /// The slot has returned to the shard at this time, and the replica has only applied that it left.
        std::optional<time_point> returned;
    };
    /// A primary has told its offset.
    struct sample {
        struct of_key {
            past has;
            bool answers;  ///< it would not have redirected a read
            bool owns;
        };
        time_point when;
        std::uint64_t stream;
        std::vector<of_key> keys;
    };

    explicit freshness(world& w) : world_{w} {}

    /// The map by which the client goes; null: it has none any more.
    void watch(const routing::router* map) noexcept { map_ = map; }
    /// Whether that map gives the slot to the node.
    [[nodiscard]] bool is_primary_in_map(const node& n, std::uint16_t slot) const;

    // Told by the servers.
    void wrote(const call& c);
    /// Another client writes the key, to the value that it has.
    void wrote_foreign(node& at, std::size_t key);
    void read(const call& c);
    void sampled(const node& n);
    void gained(chunk_index c, const node& n);
    /// Notes for which moved slots the client has another primary than the last time.
    void compare_map();

    [[nodiscard]] const std::vector<write>& writes() const noexcept { return writes_; }
    [[nodiscard]] const std::vector<sight>& sights() const noexcept { return sights_; }
    [[nodiscard]] const std::vector<sample>& samples() const noexcept { return samples_; }
    [[nodiscard]] past_store& pasts() noexcept { return pasts_; }
    /// Whether the client has changed the primary of the key's slot between these times.
    [[nodiscard]] bool noticed(std::size_t key, time_point from, time_point to) const;

  private:
    struct gain {
        chunk_index chunk;
        int node;
        time_point when;
    };
    struct route {
        std::string host;
        std::vector<time_point> changes;
    };

    void add(node& at, const write& what);
    /// The writes of the key at this primary, and at its partner in a migration.
    past with_partner(const node& n, std::size_t key);
    [[nodiscard]] std::optional<time_point> return_of(const node& replica, chunk_index c) const;

    world& world_;
    const routing::router* map_ = nullptr;
    past_store pasts_;
    std::vector<write> writes_;
    std::vector<sight> sights_;
    std::vector<sample> samples_;
    std::vector<gain> gains_;
    std::vector<route> routes_;  // by key, from the first gain on
};

}  // namespace valkeyxx::simulation
