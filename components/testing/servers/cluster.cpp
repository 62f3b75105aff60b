// Starting nodes, making a cluster of them, and finding out who is who.
#include "testing/servers/cluster.hpp"

#include <algorithm>
#include <filesystem>
#include <stdexcept>

#include "testing/servers/server_binary.hpp"
#include "testing/servers/server_release.hpp"
#include "testing/servers/slot_requests.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {

namespace {

nodes_view ask(const valkey_server& server) {
    return parse_nodes(server.admin()({"CLUSTER", "NODES"}));
}

// A primary refuses commands until it has run for 2 s, a replica that becomes a primary does not. So primaries begin as
// replicas of somebody who serves all slots and has no address, until they are given their own slots.
std::string state_of_a_replica() {
    const std::string nobody(40, 'f');
    return std::string(40, 'e') + " :0@0 myself,slave " + nobody + " 0 0 0 connected\n" + nobody +
           " :0@0 master,noaddr - 0 0 0 disconnected 0-16383\nvars currentEpoch 0 lastVoteEpoch 0\n";
}

bool is_state_ok(admin& node) {
    return node({"CLUSTER", "INFO"}).contains("cluster_state:ok");
}

std::uint16_t default_bus_port(std::uint16_t port) {
    return static_cast<std::uint16_t>(port + 10000);
}

// Since version 9, Valkey waits for a twentieth of the node timeout before it connects to a node again. With a long
// one, a new cluster could take minutes. So it gets that timeout when it is ready.
std::chrono::milliseconds first_node_timeout(const cluster_options& options) {
    const server_release release = release_of(options.program);
    const bool waits_long = !release.is_redis && release.number.major >= 9;
    return waits_long ? std::min(options.node_timeout, std::chrono::milliseconds{10'000}) : options.node_timeout;
}

void set_node_timeout(const valkey_server& node, std::chrono::milliseconds timeout) {
    node.admin()({"CONFIG", "SET", "cluster-node-timeout", std::to_string(timeout.count())});
}

constexpr const char* full_coverage = "cluster-require-full-coverage";

}  // namespace

valkey_cluster::valkey_cluster(cluster_options options) : options_(std::move(options)) {
    if (options_.program.empty()) options_.program = server_binary();
    const int count = options_.shards * (1 + options_.replicas);
    if (options_.first_port != 0) claim_ports(options_.first_port, count);
    for (int i = 0; i < count; ++i) {
        add_node(i % shards(), i < shards() ? state_of_a_replica() : std::string{});
    }
    // Not in wait(): nodes that run alone for 2 s first count as cut off and then stay down for another node_timeout.
    forming_ = std::async(std::launch::async, [this] { form(); });
}

valkey_cluster::~valkey_cluster() = default;

void valkey_cluster::add_node(int shard, std::string first_state) {
    node_options own;
    if (options_.customize) options_.customize(size(), own);
    const auto chosen = static_cast<std::uint16_t>(options_.first_port != 0 ? options_.first_port + size() : 0);
    const auto port = chosen != 0 && !options_.proxies ? chosen : ports_.emplace_back().number();
    const bool any_bus_port = is_7_or_newer(options_.program);
    const auto bus_port =
        any_bus_port ? ports_.emplace_back().number() : default_bus_port(own.tls_port != 0 ? own.tls_port : port);
    auto proxy = options_.proxies ? std::make_unique<fault_proxy>(port, own.host, options_.filters, chosen) : nullptr;

    server_options server{
        .extra = {"--cluster-enabled", "yes", "--cluster-config-file", "nodes.conf", "--cluster-node-timeout",
                  std::to_string(options_.node_timeout.count()),
                  // Without it nodes on other addresses than 127.0.0.1 never finish their handshake.
                  "--cluster-announce-ip", own.host,
                  // A primary whose slots have all moved keeps its replicas: shards stay what they are.
                  "--cluster-allow-replica-migration", "no"},
        .port = port,
        .tls_port = own.tls_port,
        .bind = own.host,
        .password = options_.password,
        .cluster_state = std::move(first_state),
        .program = options_.program};
    auto& extra = server.extra;
    if (any_bus_port) extra.insert(extra.end(), {"--cluster-port", std::to_string(bus_port)});
    if (proxy) extra.insert(extra.end(), {"--cluster-announce-port", std::to_string(proxy->port())});
    extra.insert(extra.end(), options_.extra.begin(), options_.extra.end());
    extra.insert(extra.end(), own.extra.begin(), own.extra.end());
    nodes_.emplace_back(std::move(server), shard, bus_port, std::move(proxy));
}

void valkey_cluster::wait() {
    if (forming_.valid()) forming_.get();
    const auto while_forming = first_node_timeout(options_);
    for (auto& one : nodes_) one.server.wait();
    // Nodes tell each other of a replica that has caught up, or of a shard, when it is their turn, which takes seconds.
    // Not too often: as long as two nodes greet each other, the cluster does not count as ready.
    auto news = std::chrono::steady_clock::now();
    std::chrono::milliseconds pause{250};
    const auto spread_news = [&] {
        if (std::chrono::steady_clock::now() - news < pause) return;
        meet();
        news = std::chrono::steady_clock::now();
        pause *= 2;
    };
    poll_until(
        "cluster to be ready",
        [&] {
            if (is_ready()) return true;
            spread_news();
            return false;
        },
        std::chrono::seconds{30});
    if (while_forming != options_.node_timeout) {
        for (auto& one : nodes_) set_node_timeout(one.server, options_.node_timeout);
    }
    // What a node that is killed finds again: by itself it may have written no more than half of the changes by then.
    for (auto& one : nodes_) {
        poll_until("a node to save its configuration", [&] {
            return one.server.admin()({"CLUSTER", "SAVECONFIG"}) == "OK";
        });
    }
}

void valkey_cluster::form() {
    for (auto& one : nodes_) one.server.wait();
    const auto coverage = node(0).admin().call({"CONFIG", "GET", full_coverage}).items.at(1).text;
    assign_slots();  // may restart nodes, which then forget what CONFIG SET has told them
    if (const auto timeout = first_node_timeout(options_); timeout != options_.node_timeout) {
        for (auto& one : nodes_) set_node_timeout(one.server, timeout);
    }
    introduce_from(0);
    meet();
    poll_until("cluster nodes to know who serves what", [this] { return all_met() && all_know_slots(); });
    for (int i = 0; i < shards(); ++i) node(i).admin()({"CONFIG", "SET", full_coverage, coverage});
    for (int i = shards(); i < size(); ++i) {
        follow(nodes_[static_cast<std::size_t>(i)], nodes_[static_cast<std::size_t>(i % shards())]);
    }
    // A replica that has replicated nothing yet counts as loading.
    for (int i = shards(); i < size(); ++i) {
        poll_until("replicas to be linked", [&] { return node(i).replication().is_linked; });
    }
    for (int i = 0; i < shards(); ++i) node(i).admin().call({"FLUSHALL"});
    meet();
}

// Before they meet: a node that knows others takes no epoch any more.
void valkey_cluster::assign_slots() {
    for (int i = 0; i < size(); ++i) {
        auto& one = nodes_[static_cast<std::size_t>(i)];
        auto admin = one.server.admin();
        const auto epoch = std::to_string(i + 1);
        if (i < shards()) {
            poll_until("a replica of nobody to be ready", [&] {
                return is_state_ok(admin) || admin({"CLUSTER", "NODES"}).contains("fail");
            });
            if (!is_state_ok(admin)) {  // since Valkey 9 who has no address counts as failed: a plain start is quicker
                one.server.kill9();
                std::filesystem::remove(one.server.folder() + "/nodes.conf");
                one.server.restart();
                admin = one.server.admin();
            }
            // At once, and content with its own slots: it must not find that the cluster is down in between.
            admin({"CONFIG", "SET", full_coverage, "no"});
            admin({"MULTI"});
            admin({"CLUSTER", "RESET", "HARD"});
            admin({"CLUSTER", "SET-CONFIG-EPOCH", epoch});
            admin(slots_request("ADDSLOTS", 16384 * i / shards(), 16384 * (i + 1) / shards() - 1, options_.program));
            if (const auto done = admin({"EXEC"}); done != "OK OK OK") throw std::runtime_error("slots: " + done);
        } else {
            admin({"CLUSTER", "SET-CONFIG-EPOCH", epoch});
        }
        one.id = admin({"CLUSTER", "MYID"});
    }
}

// Every node meets every other one: news by gossip alone would take up to a second more. Those who meet again tell each
// other at once what has changed.
void valkey_cluster::meet() {
    for (auto& one : nodes_) {
        auto admin = one.server.admin();
        for (auto& other : nodes_) {
            if (&one == &other) continue;
            admin({"CLUSTER", "MEET", other.server.host(), std::to_string(client_port(other.server)),
                   std::to_string(other.bus_port)});
        }
    }
}

bool valkey_cluster::all_met() {
    for (auto& one : nodes_) {
        const auto view = ask(one.server);
        if (view.lines.size() != nodes_.size()) return false;
        for (const auto& line : view.lines) {
            if (line.has_flag("handshake")) return false;
        }
    }
    return true;
}

bool valkey_cluster::all_know_slots() {
    const auto ownership = ask(nodes_.front().server).ownership();
    return std::all_of(nodes_.begin(), nodes_.end(), [&](auto& one) {
        const auto view = ask(one.server);
        const auto owners =
            std::count_if(view.lines.begin(), view.lines.end(), [](auto& l) { return !l.slots.empty(); });
        return owners == shards() && view.ownership() == ownership;
    });
}

bool valkey_cluster::is_ready() {
    const auto ownership = ask(nodes_.front().server).ownership();
    for (auto& one : nodes_) {
        if (!is_ready(one, ownership)) return false;
    }
    return true;
}

bool valkey_cluster::is_ready(cluster_node& one, const std::string& ownership) {
    auto admin = one.server.admin();
    if (!is_state_ok(admin)) return false;
    const auto view = parse_nodes(admin({"CLUSTER", "NODES"}));
    if (view.lines.size() != nodes_.size() || view.ownership() != ownership) return false;
    int primaries = 0;
    for (const auto& line : view.lines) {
        for (const auto* flag : {"fail", "fail?", "handshake", "noaddr"}) {
            if (line.has_flag(flag)) return false;
        }
        if (!line.is_linked) return false;
        primaries += line.is_primary() ? 1 : 0;
    }
    if (primaries != shards()) return false;
    if (is_7_or_newer(options_.program)) {
        // Before it knows which shard each replica is part of, it would not start again from the file it writes.
        if (admin.call({"CLUSTER", "SHARDS"}).items.size() != static_cast<std::size_t>(shards())) return false;
        if (admin({"CLUSTER", "SHARDS"}).contains("loading")) return false;
    }
    return view.myself().is_primary() || one.server.replication().is_linked;
}

bool valkey_cluster::is_ok() {
    const auto beliefs = ask_running();
    for (const auto& one : beliefs) {
        if (one.view.ownership() != beliefs.front().view.ownership()) return false;
        if (one.node->server.admin()({"CLUSTER", "INFO"}).find("cluster_state:ok") == std::string::npos) return false;
        for (const auto& line : one.view.lines) {
            if (line.slots.empty()) continue;
            bool owner_is_running = false;
            for (const auto& other : beliefs) owner_is_running |= other.node->id == line.id;
            if (!owner_is_running) return false;  // killed just now, and the others have not noticed yet
        }
    }
    return !beliefs.empty();
}

void valkey_cluster::wait_ok() {
    poll_until(
        "running cluster nodes to agree", [this] { return is_ok(); }, std::chrono::seconds{30});
}

std::vector<valkey_cluster::belief> valkey_cluster::ask_running() {
    std::vector<belief> beliefs;
    for (auto& one : nodes_) {
        if (one.server.is_answering()) beliefs.push_back({&one, ask(one.server)});
    }
    return beliefs;
}

// A primary that was replaced and has not heard of it yet also says it is one: the higher epoch is right.
valkey_server& valkey_cluster::primary(int shard) {
    const belief* found = nullptr;
    const auto beliefs = ask_running();
    for (const auto& one : beliefs) {
        const auto& self = one.view.myself();
        if (one.node->shard != shard || !self.is_primary()) continue;
        if (found == nullptr || self.epoch > found->view.myself().epoch) found = &one;
    }
    if (found == nullptr) throw std::runtime_error("shard " + std::to_string(shard) + " has no running primary now");
    return found->node->server;
}

valkey_server& valkey_cluster::replica(int shard, int which) {
    for (const auto& one : ask_running()) {
        if (one.node->shard != shard || one.view.myself().is_primary()) continue;
        if (which-- == 0) return one.node->server;
    }
    throw std::runtime_error("shard " + std::to_string(shard) + " has not that many running replicas now");
}

valkey_server& valkey_cluster::node_serving(std::uint16_t slot) {
    const belief* found = nullptr;
    const auto beliefs = ask_running();
    for (const auto& one : beliefs) {
        const auto& self = one.view.myself();
        if (!self.is_primary() || !self.serves(slot)) continue;
        if (found == nullptr || self.epoch > found->view.myself().epoch) found = &one;
    }
    if (found == nullptr) throw std::runtime_error("slot " + std::to_string(slot) + " has no running primary now");
    return found->node->server;
}

valkey_cluster::cluster_node& valkey_cluster::entry_of(const valkey_server& server) {
    for (auto& one : nodes_) {
        if (&one.server == &server) return one;
    }
    throw std::invalid_argument("the server is not a node of this cluster");
}

fault_proxy& valkey_cluster::proxy_of(const valkey_server& node) {
    auto& entry = entry_of(node);
    if (!entry.proxy) throw std::logic_error("the cluster was made without proxies");
    return *entry.proxy;
}

std::uint16_t valkey_cluster::client_port(const valkey_server& node) {
    const auto& entry = entry_of(node);
    return entry.proxy ? entry.proxy->port() : entry.server.port();
}

const std::string& valkey_cluster::id_of(const valkey_server& node) {
    return entry_of(node).id;
}

std::string valkey_cluster::url() {
    std::string text;
    for (const auto& one : nodes_) {
        text += (text.empty() ? "valkey://" : ",") + address_text(one.server.host(), client_port(one.server));
    }
    return text;
}

}  // namespace valkeyxx::testing
