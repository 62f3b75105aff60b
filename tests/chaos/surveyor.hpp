// A thread that runs KEYS on all shards during all faults. One key of each hash tag, its landmark, never changes.
#pragma once

#include <cstdint>
#include <string>

#include "base/random.hpp"
#include "chaos/face.hpp"
#include "chaos/stillness.hpp"
#include "chaos/tally.hpp"
#include "chaos/user.hpp"
#include "testing/servers/cluster.hpp"

namespace valkeyxx::chaos {

/// Returns when the replicas have them, too: no failover loses them.
void place_landmarks(testing::valkey_cluster& nodes);
[[nodiscard]] command<value> list_landmarks();
/// Throws unless the reply to list_landmarks() has each of them once.
void check_landmarks(reply_view found);

class surveyor final : public user {
  public:
    surveyor(const std::string& /*name*/, tally& counts, std::uint64_t seed, face& way, const stillness& slots)
        : user{1}, counts_{counts}, random_{seed}, way_{way}, slots_{slots} {}

  private:
    bool round() override;

    tally& counts_;
    base::random random_;
    face& way_;
    const stillness& slots_;
};

}  // namespace valkeyxx::chaos
