#include <valkeyxx/metrics.hpp>

#include <algorithm>
#include <map>
#include <mutex>

#include "base/node_condition.hpp"
#include "base/read_counts.hpp"
#include "base/refused_login.hpp"
#include "telemetry/exposition.hpp"
#include "telemetry/reported_change.hpp"
#include "telemetry/tallies.hpp"

#include <valkeyxx/monitor.hpp>
#include <valkeyxx/topology_change.hpp>
#include <valkeyxx/version.hpp>

namespace valkeyxx {

using telemetry::exposition;
using telemetry::node_tally;

struct metrics::state {
    explicit state(metrics_options o) : options{std::move(o)}, nodes{options.most_nodes} {}

    const metrics_options options;
    std::mutex mutex;  // locked after a client's mutex, never before it: no monitor is called while it is locked
    telemetry::node_tallies nodes;
    telemetry::named_counts retries;
    // A client, with its counts of the cache and of reads from the last look at it. They still count when the client is
    // gone.
    struct known_client {
        monitor at;
        cache_stats cache = {};
        read_stats reads = {};
    };
    std::vector<known_client> clients;
    std::uint64_t hits_of_gone = 0;
    std::uint64_t misses_of_gone = 0;
    read_stats reads_of_gone;
    std::uint64_t renewal_failures = 0;
    std::uint64_t moved = 0;
    std::uint64_t ask = 0;
    std::uint64_t may_have_run = 0;
    std::uint64_t refreshes = 0;
    std::uint64_t refresh_failures = 0;
    std::uint64_t changes = 0;
    std::uint64_t failovers = 0;
    std::uint64_t slots_moved = 0;
    std::uint64_t switches = 0;
    std::uint64_t gaps = 0;
    std::uint64_t gaps_ended = 0;
    std::uint64_t refusals = 0;

