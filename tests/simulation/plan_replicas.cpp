// Plans for reads from replicas: an ordinary plan, with replicas, promises and the faults that endanger those.
#include <algorithm>
#include <array>

#include "plan.hpp"

namespace valkeyxx::simulation {
namespace {

using namespace std::chrono_literals;

void draw_replicas(plan& p, dice& random) {
    p.replicas = random.between<std::size_t>(1, 2);
    if (random.percent(30)) p.replication_lag = random.between(duration{}, duration{400ms});
    if (!p.single) {
        // Few keys, so that reads often follow a write of their key.
        p.chunks = p.shards * random.between<std::size_t>(2, 3);
        p.keys = p.chunks + random.below(8);
    } else if (random.percent(30)) {
        p.client.replicas = {{.host = "readers.sim", .port = 6379}};
    } else {
        for (std::size_t i = 1; i <= p.replicas; ++i) {
            p.client.replicas.push_back({.host = "n" + std::to_string(i) + ".sim", .port = 6379});
        }
    }
}

void draw_promises(plan& p, dice& random, bool withheld) {
    read_promises& promises = p.replica_reads.emplace();
    promises.withheld = withheld;
    promises.own_writes = random.percent(50);
    if (random.percent(35)) promises.max_staleness = draw_bound(random);
    if (random.percent(60)) promises.bound_percent = random.between(1, 80);
    if (random.percent(25)) promises.preference_percent = random.between(1, 80);
    promises.read_percent = random.between(0, 90);
    if (random.percent(70)) promises.foreign_gap = random.between(duration{5ms}, duration{100ms});

    config& c = p.client;
    c.reads = random.percent(50) ? read_from::prefer_replica : static_cast<read_from>(random.between(0, 5));
    if (c.availability_zone.empty()) c.availability_zone = "zone-b";
    c.read_own_writes = promises.own_writes && !withheld;
    if (!withheld) c.max_staleness = promises.max_staleness;
    if (random.percent(5)) p.forbidden.emplace_back("INFO");
}

void add_replica_faults(plan& p, dice& random, const std::string& profile) {
    std::vector<fault> choice{fault::stall,  fault::stall,         fault::lag,
                              fault::unlink, fault::crash_replica, fault::restart_primary};
    if (!p.single) {
        choice.insert(choice.end(), {fault::crash, fault::manual_failover, fault::split, fault::migrate, fault::migrate,
                                     fault::move_and_return});
    }
    if (!profile.empty()) std::erase_if(choice, [&](fault f) { return to_string(f) != profile; });
    // Too many faults leave no replica to read from.
    p.faults.resize(std::min(p.faults.size(), random.below(3)));
    for (int count = choice.empty() ? 0 : random.between(1, 5); count != 0; --count) {
        p.faults.push_back({.kind = random.one_of(choice),
                            .begin = scheduler::start + random.between(duration{}, duration{2500ms}),
                            .length = random.between(duration{10ms}, 3 * p.node_timeout)});
    }
    p.calm = scheduler::start + 500ms;
    for (const planned_fault& f : p.faults) p.calm = std::max(p.calm, f.begin + f.length + 100ms);
}

}  // namespace

std::chrono::milliseconds draw_bound(dice& random) {
    static constexpr std::array<int, 4> longest{50, 300, 1000, 3000};
    return std::chrono::milliseconds{random.between(1, random.one_of(longest))};
}

plan make_replica_plan(std::uint64_t seed, const wishes& w) {
    dice random{seed ^ 0x2E'911C'A5ULL};
    wishes small = w;
    if (w.nodes == 0) small.nodes = random.between<std::size_t>(6, 8);  // 3 or 4 shards
    small.single = w.single || (random.percent(15) && w.nodes == 0);
    plan p = make_plan(seed, small);
    draw_replicas(p, random);
    draw_promises(p, random, w.withhold_promises);
    add_replica_faults(p, random, w.profile);
    p.close_early = false;
    p.commands = random.between<std::size_t>(200, 400);
    p.pipeline_percent /= 3;
    p.think = 3 * (p.calm - scheduler::start) * static_cast<int>(p.callers) / static_cast<int>(p.commands);
    return p;
}

}  // namespace valkeyxx::simulation
