#include "laws/scenario.hpp"

#include <array>
#include <chrono>
#include <initializer_list>

#include "network/announced.hpp"
#include "servers/cluster.hpp"
#include "servers/sentinel_group.hpp"

namespace valkeyxx::simulation::laws {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;

milliseconds some_ms(dice& random, int low, int high) {
    return milliseconds{random.between(low, high)};
}

void draw_servers(plan& p, dice& random, const wishes& w) {
    const auto layout = w.single ? 0 : random.below(100);
    p.single = layout < 55;
    p.sentinels = layout >= 25 && p.single ? 3 : 0;
    p.shards = p.single ? 1 : random.between<std::size_t>(3, 4);
    p.replicas = random.between<std::size_t>(p.sentinels != 0 || random.percent(70) ? 1 : 0, p.single ? 2 : 1);
    p.chunks = 2 * p.shards;
    p.keys = p.chunks + 4;
    p.node_timeout = random.percent(40) ? duration{15s} : random.between(duration{500ms}, duration{4s});
    p.gossip = 100ms;
    p.gossip_percent = random.between(50, 95);
    p.near = random.percent(30) ? random.between(duration{5ms}, duration{35ms})
                                : random.between(duration{20us}, duration{500us});
    p.far = p.near + random.between(duration{}, duration{2ms});
    p.replication_lag = random.between(duration{}, duration{20ms});
    p.replica_reads.emplace();  // for replicas that synchronize and restart empty
    p.full_coverage = random.percent(60);
    p.stale_reads = random.percent(80);
    p.host_names = random.percent(15);
    p.waits_for_all = random.percent(25);
    p.wire = {.split = random.percent(85) ? segments::whole : segments::pieces,
              .name_lookup = random.between(duration{}, duration{30ms}),
              .retransmission = random.between(duration{}, duration{400ms}),
              .kernel_timeouts = true,
              .notes_arrivals = true};
}

// A name, a load balancer, or the addresses that the first nodes or sentinels have at the start.
void draw_url(plan& p, dice& random) {
    config& c = p.client;
    const std::uint16_t port = p.sentinels != 0 ? sentinel_port : 6379;
    const auto entry = random.below(3);
    if (entry == 0) {
        c.seeds = {{.host = "seed.sim", .port = port}};
    } else if (entry == 1) {
        c.seeds = {{.host = load_balancer.host(), .port = load_balancer.port}};
    } else {
        const std::size_t count = p.single && p.sentinels == 0 ? 1 : 3;
        for (std::size_t i = 0; i < count; ++i) {
            const std::string host =
                p.sentinels != 0 ? "10.230.0." + std::to_string(i + 1) : "10.0.1." + std::to_string(i);
            c.seeds.push_back({.host = host, .port = port});
        }
    }
    if (p.sentinels != 0) {
        c.service = service_name;
    } else if (p.single) {
        p.remapped = entry != 2 && random.percent(40);  // only the URL leads to the servers
    } else {
        c.cluster = true;
        p.remapped = entry != 2 && random.percent(15);
        if (p.remapped) c.address_remap = reached_at;
    }
}

// Half of the clients have the default times. No time is shorter than what a healthy network needs.
void draw_times(plan& p, dice& random) {
    if (random.percent(50)) return;
    config& c = p.client;
    c.command_timeout = random.percent(25) ? 30s : some_ms(random, 1000, 5000);
    if (random.percent(30)) c.connect_timeout = some_ms(random, 1000, 3000);
    if (random.percent(30)) c.refresh_interval = some_ms(random, 50, 350);
    if (random.percent(30)) c.blocking_check_interval = random.percent(30) ? 0ms : some_ms(random, 500, 3000);
    if (random.percent(30)) c.ping_interval = some_ms(random, 500, 5000);
    if (random.percent(30)) c.exclusive_idle_timeout = some_ms(random, 200, 5000);
    if (random.percent(20)) c.subscription_timeout = some_ms(random, 1000, 5000);
    if (random.percent(15)) c.refresh_every = some_ms(random, 500, 3000);
    c.limit_blocking = random.percent(10);
}

void draw_reads(plan& p, dice& random) {
    config& c = p.client;
    if (p.replicas == 0 || !random.percent(45)) return;
    if (p.single && p.sentinels == 0) c.replicas = {{.host = "readers.sim", .port = 6379}};
    c.reads = static_cast<read_from>(random.between(0, 5));
    if (c.reads == read_from::same_zone) c.availability_zone = "zone-b";
    if (random.percent(25)) c.max_staleness = some_ms(random, 20, 2000);
    c.read_own_writes = random.percent(25);
}

void draw_cache(scenario& s, dice& random) {
    cache_options& c = s.servers.client.cache;
    c.enabled = random.percent(s.does(activity::cached_reads) ? 95 : 20) && s.servers.client.protocol == 3;
    if (!c.enabled) return;
    if (random.percent(20)) c.max_bytes = 2000;
    if (random.percent(20)) c.max_entry_bytes = 300;
    c.max_entry_bytes = std::min(c.max_entry_bytes, c.max_bytes);
    if (random.percent(20)) c.eviction = cache_eviction::least_frequently_used;
    if (random.percent(20)) c.max_silence = some_ms(random, 300, 3000);
    if (random.percent(25)) c.check_interval = some_ms(random, 1, 20);
    s.shares_cache = random.percent(15);
}

void draw_configuration(scenario& s, dice& random) {
    plan& p = s.servers;
    config& c = p.client;
    draw_url(p, random);
    draw_times(p, random);
    draw_reads(p, random);
    if (random.percent(30)) c.password = "secret";
    s.has_credential_source = !c.password.empty() && random.percent(50);
    if (s.large_percent != 0 && random.percent(25)) c.max_reply_bytes = large_value / 2;
    if (random.percent(20)) c.client_name = "simulated";
    if (random.percent(10)) c.on_connect = {{"CLIENT", "NO-TOUCH", "on"}};
    if (random.percent(12)) c.protocol = 2;
    if (random.percent(25)) c.repeat = random.percent(70) ? repeat_policy::exactly_once : repeat_policy::at_least_once;
    if (p.replicas != 0 && random.percent(15)) c.min_replicas_acknowledging = 1;
    if (p.replicas != 0 && random.percent(25)) c.confirmed_by = p.replicas > 1 ? random.between(1, 2) : 1;
    if (random.percent(10)) c.when_down = down_policy::fail;
    if (random.percent(10)) c.retries = retry_on::everything;
    if (random.percent(10)) c.max_exclusive_connections = random.between<std::size_t>(1, 4);
    if (random.percent(8)) {
        c.max_in_flight = random.between<std::size_t>(2, 20);
        c.when_full = random.percent(70) ? full_policy::wait : full_policy::fail;
    }
    c.channels_by_slot = random.percent(35);
    c.limit_by_latency = !random.percent(10);
    c.sentinel_events = !random.percent(15);
    s.shares_sentinels = p.sentinels != 0 && random.percent(15);
    s.observed = static_cast<observation>(random.below(4));
    draw_cache(s, random);
    // Then each write that needs a record must fail without having run.
    if (c.repeat == repeat_policy::exactly_once && random.percent(10)) p.forbidden = {"EVAL", "EVALSHA"};
}

void draw_callers(scenario& s, dice& random) {
    s.synchronous = random.percent(40);
    s.callers = random.percent(40) ? 1 : random.between<std::size_t>(2, 4);
    s.servers.queues = s.callers + 1;
    s.think = random.between(duration{200ms}, duration{600ms}) * static_cast<int>(s.callers);
    const int share = random.percent(30) ? 0 : random.between(20, 80);
    for (std::size_t i = 0; i < activity_kinds; ++i) {
        if (random.percent(share)) s.activities.push_back(static_cast<activity>(i));
    }
    if (s.activities.empty()) s.activities.push_back(static_cast<activity>(random.below(activity_kinds)));
    option_shares& o = s.shares;
    for (int* const option : {&o.within, &o.read, &o.at_most_stale, &o.confirmed, &o.unconfirmed, &o.apart,
                              &o.exactly_once, &o.repeatable, &o.no_retry, &o.cancelled, &o.target, &o.module}) {
        if (random.percent(35)) *option = random.between(5, 60);
    }
    s.longest_burst = random.between<std::size_t>(2, s.synchronous ? 4 : random.percent(80) ? 30 : 150);
    if (random.percent(20)) {
        s.usual_limit = std::chrono::ceil<milliseconds>(s.round_trip() * random.between(10, 25)) + 50ms;
        o.within = random.between(60, 100);
    }
    if (random.percent(s.synchronous && s.callers > 1 ? 25 : 2) && s.longest_burst <= 10) s.large_percent = 20;
}

void draw_subscriptions(scenario& s, dice& random) {
    s.monitors = s.large_percent == 0 && random.percent(6);
    if (!random.percent(35)) return;
    for (const auto kind : {channel_kind::channel, channel_kind::pattern, channel_kind::shard}) {
        if (random.percent(50)) s.subscriptions.push_back(kind);
    }
    if (s.subscriptions.empty()) s.subscriptions.push_back(channel_kind::channel);
    s.has_handlers = random.percent(25);
    s.keyspace_subscription = random.percent(20);
    if (random.percent(20)) {
        s.queue.max_messages = random.between<std::size_t>(1, 4);
        s.queue.when_full = static_cast<overflow>(random.below(3));
    }
}

// Those that are named twice or more happen more often.
std::vector<fault> possible_faults(const plan& p) {
    using enum fault;
    std::vector<fault> all{
        crash,        power_loss,  stop,       freeze,     hold_up,      half_open,         cut_client,  slow,
        lost_reply,   cut_request, reset,      outage,     name_failure, disk_full,         memory_full, script_runs,
        few_replicas, read_only,   few_rights, locked_out, crowded,      restart_elsewhere, distant,     forget,
        forget};
    const auto add = [&all](std::size_t times, std::initializer_list<fault> more) {
        for (std::size_t i = 0; i < times; ++i) all.insert(all.end(), more);
    };
    add(4, {slow_command, pause_writes, freeze_client});
    if (p.replicas != 0) add(1, {crash_replica, lag, unlink});
    if (p.replicas != 0) add(3, {stall, manual_failover});
    if (!p.single) add(1, {migrate, migrate, migrate, split, stale, restart_all, moved_loop, flicker});
    if (!p.single && p.replicas != 0) add(2, {remove_node, isolate_node, change_cluster});
    if (p.sentinels != 0) add(1, {split, sentinel_crash, sentinel_stop, crash, manual_failover, manual_failover});
    if (!p.single && p.replicas != 0) add(2, {add_shard});
    if (!p.single && p.replicas != 0) add(6, {slow_failover});
    if (!p.single) add(2, {merge_shard});
    if (p.sentinels != 0) add(3, {lend_replica});
    if (p.sentinels != 0) add(5, {sentinels_anew});
    if (!p.single || p.sentinels != 0) add(2, {reuse_address});
    // No client survives the loss of all addresses of its URL.
    const std::string& first = p.client.seeds[0].host;
    if (first != "seed.sim" && first != load_balancer.host()) {
        std::erase_if(all, [&p](fault f) {
            return f == restart_all || f == sentinels_anew || (f == restart_elsewhere && p.client.seeds.size() == 1);
        });
    }
    return all;
}

void draw_schedule(plan& p, dice& random, const std::string& profile) {
    std::vector<fault> choice = possible_faults(p);
    if (!profile.empty()) std::erase_if(choice, [&profile](fault f) { return to_string(f) != profile; });
    p.calm = scheduler::start + 1s;
    const int count = choice.empty() ? 0 : random.between(random.percent(5) ? 0 : 1, 3);
    for (int i = 0; i < count; ++i) {
        static constexpr std::array<duration, 4> bounds{10ms, 1s, 6s, 14s};
        const std::size_t range = random.below(3);
        const planned_fault f{.kind = random.one_of(choice),
                              .begin = scheduler::start + random.between(duration{}, duration{8s}),
                              .length = random.between(bounds[range], bounds[range + 1])};
        p.calm = std::max(p.calm, f.begin + f.length + 100ms);
        p.faults.push_back(f);
    }
}

// As with one host in the URL, where the client finds out which servers these are: with valkey+cluster://, or with
// valkey://. In RESP2, the latter runs commands at that host alone until the first MOVED.
void draw_scheme(config& c, dice& random) {
    if (c.seeds.size() != 1 || !c.service.empty() || !c.replicas.empty() || c.reads != read_from::primary) return;
    c.may_be_cluster = random.percent(25);
    if (c.may_be_cluster || (c.protocol == 3 && random.percent(50))) c.cluster = false;
}

}  // namespace

scenario make_scenario(std::uint64_t seed, const wishes& w) {
    dice random{seed ^ 0x1A35'0F'C11E47ULL};
    scenario s;
    s.servers.seed = seed;
    draw_servers(s.servers, random, w);
    draw_callers(s, random);
    draw_subscriptions(s, random);
    draw_configuration(s, random);
    draw_schedule(s.servers, random, w.profile);
    draw_scheme(s.servers.client, random);
    return s;
}

}  // namespace valkeyxx::simulation::laws
