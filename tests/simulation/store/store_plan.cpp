#include "store/store_plan.hpp"

#include <algorithm>
#include <chrono>

#include "dice.hpp"
#include "servers/sentinel.hpp"
#include "servers/sentinel_group.hpp"

namespace valkeyxx::simulation::store {
namespace {

using namespace std::chrono_literals;

void draw_store_servers(plan& p, dice& random) {
    const auto layout = random.below(10);
    p.single = layout < 5;
    p.sentinels = layout < 4 ? 3 : 0;
    p.shards = p.single ? 1 : 3;
    p.replicas = random.between<std::size_t>(1, 2);
    p.chunks = 3;
    p.keys = 10;
    p.node_timeout = random.between(duration{500ms}, duration{3s});
    p.gossip = 100ms;
    p.gossip_percent = random.between(50, 95);
    p.near = random.between(duration{20us}, random.percent(25) ? duration{20ms} : duration{500us});
    p.far = p.near + random.between(duration{}, duration{2ms});
    p.replication_lag = random.between(duration{}, random.percent(50) ? duration{20ms} : duration{500us});
    p.replica_reads.emplace();  // for replicas that synchronize
    p.replicas_persist = true;
    p.full_coverage = random.percent(50);
    p.waits_for_all = random.percent(15);
    p.wire = {.split = random.percent(90) ? segments::whole : segments::pieces,
              .name_lookup = 1ms,
              .retransmission = random.between(duration{}, duration{400ms}),
              .kernel_timeouts = true};
}

void draw_store_settings(store_plan& s, dice& random) {
    config& c = s.servers.client;
    c.seeds = {{.host = "seed.sim", .port = s.servers.sentinels != 0 ? sentinel_port : std::uint16_t{6379}}};
    if (s.servers.sentinels != 0) c.service = service_name;
    c.cluster = !s.servers.single;
    c.command_timeout = 60s;
    // By default, a write whose reply is lost fails, which some order always explains.
    c.repeat = s.without == left_out::exactly_once ? repeat_policy::at_least_once : repeat_policy::exactly_once;
    if (s.without != left_out::confirmed_by) c.confirmed_by = static_cast<int>(s.servers.replicas);
    if (random.percent(10)) {
        c.max_in_flight = random.between<std::size_t>(6, 20);
        c.when_full = full_policy::wait;
    }
    c.sentinel_events = !random.percent(15);
}

void draw_store_callers(store_plan& s, dice& random) {
    for (auto left = random.between(2, 3); left != 0; --left) {
        const bool synchronous = random.percent(30);
        s.clients.push_back(
            {.synchronous = synchronous, .calls_at_once = random.between<std::size_t>(1, synchronous ? 2 : 8)});
    }
    s.keys = random.between<std::size_t>(2, s.servers.keys);
    s.think = random.between(duration{50ms}, duration{400ms});
    histories::workload_plan& w = s.work;
    w.replicas = s.servers.client.confirmed_by;
    w.any_slots = s.servers.single;
    if (random.percent(25)) w.unlisted_append = "SIM.APPEND";
    for (int* const share : {&w.named_percent, &w.apart_percent, &w.session_percent})
        *share = random.percent(50) ? 0 : random.between(2, 15);
    w.hurried_percent = 40;
    w.little_time = std::chrono::milliseconds{random.between(100, 1000)};
}

void draw_store_faults(plan& p, dice& random, const std::string& profile) {
    using enum fault;
    std::vector<fault> choice{crash,        power_loss, crash_replica, stop,          freeze,          hold_up,
                              half_open,    cut_client, lost_reply,    cut_request,   reset,           few_replicas,
                              pause_writes, lag,        unlink,        freeze_client, manual_failover, manual_failover,
                              stall,        stall,      stall};
    if (!p.single || p.sentinels != 0) choice.insert(choice.end(), {split, split, crash, stop});
    if (!p.single) choice.insert(choice.end(), {slow_failover, slow_failover, stale, flicker});
    if (p.sentinels == 0) choice.insert(choice.end(), {failback, failback});
    if (p.sentinels != 0) choice.insert(choice.end(), {sentinel_crash, sentinel_stop});
    if (!profile.empty()) std::erase_if(choice, [&profile](fault f) { return to_string(f) != profile; });
    p.calm = scheduler::start + 1s;
    time_point begin = scheduler::start;
    for (int left = choice.empty() ? 0 : random.between(1, 5); left != 0; --left) {
        begin += random.between(duration{}, random.percent(50) ? duration{300ms} : duration{2s});
        const planned_fault f{
            .kind = random.one_of(choice), .begin = begin, .length = random.between(duration{10ms}, duration{5s})};
        p.calm = std::max(p.calm, f.begin + (f.kind == failback ? 5s : f.length) + 100ms);
        p.faults.push_back(f);
    }
}

}  // namespace

store_plan make_store_plan(std::uint64_t seed, const std::string& profile, left_out without) {
    dice random{seed ^ 0x5703'E000ULL};
    store_plan s;
    s.servers.seed = seed;
    s.without = without;
    draw_store_servers(s.servers, random);
    draw_store_settings(s, random);
    draw_store_callers(s, random);
    draw_store_faults(s.servers, random, profile);
    // In RESP2, the client leaves a dead connection only when a call has timed out.
    const auto kills_silently = [](const planned_fault& f) {
        return f.kind == fault::power_loss || f.kind == fault::half_open;
    };
    if (std::ranges::none_of(s.servers.faults, kills_silently) && random.percent(15)) s.servers.client.protocol = 2;
    return s;
}

}  // namespace valkeyxx::simulation::store
