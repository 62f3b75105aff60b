#include "fleet/scenarios.hpp"

#include <numeric>

namespace valkeyxx::simulation::fleet {
namespace {

using namespace std::chrono_literals;
using std::chrono::seconds;

constexpr auto first_fault = 4s;  // by then the clients have their connections
constexpr auto afterwards = 5s;   // from the end of a fault to the next one, or to the end of the load
constexpr auto node_timeout = 15s;
constexpr auto election = 1s;  // at most, after the node timeout
constexpr std::size_t zones = 3;

// A shard's replica is in the zone after that of its primary.
std::vector<node*> nodes_in_zone(world& w, std::size_t zone) {
    std::vector<node*> found;
    for (std::size_t i = 0; i < w.nodes.size(); ++i) {
        node& n = w.nodes.at(static_cast<int>(i));
        if ((static_cast<std::size_t>(n.shard) + (n.is_primary() ? 0 : 1)) % zones == zone) found.push_back(&n);
    }
    return found;
}

std::vector<std::size_t> shards_led_by(const std::vector<node*>& nodes) {
    std::vector<std::size_t> found;
    for (const node* n : nodes) {
        if (n->is_primary()) found.push_back(static_cast<std::size_t>(n->shard));
    }
    return found;
}

// Refuses connections from `begin` on, and then answers LOADING.
void restart(world& w, node& n, seconds begin, seconds down, seconds loading) {
    w.time.at(scheduler::start + begin, [&n] { n.become(process::down); });
    w.time.at(scheduler::start + begin + down, [&n, loading] {
        n.loading_until = scheduler::now() + loading;
        n.start_at(n.at);
    });
}

// A primary crashes and stays away.
course failover(world& w, const fleet_size& /*size*/) {
    node& primary = w.nodes.at(w.nodes.primary_of_shard(first_shard));
    w.time.at(scheduler::start + first_fault, [&primary] { primary.become(process::down); });
    return {.incidents = {{.begin = first_fault, .earliest_end = first_fault + 1s, .shards = {first_shard}}},
            .length = first_fault + node_timeout + election + afterwards};
}

// One zone after the other. Each node is back before the node timeout, so no replica takes over.
course rolling_restart(world& w, const fleet_size& /*size*/) {
    constexpr auto down = 3s;
    constexpr auto loading = 5s;
    course c{.incidents = {}, .length = first_fault};
    for (std::size_t zone = 0; zone < zones; ++zone) {
        const auto nodes = nodes_in_zone(w, zone);
        for (node* n : nodes) restart(w, *n, c.length, down, loading);
        c.incidents.push_back({.begin = c.length, .earliest_end = c.length + down, .shards = shards_led_by(nodes)});
        c.length += down + loading + afterwards;
    }
    return c;
}

// Neither the other nodes nor the clients reach one zone, and nothing answers from there. It returns after replicas
// have taken over.
course split_network(world& w, const fleet_size& /*size*/) {
    constexpr auto joined = first_fault + node_timeout + election + 4s;
    const auto nodes = nodes_in_zone(w, 0);
    w.time.at(scheduler::start + first_fault, [&w, nodes] {
        for (node* n : nodes) {
            n->group = 1;
            w.nodes.cut_client(*n, true);
        }
    });
    w.time.at(scheduler::start + joined, [&w, nodes] {
        w.nodes.join();
        for (node* n : nodes) w.nodes.cut_client(*n, false);
    });
    return {.incidents = {{.begin = first_fault, .earliest_end = first_fault + 1s, .shards = shards_led_by(nodes)}},
            .length = joined + 4s};
}

// It ends when the load falls: the commands that the node has yet to run then are the clients' doing.
course overload(world& w, const fleet_size& size) {
    constexpr auto falls = first_fault + 15s;
    w.nodes.at(w.nodes.primary_of_shard(first_shard)).command_time = duration{1s} / size.capacity();
    return {.incidents = {{.begin = first_fault, .earliest_end = falls, .shards = {first_shard}}},
            .length = falls + afterwards,
            .overload = true};
}

// All nodes refuse connections, and then all serve at once.
course whole_outage(world& w, const fleet_size& size) {
    constexpr auto down = 12s;
    for (std::size_t i = 0; i < w.nodes.size(); ++i) restart(w, w.nodes.at(static_cast<int>(i)), first_fault, down, 0s);
    std::vector<std::size_t> all(size.shards);
    std::iota(all.begin(), all.end(), std::size_t{0});
    return {.incidents = {{.begin = first_fault, .earliest_end = first_fault + down, .shards = std::move(all)}},
            .length = first_fault + down + afterwards};
}

}  // namespace

const std::array<scenario, 5>& scenarios() {
    static constexpr std::array<scenario, 5> all{{{"failover", failover},
                                                  {"rolling-restart", rolling_restart},
                                                  {"split-network", split_network},
                                                  {"overload", overload},
                                                  {"whole-outage", whole_outage}}};
    return all;
}

plan make_fleet_plan(const fleet_size& size, std::uint64_t seed) {
    plan p;
    p.seed = seed;
    p.shards = size.shards;
    p.replicas = 1;
    p.chunks = 2 * size.shards;
    p.keys = 2000;
    p.node_timeout = node_timeout;
    p.gossip = 100ms;
    p.gossip_percent = 90;
    p.near = 100us;
    p.far = 500us;
    p.wire.name_lookup = 2ms;
    p.wire.retransmission = 400ms;
    p.client.seeds = {{.host = "seed.sim", .port = 6379}};
    return p;
}

}  // namespace valkeyxx::simulation::fleet
