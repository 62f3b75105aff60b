// Without a bound or own writes: nodes that are stopped or far behind lose their share of the reads.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>

#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/replicas/freshness_world.hpp"
#include "support/features.hpp"
#include "support/stalled_replica.hpp"

namespace valkeyxx::testing::read_share_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct servers {
    valkey_cluster one_replica{{.shards = 1, .replicas = 1, .node_timeout = 60s, .proxies = true}};
    valkey_cluster two_replicas{{.shards = 1, .replicas = 2, .node_timeout = 60s, .proxies = true}};

    // The primary and the first replica are in the zone of the clients.
    void wait() {
        for (auto* nodes : {&one_replica, &two_replicas}) {
            for (int i = 0; i < nodes->size(); ++i) {
                nodes->node(i).wait();
                if (!server_has("availability-zone")) continue;
                nodes->node(i).admin()({"CONFIG", "SET", "availability-zone", i < 2 ? "here" : "there"});
            }
        }
        one_replica.wait();
        two_replicas.wait();
    }
};
const auto registered = use_world<servers>();

// How many of some reads in a row each node has answered.
struct turns {
    std::uint64_t primary = 0;
    std::uint64_t first = 0;
    std::uint64_t second = 0;
};
constexpr std::uint64_t reads_of_a_round = 12;

// A thread that reads in rounds.
class reader {
  public:
    reader(valkey_cluster& of, calls kind, read_from policy, const config& settings)
        : nodes{of}, how{policy}, client{deployment_kind::cluster, kind, settings}, kind_{kind} {
        thread_ = std::jthread{[this](const std::stop_token& stop) {
            while (!stop.stop_requested()) read_round();
        }};
    }
    reader(const reader&) = delete;
    reader& operator=(const reader&) = delete;
    ~reader() = default;

    node_stats about(int node) const { return client.about(nodes.client_port(nodes.node(node))); }
    bool has_two_replicas() const { return nodes.size() == 3; }
    turns last_round() const {
        const std::lock_guard lock{mutex_};
        return last_round_;
    }
    std::string description() const {
        const turns last = last_round();
        const std::string policy = how == read_from::same_zone     ? "same_zone"
                                   : how == read_from::round_robin ? "round_robin"
                                                                   : "prefer_replica";
        return name_of(kind_) + ", " + policy + ", " + std::to_string(nodes.size() - 1) + " replicas, last round " +
               std::to_string(last.primary) + "/" + std::to_string(last.first) + "/" + std::to_string(last.second) +
               ", share " + std::to_string(about(1).read_share);
    }

    valkey_cluster& nodes;
    const read_from how;
    const any_client client;

  private:
    turns so_far() const { return {about(0).reads, about(1).reads, has_two_replicas() ? about(2).reads : 0}; }

    void read_round() {
        const turns before = so_far();
        for (std::uint64_t i = 0; i < reads_of_a_round; ++i) {
            const auto found = client.try_execute(get("k"));
            if (!found) ADD_FAILURE() << description() << ": " << found.error().message();
            std::this_thread::sleep_for(5ms);  // a load, not a wait
        }
        const turns after = so_far();
        const std::lock_guard lock{mutex_};
        last_round_ = {after.primary - before.primary, after.first - before.first, after.second - before.second};
    }

    const calls kind_;
    mutable std::mutex mutex_;
    turns last_round_;
    std::jthread thread_;  // last: it uses the others
};

struct read_share : ::testing::Test {
    static config settings_for(valkey_cluster& nodes, read_from how) {
        config settings = with_usual_timers(config_for(nodes));
        settings.reads = how;
        settings.availability_zone = "here";
        return settings;
    }

    // Each policy with both kinds of client, for both shards. They run at the same time, since each takes seconds.
    void start_readers() {
        for (auto* nodes : {&one, &two}) {
            for (const auto how : {read_from::prefer_replica, read_from::round_robin, read_from::same_zone}) {
                if (how == read_from::same_zone && !server_has("availability-zone")) continue;
                for (const calls kind : {calls::waiting, calls::async}) {
                    readers.emplace_back(*nodes, kind, how, settings_for(*nodes, how));
                }
            }
        }
        wait_for_each("the usual shares", has_usual_share);
    }
    static bool has_usual_share(const reader& r) {
        const auto replicas = static_cast<std::uint64_t>(r.nodes.size() - 1);
        const auto copies = r.how == read_from::same_zone ? 1 : replicas + (r.how == read_from::round_robin ? 1 : 0);
        return r.last_round().first == reads_of_a_round / copies && r.about(1).read_share == 1;
    }
    void wait_for_each(const std::string& what, const std::function<bool(const reader&)>& holds) const {
        for (const auto& each : readers) {
            poll_until(what, [&] { return holds(each) ? true : throw std::runtime_error{each.description()}; });
        }
    }

    valkey_cluster& one = world<servers>().one_replica;
    valkey_cluster& two = world<servers>().two_replicas;
    std::deque<reader> readers;
};

TEST_F(read_share, of_a_replica_that_is_far_behind_goes_to_another_replica_and_never_to_the_primary) {
    start_readers();
    stalled_replica only{one.node(1)};
    stalled_replica one_of_two{two.node(1)};
    for (auto* nodes : {&one, &two}) nodes->node(0).admin()({"INCR", "k"});
    const stopwatch since;
    wait_for_each("the lag to show", [](const reader& r) { return r.about(1).lag > 2500ms; });
    for (const auto& each : readers) EXPECT_LE(each.about(1).lag, since.elapsed() + stretched(1s));
    wait_for_each("only the other replica to take over", [](const reader& r) {
        if (!r.has_two_replicas()) return has_usual_share(r);
        const turns last = r.last_round();
        return r.about(1).read_share == 0 && r.about(2).lag < 1s && last.first == 0 &&
               last.primary == (r.how == read_from::round_robin ? reads_of_a_round / 3 : 0);
    });

    only.resume();
    one_of_two.resume();
    wait_for_each("the replica to answer again",
                  [](const reader& r) { return r.about(1).lag < 1s && r.last_round().first > 0; });
}

// No connection is given up before the deadline, so only the suspicion can move a read.
TEST_F(read_share, reads_in_flight_at_a_stopped_node_are_answered_by_another_copy) {
    struct stop {
        valkey_cluster* nodes;
        int node;
        read_from how;
    };
    for (const auto& [nodes, node, how] :
         {stop{&two, 1, read_from::prefer_replica}, stop{&one, 1, read_from::prefer_replica},
          stop{&two, 0, read_from::round_robin}}) {
        config settings = settings_for(*nodes, how);
        settings.connect_timeout = stretched(60s);
        settings.command_timeout = stretched(10s);
        for (const calls kind : {calls::waiting, calls::async}) readers.emplace_back(*nodes, kind, how, settings);
        wait_for_each("the usual shares", has_usual_share);
        const paused_node stopped{nodes->node(node)};
        const int index = node;
        wait_for_each("the others to answer", [index](const reader& r) {
            const turns last = r.last_round();
            return r.about(index).read_share == 0 && (index == 0 ? last.primary : last.first) == 0;
        });
        readers.clear();
    }
}

}  // namespace
}  // namespace valkeyxx::testing::read_share_test
