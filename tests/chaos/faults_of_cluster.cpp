#include <chrono>
#include <thread>

#include "chaos/faults.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/slot.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::chaos {
namespace {

using namespace std::chrono_literals;
using testing::fault_proxy;
using testing::toxics;
using testing::valkey_server;

constexpr int shards = 3;

// With replica-lazy-flush, a replica of Valkey 8.0.1 can crash in a full synchronization if it has a library of
// functions.
testing::cluster_options options() {
    return {.shards = shards,
            .replicas = 1,
            .node_timeout = 2000ms,
            .extra = {"--appendonly", "yes", "--appendfsync", "no", "--cluster-replica-no-failover", "yes",
                      "--cluster-replica-validity-factor", "0", "--replica-lazy-flush", "no"},
            .proxies = true};
}

}  // namespace

cluster_under_test::cluster_under_test(risks& losses, std::uint64_t seed)
    : losses_{losses}, random_{seed}, nodes_{options()} {
    nodes_.wait();
    entrance_ = std::make_unique<fault_proxy>(nodes_.node(0).port());
    for (int i = 0; i < nodes_.size(); ++i) {
        other_entrances_.push_back(std::make_unique<fault_proxy>(nodes_.node(i).port()));
    }
}

config cluster_under_test::settings() {
    config c{.seeds = {{"127.0.0.1", entrance_->port()}}};
    for (int i = 0; i < nodes_.size(); ++i) c.seeds.push_back({"127.0.0.1", nodes_.client_port(nodes_.node(i))});
    return c;
}

void cluster_under_test::heal() {
    nodes_.heal();
    losses_.end_all();
}

int cluster_under_test::any_shard() {
    return static_cast<int>(random_.below(shards));
}

valkey_server& cluster_under_test::any_primary() {
    return nodes_.primary(any_shard());
}

fault_proxy& cluster_under_test::any_proxy() {
    return nodes_.proxy_of(any_primary());
}

std::chrono::milliseconds cluster_under_test::between(int low, int high) {
    return std::chrono::milliseconds{
        random_.between(static_cast<std::uint64_t>(low), static_cast<std::uint64_t>(high))};
}

void cluster_under_test::for_each_node(const std::function<void(valkey_server&)>& act) {
    for (int i = 0; i < nodes_.size(); ++i) act(nodes_.node(i));
}

std::vector<std::size_t> cluster_under_test::tags_of(int shard) {
    const auto view = testing::parse_nodes(nodes_.primary(shard).admin()({"CLUSTER", "NODES"}));
    std::vector<std::size_t> tags;
    for (std::size_t tag = 0; tag < tag_count; ++tag) {
        if (view.myself().serves(key_slot(tag_text(tag)))) tags.push_back(tag);
    }
    return tags;
}

void cluster_under_test::risk(int shard) {
    for (const auto tag : tags_of(shard)) losses_.begin(tag);
}

std::vector<fault> cluster_under_test::faults() {
    std::vector<fault> all = of_network();
    for (auto&& more : {of_servers(), of_topology()}) all.insert(all.end(), more.begin(), more.end());
    return all;
}

std::vector<fault> cluster_under_test::of_network() {
    const auto for_a_while = [this](const std::function<void(toxics&)>& change, int low, int high) {
        fault_proxy& proxy = any_proxy();
        proxy.set(change);
        std::this_thread::sleep_for(between(low, high));
        proxy.clear();
    };
    return {
        {"connections to a node are reset", [this] { any_proxy().reset_all(); }},
        {"connections to a node are closed", [this] { any_proxy().close_all(); }},
        {"replies are lost with their connections",
         [=, this] {
             const auto after = random_.below(2000);
             for_a_while([after](toxics& t) { t.reset_after = after; }, 50, 500);
         }},
        {"a node is far away", [=] { for_a_while([](toxics& t) { t.delay = 20ms; }, 200, 1000); }},
        {"replies arrive byte by byte", [=] { for_a_while([](toxics& t) { t.chunk = 1; }, 100, 300); }},
        {"requests are held back", [=] { for_a_while([](toxics& t) { t.blackhole_up = true; }, 100, 4000); }},
        {"replies are held back", [=] { for_a_while([](toxics& t) { t.blackhole_down = true; }, 100, 4000); }},
        {"a node refuses connections",
         [=] {
             for_a_while(
                 [](toxics& t) {
                     t.refuse = true;
                     t.close_after = 0;
                 },
                 100, 1000);
         }},
        {"a firewall forgets connections",
         [this] {
             fault_proxy& proxy = any_proxy();
             const auto which = random_.below(3);
             proxy.forget_open(which != 0, which != 1);
             std::this_thread::sleep_for(between(500, 5000));
             proxy.clear();
         }},
    };
}