    // The current state of all clients, for each node by its name, and in total.
    struct levels {
        std::map<std::string, node_stats> nodes;
        std::size_t clients = 0;
        std::uint64_t under_way = 0;
        std::uint64_t waiting_for_room = 0;
        std::uint64_t cache_hits = 0;
        std::uint64_t cache_misses = 0;
        std::uint64_t cache_bytes = 0;
        std::uint64_t cache_entries = 0;
        read_stats reads;
    };
    void forget_gone();
    levels look_at_clients();  // must not hold the lock
    void write_commands(exposition& out) const;
    void write_confirmations(exposition& out) const;
    void write_connections(exposition& out) const;
    void write_topology(exposition& out) const;
    static void write_levels(exposition& out, const levels& now);
    static void write_reads(exposition& out, const levels& now);
    template <class Value>
    void write_by_node(exposition& out, std::string_view name, std::string_view help, Value value) const;
};

metrics::metrics(metrics_options options) {
    if (options.most_nodes == 0) throw exception{error{errc::invalid_argument, "metrics_options::most_nodes is 0"}};
    for (const auto& [name, value] : options.labels) {
        if (std::count_if(options.labels.begin(), options.labels.end(),
                          [&n = name](const auto& l) { return l.first == n; }) > 1) {
            throw exception{error{errc::invalid_argument, "label \"" + name + "\" is given twice"}};
        }
        if (telemetry::is_label_name(name) && name != "node" && name != "class" && name != "kind" && name != "role" &&
            name != "version") {
            continue;
        }
        throw exception{error{errc::invalid_argument, "a label cannot be called \"" + name + "\""}};
    }
    options.forget_after = std::clamp<time_span>(options.forget_after, -telemetry::for_ever, telemetry::for_ever);
    state_ = std::make_unique<state>(std::move(options));
}

metrics::~metrics() = default;

// --- reports of clients ----------------------------------------------------------------------------------------------

void metrics::attached(const monitor& client) {
    const std::lock_guard lock{state_->mutex};
    state_->forget_gone();  // in case prometheus_text() is never called
    state_->clients.push_back({client});
}

// Requires the lock.
void metrics::state::forget_gone() {
    std::erase_if(clients, [this](const known_client& c) {
        if (c.at.alive()) return false;
        hits_of_gone += c.cache.hits;
        misses_of_gone += c.cache.misses;
        base::add_reads(reads_of_gone, c.reads);
        return true;
    });
}

void metrics::connected(const endpoint& node, int /*protocol*/) {
    const std::lock_guard lock{state_->mutex};
    auto& tally = state_->nodes.of(node);
    ++tally.connects;
    ++tally.connections;
}

void metrics::reconnected(const endpoint& node) {
    const std::lock_guard lock{state_->mutex};
    ++state_->nodes.of(node).reconnects;
}

void metrics::disconnected(const endpoint& node, const error& why) {
    if (why == errc::client_closed) return;  // closed on purpose
    const std::lock_guard lock{state_->mutex};
    ++state_->nodes.of(node).disconnects;
    // After NOPERM, the credentials are right.
    if (base::is_refused_login(why) && why.server_code() != "NOPERM") ++state_->nodes.of(node).authentication_failures;
}

void metrics::closed(const endpoint& node) {
    const std::lock_guard lock{state_->mutex};
    // When the connection was opened, there may have been too many nodes to count this one separately.
    node_tally& own = state_->nodes.of(node);
    --(own.connections > 0 ? own : state_->nodes.of_others()).connections;
}

void metrics::authentication_failed(const endpoint& node, const error& /*why*/) {
    const std::lock_guard lock{state_->mutex};
    ++state_->nodes.of(node).authentication_failures;
}

void metrics::redirected(redirect_kind kind, std::uint16_t /*slot*/, const endpoint& /*from*/, const endpoint& /*to*/) {
    const std::lock_guard lock{state_->mutex};
    ++(kind == redirect_kind::ask ? state_->ask : state_->moved);
}

void metrics::retried(std::string_view /*command*/, std::string_view reason) {
    const std::lock_guard lock{state_->mutex};
    state_->retries.add(telemetry::kind_of_retry(reason));
}

bool metrics::wants_commands() const {
    return state_->options.commands;
}

bool metrics::takes_groups() const {
    return true;
}

void metrics::command_ended(const ended_command& what) {
    using scope = ended_command::scope;
    const std::lock_guard lock{state_->mutex};
    auto& nodes = state_->nodes;
    node_tally& tally = what.of == scope::several ? nodes.of_several()
                        : what.node == nullptr    ? nodes.of_none()
                                                  : nodes.of(*what.node);
    tally.durations[static_cast<std::size_t>(what.what)].add(what.took, what.count);
    if (what.why == nullptr || what.of == scope::part) return;  // errors count once, for the whole command
    tally.errors.add(telemetry::kind_of(*what.why));
    if (what.why->executed() == executed::unknown && !what.only_reads) ++state_->may_have_run;
}

void metrics::unverified(const endpoint& node) {
    const std::lock_guard lock{state_->mutex};
    ++state_->nodes.of(node).unverified;
}

void metrics::certificates_not_renewed(const error& /*why*/) {
    const std::lock_guard lock{state_->mutex};
    ++state_->renewal_failures;
}

void metrics::not_tracked(const endpoint& node, const error& /*why*/) {
    const std::lock_guard lock{state_->mutex};
    ++state_->nodes.of(node).not_tracked;
}

void metrics::suspected(const endpoint& node) {
    const std::lock_guard lock{state_->mutex};
    ++state_->nodes.of(node).suspicions;
}

void metrics::refresh_started() {
    const std::lock_guard lock{state_->mutex};
    ++state_->refreshes;
}

void metrics::topology_replaced(const shard_map& before, const shard_map& now) {
    const bool first = before.shards().empty();
    const topology_change change = first ? topology_change{} : telemetry::reported_change(before, now);
    const std::lock_guard lock{state_->mutex};
    for (const shard_info& shard : now.shards()) state_->nodes.of(shard.primary.address);
    if (change.empty()) return;
    ++state_->changes;
    state_->failovers += change.promoted.size();
    state_->slots_moved += change.moved_slots();
}

void metrics::refresh_failed(const endpoint& /*node*/, const error& /*why*/) {
    const std::lock_guard lock{state_->mutex};
    ++state_->refresh_failures;
}

void metrics::primary_switched(std::string_view /*service*/, const endpoint& /*from*/, const endpoint& /*to*/) {
    const std::lock_guard lock{state_->mutex};
    ++state_->switches;
}

void metrics::subscription_changed(const subscription_event& what) {
    const std::lock_guard lock{state_->mutex};
    if (what.what == message_kind::gap_began) ++state_->gaps;
    if (what.what == message_kind::gap) ++state_->gaps_ended;
    if (what.what == message_kind::refused) ++state_->refusals;
}

void metrics::writes_confirmed(const endpoint& node, std::size_t writes, std::chrono::nanoseconds took) {
    const std::lock_guard lock{state_->mutex};
    node_tally& tally = state_->nodes.of(node);
    tally.confirmations.add(took);
    tally.confirmed_writes += writes;
}

void metrics::happened(const client_event& what) {
    const std::lock_guard lock{state_->mutex};
    auto& nodes = state_->nodes;
    (what.node == nullptr ? nodes.of_none() : nodes.of(*what.node)).events.add(what.name);
}

// --- the page of metrics ---------------------------------------------------------------------------------------------

auto metrics::state::look_at_clients() -> levels {
    std::vector<known_client> all;
    {
        const std::lock_guard lock{mutex};
        all = clients;
    }
    levels now;
    for (known_client& known : all) {
        const monitor& client = known.at;
        const cache_stats cache = client.cache();
        if (!client.alive()) continue;
        known.cache = cache;
        now.cache_bytes += cache.bytes;
        now.cache_entries += cache.entries;
        ++now.clients;
        const stats counted = client.statistics();
        known.reads = counted.reads;
        now.under_way += counted.under_way;
        now.waiting_for_room += counted.waiting_for_room;
        for (const node_stats& seen : client.nodes()) {
            if (seen.role == node_role::none && seen.connections + seen.connecting + seen.queued == 0) continue;
            std::string name = seen.node.text();
            if (now.nodes.size() >= options.most_nodes && !now.nodes.contains(name)) name = "other";
            node_stats& n = now.nodes[name];
            n.role = std::max(n.role, seen.role);
            n.in_flight += seen.in_flight;
            n.queued += seen.queued;
            n.queued_bytes += seen.queued_bytes;
            base::join_condition(n, seen);
        }
    }
    const std::lock_guard lock{mutex};
    for (const known_client& looked_at : all) {
        const auto known =
            std::find_if(clients.begin(), clients.end(), [&](const known_client& c) { return c.at == looked_at.at; });
        if (known == clients.end()) continue;
        // Of two concurrent calls, the later one may have older numbers.
        if (looked_at.cache.hits + looked_at.cache.misses >= known->cache.hits + known->cache.misses) {
            known->cache = looked_at.cache;
        }
        for (const base::read_count& count : base::read_counts) {
            known->reads.*count.member = std::max(known->reads.*count.member, looked_at.reads.*count.member);
        }
    }
    forget_gone();
    now.cache_hits = hits_of_gone;
    now.cache_misses = misses_of_gone;
    now.reads = reads_of_gone;
    for (const known_client& c : clients) {
        now.cache_hits += c.cache.hits;
        now.cache_misses += c.cache.misses;
        base::add_reads(now.reads, c.reads);
    }
    return now;
}

template <class Value>
void metrics::state::write_by_node(exposition& out, std::string_view name, std::string_view help, Value value) const {
    out.family(name, "counter", help);
    nodes.each([&](const std::string& node, const node_tally& t) {
        if (node != "none" && node != "several") out.sample({{"node", node}}, value(t));
    });
}

void metrics::state::write_commands(exposition& out) const {
    const auto each = [&](auto use) {
        nodes.each([&](const std::string& node, const node_tally& t) {
            for (std::size_t i = 0; i < node_tally::classes; ++i) {
                if (t.durations[i].count() != 0) use(node, to_string(static_cast<command_class>(i)), t.durations[i]);
            }
        });
    };
    if (options.commands) {
        out.family("valkeyxx_commands_total", "counter",
                   "Commands that have ended, by the node that they were sent to last and their class. The parts of a "
                   "command to several nodes count at theirs, and the whole at node several.");
        each([&](const std::string& node, std::string_view what, const auto& durations) {
            out.sample({{"node", node}, {"class", what}}, durations.count());
        });
        out.family("valkeyxx_command_duration_seconds", "histogram",
                   "Time from the start of a command to its outcome, with waits, redirects and retries.");
        each([&](const std::string& node, std::string_view what, const auto& durations) {
            out.histogram({{"node", node}, {"class", what}}, durations);
        });
        out.family("valkeyxx_errors_total", "counter", "Commands that failed, by error.");
        nodes.each([&](const std::string& node, const node_tally& t) {
            for (const auto& [kind, count] : t.errors.all()) out.sample({{"node", node}, {"kind", kind}}, count);
        });
        out.family("valkeyxx_errors_may_have_run_total", "counter",
                   "Of the errors, those that do not tell whether the command took effect. Reads have no effect.");
        out.sample({}, may_have_run);
    }
    out.family("valkeyxx_redirects_total", "counter", "Redirects followed.");
    out.sample({{"kind", "moved"}}, moved);
    out.sample({{"kind", "ask"}}, ask);
    out.family("valkeyxx_retries_total", "counter", "Retries, by the error code of the reply, or lost.");
    for (const auto& [kind, count] : retries.all()) out.sample({{"kind", kind}}, count);
}

void metrics::state::write_confirmations(exposition& out) const {
    out.family("valkeyxx_confirmation_duration_seconds", "histogram",
               "Time from sending the first write of a group until replicas have confirmed the group.");
    nodes.each([&](const std::string& node, const node_tally& t) {
        if (t.confirmed_writes != 0) out.histogram({{"node", node}}, t.confirmations);
    });
    out.family("valkeyxx_confirmed_writes_total", "counter",
               "Writes that replicas have confirmed. Divided by the number of groups, this is the size of a group.");
    nodes.each([&](const std::string& node, const node_tally& t) {
        if (t.confirmed_writes != 0) out.sample({{"node", node}}, t.confirmed_writes);
    });
}

void metrics::state::write_connections(exposition& out) const {
    write_by_node(out, "valkeyxx_connects_total", "Connections that became ready.",
                  [](const node_tally& t) { return t.connects; });
    write_by_node(out, "valkeyxx_reconnects_total", "Connections that replaced an earlier one.",
                  [](const node_tally& t) { return t.reconnects; });
    write_by_node(out, "valkeyxx_disconnects_total",
                  "Connections that broke or could not be made, without those that the client has closed.",
                  [](const node_tally& t) { return t.disconnects; });
    write_by_node(out, "valkeyxx_suspicions_total", "How often the node left commands unanswered for too long.",
                  [](const node_tally& t) { return t.suspicions; });
    write_by_node(out, "valkeyxx_authentication_failures_total",
                  "Times that the node refused the credentials, or they could not be renewed.",
                  [](const node_tally& t) { return t.authentication_failures; });
    write_by_node(out, "valkeyxx_unverified_connects_total",
                  "Encrypted connections whose server did not have to prove who it is.",
                  [](const node_tally& t) { return t.unverified; });
    write_by_node(out, "valkeyxx_not_tracked_total",
                  "Connections whose replies could not be kept, since the node does not track keys.",
                  [](const node_tally& t) { return t.not_tracked; });
    out.family("valkeyxx_certificate_renewal_failures_total", "counter",
               "Files of certificates that had changed and could not be used.");
    out.sample({}, renewal_failures);
    out.family("valkeyxx_events_total", "counter", "Other events, by their name in the log.");
    nodes.each([&](const std::string& node, const node_tally& t) {
        for (const auto& [event, count] : t.events.all()) out.sample({{"node", node}, {"kind", event}}, count);
    });
    out.family("valkeyxx_connections", "gauge", "Connections that are ready.");
    nodes.each([&](const std::string& node, const node_tally& t) {
        if (node == "none" || node == "several" || node == "gone") return;
        out.sample({{"node", node}}, static_cast<std::uint64_t>(std::max<std::int64_t>(t.connections, 0)));
    });
}

void metrics::state::write_topology(exposition& out) const {
    const auto count = [&out](std::string_view name, std::uint64_t value, std::string_view help) {
        out.family(name, "counter", help);
        out.sample({}, value);
    };
    count("valkeyxx_topology_refreshes_total", refreshes, "Topology refreshes that were started.");
    count("valkeyxx_topology_refresh_failures_total", refresh_failures,
          "Nodes or sentinels that could not tell the topology when asked.");
    count("valkeyxx_topology_changes_total", changes, "Refreshes that changed the topology.");
    count("valkeyxx_failovers_total", failovers, "Replicas that became primaries.");
    count("valkeyxx_slots_moved_total", slots_moved,
          "Slots that went to another node, or to none, without a failover.");
    count("valkeyxx_sentinel_switches_total", switches, "Changes of a service's primary, as sentinels report them.");
    count("valkeyxx_subscription_gaps_total", gaps, "Subscriptions that were lost.");
    count("valkeyxx_subscription_gaps_ended_total", gaps_ended, "Lost subscriptions that are back.");
    count("valkeyxx_subscription_refusals_total", refusals, "Subscriptions that a node refused.");
}

void metrics::state::write_levels(exposition& out, const levels& now) {
    const auto gauge = [&](std::string_view name, std::string_view help, auto value) {
        out.family(name, "gauge", help);
        for (const auto& [node, n] : now.nodes) out.sample({{"node", node}}, value(n));
    };
    out.family("valkeyxx_build_info", "gauge", "Always 1. The label is the version of the library.");
    out.sample({{"version", version}}, 1);
    out.family("valkeyxx_clients", "gauge", "Clients that report to this object.");
    out.sample({}, now.clients);
    out.family("valkeyxx_commands_under_way", "gauge", "Commands in progress.");
    out.sample({}, now.under_way);
    out.family("valkeyxx_commands_waiting_for_room", "gauge", "Commands that wait because a limit is reached.");
    out.sample({}, now.waiting_for_room);
    const auto of_cache = [&out](std::string_view name, std::string_view type, std::uint64_t value,
                                 std::string_view help) {
        out.family(name, type, help);
        out.sample({}, value);
    };
    of_cache("valkeyxx_cache_hits_total", "counter", now.cache_hits, "Commands that were answered from the cache.");
    of_cache("valkeyxx_cache_misses_total", "counter", now.cache_misses, "Cached commands that had to be sent.");
    of_cache("valkeyxx_cache_entries", "gauge", now.cache_entries, "Cached replies.");
    of_cache("valkeyxx_cache_bytes", "gauge", now.cache_bytes, "Approximate size of the cached replies.");
    out.family("valkeyxx_node_role", "gauge", "Always 1. The label is the role of the node.");
    for (const auto& [node, n] : now.nodes) {
        if (node != "other") out.sample({{"node", node}, {"role", to_string(n.role)}}, 1);
    }
    gauge("valkeyxx_in_flight", "Requests in flight.", [](const node_stats& n) { return n.in_flight; });
    gauge("valkeyxx_queued", "Requests that wait for a connection or a retry.",
          [](const node_stats& n) { return n.queued; });
    gauge("valkeyxx_queued_bytes", "Bytes of requests that the network has not taken yet.",
          [](const node_stats& n) { return n.queued_bytes; });
    gauge("valkeyxx_suspected", "1 while the node leaves commands unanswered.",
          [](const node_stats& n) { return std::uint64_t{n.suspected}; });
    gauge("valkeyxx_in_flight_limit", "The limit on requests in flight to a node that is slow or just back. 0: none.",
          [](const node_stats& n) { return n.in_flight_limit; });
    out.family("valkeyxx_node_state", "gauge", "1 for the state that the node is in, 0 for the others.");
    for (const auto& [node, n] : now.nodes) {
        for (const auto kind : {node_state::healthy, node_state::slow, node_state::refusing, node_state::unreachable}) {
            out.sample({{"node", node}, {"kind", to_string(kind)}}, std::uint64_t{n.state == kind});
        }
    }
    out.family("valkeyxx_node_latency_seconds", "gauge", "The recent time from sending a request to its reply.");
    for (const auto& [node, n] : now.nodes) {
        if (n.latency.count() != 0) out.seconds({{"node", node}}, n.latency);
    }
}

void metrics::state::write_reads(exposition& out, const levels& now) {
    out.family("valkeyxx_reads_total", "counter",
               "Reads that replicas were allowed to answer, by the role of the node that has answered and the reason.");
    for (const base::read_count& count : base::read_counts) {
        out.sample({{"role", to_string(count.answered_by)}, {"kind", count.why}}, now.reads.*count.member);
    }
    out.family("valkeyxx_replica_lag_seconds", "gauge",
               "For how long the replica had at least lacked a write of its primary when it was last asked.");
    for (const auto& [node, n] : now.nodes) {
        if (n.lag) out.seconds({{"node", node}}, *n.lag);
    }
    out.family("valkeyxx_node_read_share", "gauge",
               "The part of its turns that the node gets of reads that have a choice of nodes, from 0 to 1.");
    for (const auto& [node, n] : now.nodes) out.ratio({{"node", node}}, n.read_share);
}

std::string metrics::prometheus_text() {
    const state::levels levels = state_->look_at_clients();  // locks the clients, so the mutex must not be locked here
    exposition out{state_->options.labels};
    {
        const std::lock_guard lock{state_->mutex};
        state_->nodes.forget(std::chrono::steady_clock::now(), state_->options.forget_after);
        state_->write_commands(out);
        state_->write_confirmations(out);
        state_->write_connections(out);
        state_->write_topology(out);
    }
    state::write_levels(out, levels);
    state::write_reads(out, levels);
    return std::move(out).take();
}

}  // namespace valkeyxx
