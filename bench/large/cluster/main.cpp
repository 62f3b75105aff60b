// Imitates a cluster with a replica in each shard, on 127.0.0.1. Each node is a fake_server of the tests.
//
//   valkeyxx_bench_large_cluster SHARDS [MBIT]
//
// With MBIT, the slots are fragmented, and all replies share a link of so many Mbit/s. The program prints the port of
// a node and the port for orders, and runs until its input ends. Orders are commands in RESP:
//
//   TRAFFIC name    how many such commands the nodes have got, and the bytes of their replies
//   PROMOTE count   the primaries of the first so many shards fail, and their replicas take over
//   PUBLISH         a message on each shard channel
#include <cstddef>
#include <cstdint>
#include <deque>
#include <exception>
#include <iostream>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "large/cluster/answers.hpp"
#include "large/cluster/slow_link.hpp"
#include "large/layout.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/protocol/words.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/scripted/fake_server.hpp"

namespace valkeyxx::bench::large {
namespace {

namespace resp = testing::resp;
using testing::fake_server;
using testing::whole_number;

class imitated_cluster {
  public:
    /// @param megabits_a_second  0: no limit
    imitated_cluster(std::size_t shards, std::size_t megabits_a_second) : shards_{shards}, link_{megabits_a_second} {
        const bool is_slow = megabits_a_second != 0;
        for (std::size_t node = 0; node < 2 * shards; ++node) {
            const fake_server& server =
                nodes_.emplace_back([this, node](int connection, const answers::request& words) {
                    return testing::answer{answers_.value().reply(node, connection, words)};
                });
            if (is_slow) proxies_.emplace_back(server.port(), server.host(), link_.filters());
            ports_.push_back(is_slow ? proxies_.back().port() : server.port());
        }
        answers_.emplace(layout{.shards = shards, .is_fragmented = is_slow}, ports_);
    }

    [[nodiscard]] std::uint16_t port_of_last_primary() const { return ports_[shards_ - 1]; }

    std::string obey(const answers::request& order) {
        if (order.size() == 2 && order[0] == "TRAFFIC") {
            const answers::traffic sum = answers_->traffic_of(order[1]);
            return resp::array({resp::integer(sum.commands), resp::integer(sum.reply_bytes)});
        }
        if (order.size() == 2 && order[0] == "PROMOTE") {
            const auto count = whole_number<std::size_t>(order[1]);
            if (!count || *count > shards_) return resp::error("ERR not a number of shards");
            answers_->promote(*count);
            for (std::size_t node = 0; node < *count; ++node) {
                nodes_[node].refuse(true);
                nodes_[node].reset_all();
            }
            return resp::status("OK");
        }
        if (order == answers::request{"PUBLISH"}) {
            for (const auto& [name, node] : answers_->channels()) {
                nodes_[node].broadcast(
                    resp::push({resp::bulk("smessage"), resp::bulk(name), resp::bulk(value_of(name))}));
            }
            return resp::status("OK");
        }
        return resp::error("ERR no such order");
    }

  private:
    std::size_t shards_;
    slow_link link_;
    std::vector<std::uint16_t> ports_;
    std::optional<answers> answers_;  // made when the ports are known, before any client knows one
    std::deque<fake_server> nodes_;
    std::deque<testing::fault_proxy> proxies_;
};

int run(const std::vector<std::string>& arguments) {
    const auto shards = whole_number<std::size_t>(arguments.empty() ? "" : arguments[0]);
    const auto megabits = whole_number<std::size_t>(arguments.size() == 2 ? arguments[1] : "0");
    if (arguments.size() > 2 || !shards || *shards == 0 || *shards > slot_count || !megabits) {
        std::cerr << "usage: valkeyxx_bench_large_cluster SHARDS [MBIT]\n";
        return 2;
    }
    imitated_cluster cluster{*shards, *megabits};
    const fake_server orders{[&](const answers::request& order) { return testing::answer{cluster.obey(order)}; }};
    std::cout << cluster.port_of_last_primary() << ' ' << orders.port() << '\n' << std::flush;
    std::cin.ignore(std::numeric_limits<std::streamsize>::max());
    return 0;
}

}  // namespace
}  // namespace valkeyxx::bench::large

int main(int argc, char** argv) {
    try {
        return valkeyxx::bench::large::run({argv + 1, argv + argc});
    } catch (const std::exception& error) {
        std::cerr << "valkeyxx_bench_large_cluster: " << error.what() << '\n';
        return 1;
    }
}
