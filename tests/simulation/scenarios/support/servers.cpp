#include "scenarios/support/servers.hpp"

#include <algorithm>
#include <stdexcept>

#include "servers/server_commands.hpp"
#include "watcher.hpp"

namespace valkeyxx::scenarios {
namespace {

simulation::plan plan_of(const layout& servers) {
    simulation::plan p;
    p.single = servers.shards == 0;
    p.shards = std::max<std::size_t>(servers.shards, 1);
    p.replicas = servers.replicas;
    p.sentinels = servers.sentinels;
    p.chunks = 2 * p.shards;
    p.node_timeout = servers.node_timeout;
    p.gossip = std::chrono::milliseconds{100};
    p.gossip_percent = 100;
    p.near = p.far = std::chrono::round<simulation::duration>(round_trip / 2);
    p.replica_reads.emplace();  // for replicas that synchronize and restart empty
    return p;
}

}  // namespace

int connection_set::open() const {
    return static_cast<int>(std::ranges::count_if(all_, &simulation::link::open_at_client));
}

int connection_set::blocked() const {
    return static_cast<int>(
        std::ranges::count_if(all_, [](const auto& l) { return l->open_at_server() && l->state().blocked; }));
}

void connection_set::apply(const std::string& what, void (simulation::link::*fault)()) {
    std::string numbers;
    for (const auto& each : all_) {
        if (!each->open_at_server()) continue;
        ((*each).*fault)();
        numbers += " " + std::to_string(each->number());
    }
    note("these connections are " + what + ":" + numbers);
}

void connection_set::close_oldest() {
    const auto oldest = std::ranges::find_if(all_, [](const auto& each) { return each->open_at_server(); });
    ASSERT_TRUE(oldest != all_.end());
    note("this connection is closed: " + std::to_string((*oldest)->number()));
    (*oldest)->close_by_server();
}

void server::set_round_trip(virtual_time time) {
    note("a round trip to " + node_.name() + " takes " + std::to_string(time.count()) + " ms");
    node_.distance = std::chrono::round<simulation::duration>((time - round_trip) / 2);
}

void server::pause_writes(std::chrono::milliseconds time) {
    run({"CLIENT", "PAUSE", std::to_string(time.count()), "WRITE"});
}

void server::stall_replication() {
    note(node_.name() + " gets no more writes");
    world_.nodes.replicate(node_);
    node_.stream.stalled_until = simulation::time_point::max();
}

void server::resume_replication() {
    note(node_.name() + " gets writes again");
    node_.stream.stalled_until = {};
}

void server::take_over() {
    world_.nodes.replicate(node_);
    if (!world_.nodes.promote(node_, false)) throw std::logic_error{node_.name() + " cannot take over"};
}

void server::begin_failover(simulation::duration catching_up, simulation::duration news_delay) {
    if (!world_.nodes.fail_over_slowly(node_, catching_up, news_delay))
        throw std::logic_error{node_.name() + " cannot begin a failover"};
}

void server::run(const std::vector<std::string_view>& words) {
    if (!node_.run_for_other_client(words)) {
        throw std::logic_error{node_.name() + " has not run " + std::string{words.at(0)}};
    }
}

std::string server::value_of(std::string_view key) const {
    world_.nodes.replicate(node_);
    return node_.read(world_.keys.find(key));
}

std::vector<std::string> server::written_keys() const {
    const auto& keys = world_.keys.keys();
    std::vector<std::string> names;
    for (const simulation::change& each : node_.log) {
        if (each.written && each.key < keys.size()) names.push_back(keys[each.key].name);
    }
    return names;
}

std::vector<virtual_time> server::times_of(const std::string& words) const {
    const std::string beginning = words + " ";
    std::vector<virtual_time> times;
    for (const auto& [when, text] : answered_) {
        if (text.starts_with(beginning)) times.push_back(when);
    }
    return times;
}

std::ostream& operator<<(std::ostream& out, const layout& servers) {
    return out << servers.shards << " shards, " << servers.replicas << " replicas, " << servers.sentinels
               << " sentinels";
}

void scripted_sentinel::name(const server& primary) {
    const simulation::node& n = primary.node();
    note(sentinel_.name() + " takes " + n.name() + " for the primary");
    sentinel_.believe({.primary = n.index(), .at = n.at, .epoch = sentinel_.known().epoch + 1});
}

deployment::deployment(const layout& servers) : world_{make_world(plan_of(servers))} {
    for (std::size_t i = 0; i < world_.nodes.size(); ++i) {
        servers_.emplace_back(world_, world_.nodes.at(static_cast<int>(i)));
    }
    for (const auto& each : world_.sentinels.all()) sentinels_.emplace_back(*each);
    world_.on_answer = [this](const simulation::call& c, std::string_view /*reply*/) { note_answer(c); };
    world_.net.on_connect = [this](const auto& made) { note_connection(made); };
    world_.nodes.start();
}

deployment::~deployment() {
    world_.on_answer = nullptr;
    world_.net.on_connect = nullptr;
}

void deployment::note_answer(const simulation::call& c) {
    if (c.s.connection == nullptr || c.s.blocked) return;
    std::string text;
    for (const std::string_view word : c.words) text.append(word).append(" ");
    servers_.at(static_cast<std::size_t>(c.n.index())).answered_.emplace_back(now(), std::move(text));
}

void deployment::note_connection(const std::shared_ptr<simulation::link>& made) {
    for (server& each : servers_) {
        if (&each.node_ == &made->server()) each.connections.add(made);
    }
    for (scripted_sentinel& each : sentinels_) {
        if (&each.sentinel_ == &made->server()) each.connections.add(made);
    }
}

config deployment::settings(const std::string& options) const {
    std::string seeds;
    for (const scripted_sentinel& each : sentinels_) seeds += each.sentinel_.at().text() + ",";
    if (sentinels_.empty()) {
        for (std::size_t i = 0; i < world_.settings.shards; ++i) seeds += servers_[i].address().text() + ",";
    }
    seeds.pop_back();
    const std::string url =
        sentinels_.empty() ? "valkey://" + seeds : "valkey+sentinel://" + seeds + "/" + simulation::service_name;
    config c = parse_url(options.empty() ? url : url + "?" + options).value();
    c.cluster = !world_.settings.single;
    c.watcher = std::make_shared<simulation::watcher>(world_.log);
    return c;
}

void deployment::promote_unnoticed(server& next) {
    if (!next.node_.is_primary()) world_.nodes.at(next.node_.primary).view_frozen = true;
    next.take_over();
}

int deployment::count_of(const std::string& words) const {
    int count = 0;
    for (const server& each : servers_) count += each.count_of(words);
    return count;
}

}  // namespace valkeyxx::scenarios
