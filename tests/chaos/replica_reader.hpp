// A thread that counts up keys and reads them from replicas. No read may be older than its bound, or miss a write of
// its own client, unless a failover may have lost that write.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include <string>
#include <vector>

#include "base/random.hpp"
#include "chaos/face.hpp"
#include "chaos/load.hpp"
#include "chaos/risks.hpp"
#include "chaos/tally.hpp"
#include "chaos/user.hpp"

namespace valkeyxx::chaos {

/// What a client that reads from replicas is asked for. `none` only counts how often it misses its writes, to show that
/// the faults would make the others fail.
enum class freshness : std::uint8_t { none, bound, own_writes };

class replica_reader final : public user {
  public:
    /// @param way  a client for this reader alone, with `max_staleness` or `read_own_writes` as `asked` says
    replica_reader(std::string name, tally& counts, std::uint64_t seed, face& way, const risks& losses, freshness asked,
                   std::chrono::milliseconds bound);

  private:
    struct write {
        std::int64_t value = 0;
        clock::time_point acknowledged;
    };
    // Only INCR changes it, so a write that runs late cannot lower it.
    struct counter {
        std::string key;
        risks::moment begun = 0;
        std::vector<write> writes = {};
    };

    bool round() override;
    void conclude() override;
    bool count_up(std::size_t tag);
    bool read(const std::vector<std::size_t>& tags);
    void judge(std::size_t tag, const value& found, clock::time_point called, std::chrono::milliseconds bound);
    void renew(std::size_t tag);

    const std::string name_;
    const std::string label_;
    tally& counts_;
    base::random random_;
    face& way_;
    const risks& losses_;
    const freshness asked_;
    const std::chrono::milliseconds bound_;
    std::array<counter, tag_count> counters_;
    std::uint64_t last_key_ = 0;
};

/// Two readers for each kind of client, one with a bound and one that reads its own writes; and one without either.
void add_replica_readers(load& to, const std::vector<face_kind>& kinds, const risks& losses, std::uint64_t seed);

}  // namespace valkeyxx::chaos