std::vector<fault> cluster_under_test::of_servers() {
    // The same connection restores the setting: the server may refuse new ones meanwhile.
    const auto with_setting = [this](const char* name, const char* value, const char* usual, int low, int high) {
        auto admin = any_primary().admin();
        admin({"CONFIG", "SET", name, value});
        std::this_thread::sleep_for(between(low, high));
        admin({"CONFIG", "SET", name, usual});
    };
    return {
        {"CLIENT KILL",
         [this] {
             any_primary().admin()({"CLIENT", "KILL", "TYPE", "normal"});
         }},
        {"CLIENT PAUSE",
         [this] {
             const auto time = between(50, 1500);
             any_primary().admin()(
                 {"CLIENT", "PAUSE", std::to_string(time.count()), random_.below(2) == 0 ? "ALL" : "WRITE"});
             std::this_thread::sleep_for(time);
         }},
        {"a node's memory is full", [=] { with_setting("maxmemory", "1", "0", 100, 1000); }},
        {"a node takes few connections",
         [=, this] {
             any_proxy().reset_all();
             with_setting("maxclients", "4", "10000", 100, 1000);
         }},
        {"a primary hangs",
         [this] {
             auto& node = any_primary();
             node.pause();
             std::this_thread::sleep_for(between(50, 800));
             node.resume();
         }},
        {"a primary is killed and comes back", [this] { any_primary().restart(); }},
    };
}

std::vector<fault> cluster_under_test::of_topology() {
    return {
        {"planned failover", [this] { nodes_.failover(any_shard(), testing::failover_mode::graceful); }},
        {"forced takeover",
         [this] {
             const auto shard = any_shard();
             risk(shard);
             nodes_.failover(shard, testing::failover_mode::takeover);
             heal();
         }},
        {"a primary is killed and replaced", [this] { replace_primary([](valkey_server& node) { node.kill9(); }); }},
        {"a primary hangs and is replaced", [this] { replace_primary([](valkey_server& node) { node.pause(); }); }},
        {"slots move", [this] { while_slots_move([this] { move_slots(); }); }},
        {"all nodes change their ports", [this] { change_all_ports(); }},
    };
}

// Only that shard's replica may take over: another primary may be silent for too long, too, on a busy machine.
void cluster_under_test::replace_primary(const std::function<void(valkey_server&)>& end_it) {
    const auto shard = any_shard();
    risk(shard);
    auto& old = nodes_.primary(shard);
    auto& next = nodes_.replica(shard);
    next.admin()({"CONFIG", "SET", "cluster-replica-no-failover", "no"});
    end_it(old);
    nodes_.wait_ok();
    nodes_.heal();
    next.admin()({"CONFIG", "SET", "cluster-replica-no-failover", "yes"});
    losses_.end_all();
}

// A replica that has no link when a migration begins never learns of it, and reports the keys that have left as
// missing. The port is compared because a replica that has not heard of a new one yet is about to lose its link.
void cluster_under_test::await_links() {
    for (int shard = 0; shard < nodes_.shards(); ++shard) {
        testing::poll_until(
            "a replica to be linked to its primary",
            [&] {
                const auto& primary = nodes_.primary(shard);
                const auto& replica = nodes_.replica(shard);
                return testing::info_of(replica, "master_port") == std::to_string(nodes_.client_port(primary)) &&
                       testing::info_of(replica, "master_link_status") == "up" &&
                       testing::info_of(primary, "slave0").find("state=online") != std::string::npos;
            },
            30s);
    }
}

void cluster_under_test::while_slots_move(const std::function<void()>& move) {
    await_links();
    slots_.begin_change();
    move();
    nodes_.wait_replicated();
    slots_.end_change(std::chrono::steady_clock::now());
}

// A few keys at a time, while they are in use. In a long run a slot has thousands, which must not take minutes.
void cluster_under_test::move_slots() {
    for (int i = 0; i < 3; ++i) {
        const auto slot = key_slot(tag_text(random_.below(tag_count)));
        auto& to = any_primary();
        if (&nodes_.node_serving(slot) == &to) continue;
        nodes_.begin_migration(slot, to);
        for (int step = 0; nodes_.migrate_keys(slot, to, step < 40 ? 2 : 200) != 0; ++step) {
            std::this_thread::sleep_for(between(1, 50));
        }
        nodes_.finish_migration(slot, to);
    }
}

void cluster_under_test::change_all_ports() {
    const auto announce = [this](const auto& port_of) {
        for (int i = 0; i < nodes_.size(); ++i) {
            nodes_.node(i).admin()({"CONFIG", "SET", "cluster-announce-port", std::to_string(port_of(i))});
        }
    };
    announce([this](int i) { return other_entrances_[static_cast<std::size_t>(i)]->port(); });
    for_each_node([this](valkey_server& node) {
        nodes_.proxy_of(node).set([](toxics& t) { t.refuse = true; });
        nodes_.proxy_of(node).reset_all();
    });
    std::this_thread::sleep_for(between(1000, 3000));
    announce([this](int i) { return nodes_.client_port(nodes_.node(i)); });
    for_each_node([this](valkey_server& node) { nodes_.proxy_of(node).clear(); });
    for (const auto& each : other_entrances_) each->reset_all();
}

}  // namespace valkeyxx::chaos
