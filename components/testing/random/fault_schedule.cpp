#include "testing/random/fault_schedule.hpp"

#include <stdexcept>
#include <utility>

namespace valkeyxx::testing {

std::vector<fault_kind> usable_faults(std::vector<fault_kind> wanted, bool has_replicas, int shards) {
    using enum fault_kind;
    if (wanted.empty()) {
        wanted = {lose_next_reply, cut_connections, delay, hang_primary};
        for (const fault_kind kind : {kill_primary, fail_over, stall_replication, lose_writes}) {
            if (has_replicas) wanted.push_back(kind);
        }
        if (shards > 1) wanted.push_back(move_slot);
    }
    for (const fault_kind kind : wanted) {
        if (kind == move_slot && shards < 2)
            throw std::invalid_argument{"the fault move_slot needs a cluster with two shards or more"};
        if ((kind == fail_over || kind == stall_replication || kind == lose_writes) && !has_replicas) {
            throw std::invalid_argument{"the faults fail_over, stall_replication and lose_writes need replicas"};
        }
    }
    return wanted;
}

fault_schedule::fault_schedule(std::vector<fault_kind> kinds, std::uint64_t seed)
    : kinds_{std::move(kinds)}, random_{seed} {}

planned_fault fault_schedule::next() {
    const fault_kind kind = kinds_.next(random_);
    const bool is_outage = kind == fault_kind::hang_primary || kind == fault_kind::kill_primary;
    return {
        .kind = kind, .choice = random_(), .before = between(20, 200), .length = between(50, is_outage ? 3000 : 500)};
}

std::chrono::milliseconds fault_schedule::between(std::uint64_t least, std::uint64_t most) {
    return std::chrono::milliseconds{least + random_() % (most - least + 1)};
}

}  // namespace valkeyxx::testing
