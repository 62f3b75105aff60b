#include "plan.hpp"

#include <algorithm>
#include <array>

#include "network/announced.hpp"

namespace valkeyxx::simulation {
namespace {

using namespace std::chrono_literals;

// Shards and replicas: mostly few nodes, sometimes some dozens, rarely very many.
void draw_size(plan& p, dice& random, std::size_t nodes) {
    if (nodes != 0) {
        p.replicas = nodes >= 6 ? 1 : 0;
        p.shards = std::max<std::size_t>(nodes / (1 + p.replicas), 3);
        return;
    }
    const auto luck = random.below(2000);
    if (luck == 0) {
        p.shards = random.between<std::size_t>(100, 500);
        p.replicas = 1;
    } else if (luck < 20) {
        p.shards = random.between<std::size_t>(5, 30);
        p.replicas = random.between<std::size_t>(0, 2);
    } else {
        p.replicas = random.between<std::size_t>(0, 2);
        p.shards = random.between<std::size_t>(3, p.replicas == 2 ? 4 : 6);
    }
}

void draw_cluster(plan& p, dice& random) {
    const bool big = p.shards > 30;
    p.chunks = p.shards * random.between<std::size_t>(2, big ? 2 : 4);
    p.keys = p.chunks + random.below(20);
    p.node_timeout = random.between(duration{300ms}, duration{1500ms});
    p.gossip = big ? duration{200ms} : random.between(duration{20ms}, duration{100ms});
    p.gossip_percent = random.between(30, 95);
    p.near = random.between(duration{20us}, duration{500us});
    p.far = p.near + (random.percent(25) ? random.between(duration{}, duration{20ms})
                                         : random.between(duration{}, duration{2ms}));
    p.replication_lag = random.between(duration{}, duration{20ms});
    p.full_coverage = random.percent(70);
    p.stale_reads = random.percent(80);
    p.host_names = random.percent(15);
    p.knows_hello = !random.percent(5);
    p.remapped = random.percent(15);
}

// What the client can do without (docs/security.md).
void draw_rights(plan& p, dice& random) {
    if (!random.percent(15)) return;
    for (const char* name :
         {"CLIENT|SETINFO", "CLIENT|SETNAME", "CLIENT|LIST", "CLIENT|KILL", "CLUSTER|INFO", "ROLE", "INFO", "PING"}) {
        if (random.percent(40)) p.forbidden.emplace_back(name);
    }
}

void draw_wire(plan& p, dice& random) {
    const auto luck = random.below(100);
    p.wire.split = luck < 70 ? segments::whole : luck < 94 ? segments::pieces : segments::bytes;
    // A small window costs many ways there and back, which must not be long then.
    p.wire.window = random.percent(80) || p.far > 3ms ? 65536 : random.between<std::size_t>(64, 2048);
    p.wire.name_lookup = random.between(duration{}, duration{30ms});
    p.wire.retransmission = random.between(duration{}, duration{400ms});
    p.wire.abrupt_close_percent = random.percent(70) ? 0 : random.between(1, 100);
}

void draw_client(plan& p, dice& random) {
    const auto ms = [&random](int low, int high) { return std::chrono::milliseconds{random.between(low, high)}; };
    config& c = p.client;
    c.seeds = {{.host = "seed.sim", .port = 6379}};
    if (random.percent(30)) c.seeds.push_back({.host = "10.0.1.0", .port = 6379});
    if (p.remapped) {
        c.address_remap = reached_at;
        c.remap_seeds = random.percent(50);
        if (c.remap_seeds) c.seeds.push_back(announced({.host = "10.0.1.1", .port = 6379}));
    }
    if (random.percent(20)) c.password = "secret";
    if (random.percent(20)) c.client_name = "simulated";
    c.protocol = random.percent(15) ? 2 : 3;
    c.command_timeout = ms(300, 4000);
    c.connect_timeout = ms(50, 1000);
    c.refresh_interval = ms(50, 300);
    c.max_redirects = random.percent(80) ? 16 : random.between(2, 6);
    if (random.percent(10)) c.max_retries = random.between(3, 30);
    if (random.percent(10)) c.repeat = repeat_policy::at_least_once;
    c.suspect_after = ms(50, 600);
    // Nobody sets times that an ordinary way there and back exceeds.
    using std::chrono::milliseconds;
    c.connect_timeout =
        std::max<time_span>(c.connect_timeout, std::chrono::ceil<milliseconds>(p.wire.name_lookup + 20 * p.far));
    c.suspect_after = std::max<time_span>(c.suspect_after, std::chrono::ceil<milliseconds>(10 * p.far));
    if (random.percent(40)) c.reads = static_cast<read_from>(random.between(0, 5));
    if (c.reads == read_from::same_zone || random.percent(10)) {
        c.availability_zone = random.percent(50) ? "zone-a" : "zone-c";
    }
    c.require_full_coverage = random.percent(15);
    if (random.percent(20)) c.refresh_every = ms(200, 2000);
    c.dynamic_seeds = !random.percent(10);
    if (random.percent(3)) {
        c.max_in_flight = random.between<std::size_t>(3, 20);
        c.max_in_flight_per_shard = 2 * c.max_in_flight;  // those that were given up count there, too
    }
}

// Whether the fault can happen to a server that is alone.
bool needs_no_cluster(fault kind) {
    static constexpr std::array of_clusters{fault::crash_replica,   fault::split,      fault::stale,
                                            fault::moved_nowhere,   fault::moved_loop, fault::migrate,
                                            fault::manual_failover, fault::flicker};
    return std::find(of_clusters.begin(), of_clusters.end(), kind) == of_clusters.end();
}

void make_single(plan& p, dice& random) {
    p.single = true;
    p.any_slots = random.percent(80);
    p.shards = 1;
    p.replicas = 0;
    // Few keys, so that commands often have one in common.
    p.chunks = 2;
    p.keys = random.between<std::size_t>(4, 12);
    p.remapped = false;
    config& c = p.client;
    c.seeds = {{.host = "seed.sim", .port = 6379}};
    c.address_remap = {};
    c.remap_seeds = false;
    c.reads = read_from::primary;
}

void draw_faults(plan& p, dice& random, const std::string& profile) {
    std::vector<fault> choice;
    for (std::size_t i = 0; i < common_fault_kinds; ++i) {
        const auto kind = static_cast<fault>(i);
        if (p.single && !needs_no_cluster(kind)) continue;
        if (profile.empty() || profile == to_string(kind)) choice.push_back(kind);
    }
    // A restart, with refused connections and then LOADING, is what a single server meets most.
    if (p.single && profile.empty()) choice.insert(choice.end(), 6, fault::crash);
    p.calm = scheduler::start + 500ms;
    if (choice.empty()) return;
    const int count = random.between(profile.empty() ? 0 : 1, 5);
    for (int i = 0; i < count; ++i) {
        planned_fault f{.kind = random.one_of(choice),
                        .begin = scheduler::start + random.between(duration{}, duration{2500ms}),
                        .length = random.between(duration{10ms}, 4 * p.node_timeout)};
        // Everybody gone for long only ends every command: nothing to see.
        if (f.kind == fault::outage || f.kind == fault::restart_all) f.length /= 2;
        p.calm = std::max(p.calm, f.begin + f.length + 100ms);
        p.faults.push_back(f);
    }
}

void draw_load(plan& p, dice& random) {
    p.callers = random.between<std::size_t>(1, 8);
    p.commands = random.between<std::size_t>(100, 300);
    p.pipeline_percent = random.percent(30) ? 0 : random.between(1, 40);
    p.longest_pipeline = random.between<std::size_t>(2, 30);
    p.burst_percent = random.percent(30) ? 0 : random.between(1, 30);
    p.burst_gap = random.between(duration{}, duration{40ms});
    p.transaction_percent = random.percent(30) ? 0 : random.between(1, 50);
    p.script_percent = random.percent(50) ? 0 : random.between(1, 100);
    p.close_early = random.percent(5);
    // So that the commands last about as long as the faults.
    const auto whole = p.calm - scheduler::start;
    p.think = 2 * whole * static_cast<int>(p.callers) / static_cast<int>(p.commands);
}

void draw_once(plan& p, dice& random) {
    if (p.client.repeat == repeat_policy::at_most_once && random.percent(17)) {
        p.client.repeat = repeat_policy::exactly_once;
    } else if (random.percent(15)) {
        p.once_percent = random.between(1, 100);
    }
    // Records must outlive the difference between two clocks (once_call.cpp: ten minutes).
    using std::chrono::milliseconds;
    static constexpr std::array<milliseconds, 4> differences{20ms, 500ms, 10s, 4min};
    if (random.percent(50)) p.clocks = random.one_of(differences);
    if (random.percent(30)) p.client_clock = milliseconds{random.between(-1'200'000, 1'200'000)};
}

void draw_calls(plan& p, dice& random) {
    if (random.percent(40)) p.stream_percent = random.between(1, 100);
    if (random.percent(25)) p.cancel_percent = random.between(1, 40);
    if (random.percent(25)) p.within_percent = random.between(1, 60);
    if (!random.percent(20)) return;
    config& c = p.client;
    c.when_full = full_policy::wait;
    c.max_in_flight = random.between<std::size_t>(1, 20);
    c.max_in_flight_per_shard = random.between<std::size_t>(1, c.max_in_flight);
    if (!random.percent(30)) return;
    c.max_bytes_in_flight = random.between<std::size_t>(100, 4000);
    c.max_bytes_in_flight_per_shard = random.between<std::size_t>(50, c.max_bytes_in_flight);
}

}  // namespace

std::size_t plan::room() const noexcept {
    if (client.when_full == full_policy::fail) return client.max_in_flight;
    return client.max_bytes_in_flight_per_shard != 0 ? 1 : client.max_in_flight_per_shard;
}

plan make_plan(std::uint64_t seed, const wishes& w) {
    dice random{seed ^ 0x5EED'0F'A'91A4ULL};
    plan p;
    p.seed = seed;
    draw_size(p, random, w.nodes);
    draw_cluster(p, random);
    draw_wire(p, random);
    draw_client(p, random);
    if ((random.percent(20) && w.nodes == 0) || w.single) make_single(p, random);
    draw_faults(p, random, w.profile);
    draw_load(p, random);
    draw_rights(p, random);
    draw_once(p, random);
    draw_calls(p, random);
    if (random.percent(5)) p.client.when_down = down_policy::fail;
    p.client.limit_by_latency = !random.percent(10);
    return p;
}

plan make_failover_plan(std::uint64_t seed) {
    dice random{seed ^ 0xFA11'0FE2ULL};
    plan p;
    p.seed = seed;
    p.replicas = random.between<std::size_t>(1, 2);
    p.node_timeout = random.between(duration{1000ms}, duration{2000ms});
    p.gossip = 50ms;
    p.gossip_percent = 80;
    p.near = 100us;
    p.far = 500us;
    p.full_coverage = false;
    p.client.seeds = {{.host = "seed.sim", .port = 6379}};
    p.client.command_timeout = 10s;
    // Its connections end, so every command for its shard waits in the client when another node takes over.
    p.faults = {{.kind = fault::crash,
                 .begin = scheduler::start + random.between(duration{300ms}, duration{600ms}),
                 .length = 4 * p.node_timeout}};
    p.calm = p.faults[0].begin + p.faults[0].length + 100ms;
    p.callers = 10;
    p.commands = 1000;
    p.think = 50ms;
    p.pipeline_percent = p.burst_percent = p.transaction_percent = p.script_percent = 0;
    // The client asks each replica of a lost primary for its role every 50 ms, one after the other.
    p.follow_within = 50ms * static_cast<int>(p.replicas) + 10ms;
    return p;
}

}  // namespace valkeyxx::simulation
