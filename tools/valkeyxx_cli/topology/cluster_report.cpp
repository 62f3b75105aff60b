// Sends three queries to every node, and one for nodes that the cluster does not report to clients.
#include "valkeyxx_cli/topology/cluster_report.hpp"

#include <algorithm>
#include <charconv>
#include <future>
#include <map>
#include <tuple>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/connection.hpp>

#include "valkeyxx_cli/output/slots.hpp"
#include "valkeyxx_cli/topology/reported_address.hpp"

namespace valkeyxx::cli {

namespace {

// The value in a line "name:value" of INFO; empty if there is none.
std::string info_field(std::string_view info, const std::string& name) {
    const auto label = "\n" + name + ":";
    const auto at = info.find(label);
    if (at == std::string_view::npos) return {};
    const auto value = info.substr(at + label.size());
    return std::string{value.substr(0, std::min(value.find('\r'), value.find('\n')))};
}

std::optional<std::int64_t> number(std::string_view text) {
    std::int64_t n = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), n);
    if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return n;
}

// The value of a key in a map, which in RESP2 is an array of keys and values. Null if the key is missing.
reply_view field(reply_view map, std::string_view key) {
    for (auto it = map.begin(); it != map.end(); ++it) {
        const bool found = (*it).text() == key;
        if (++it == map.end()) break;
        if (found) return *it;
    }
    return {};
}

node_report from_map(const node_info& node, std::size_t shard, bool is_primary) {
    return {.id = node.id, .address = node.address, .is_primary = is_primary, .shard = shard};
}

std::vector<node_report> nodes_of(const shard_map& map) {
    std::vector<node_report> all;
    std::size_t number = 0;
    for (const shard_info* shard : in_slot_order(map)) {
        all.push_back(from_map(shard->primary, number, true));
        all.back().slots = shard->slots;
        for (const auto& replica : shard->replicas) all.push_back(from_map(replica, number, false));
        ++number;
    }
    return all;
}

// How the program reaches the node that has sent CLUSTER SHARDS.
struct reporter {
    std::string_view host;
    bool tls = false;
};

// A node as CLUSTER SHARDS describes it.
node_report described(reply_view node, const reporter& by) {
    const auto port = [node](std::string_view name) {
        return static_cast<std::uint16_t>(field(node, name).as_integer().value_or(0));
    };
    reported_address told{.host = field(node, "endpoint").text(), .port = port("port"), .tls_port = port("tls-port")};
    if (told.host.empty() || told.host == "?") told.host = field(node, "ip").text();
    node_report one;
    one.id = field(node, "id").text();
    one.address = reached_at(told, by.host, by.tls);
    one.is_primary = field(node, "role").text() == "master";
    return one;
}

// Adds nodes that only CLUSTER SHARDS reports, such as failed replicas and primaries without slots.
void add_strangers(std::vector<node_report>& nodes, reply_view shards, const reporter& by) {
    std::map<std::string, std::optional<std::size_t>, std::less<>> shard_of;  // by the node's id
    for (const auto& node : nodes) shard_of.try_emplace(node.id, node.shard);
    for (const reply_view shard : shards) {
        std::vector<node_report> strangers;
        std::optional<std::size_t> number;
        for (const reply_view node : field(shard, "nodes")) {
            const auto id = field(node, "id").text();
            const auto known = shard_of.find(id);
            if (known == shard_of.end()) {
                strangers.push_back(described(node, by));
            } else {
                number = known->second;
            }
        }
        for (auto& stranger : strangers) {
            stranger.shard = number;
            shard_of.try_emplace(stranger.id, number);
            nodes.push_back(std::move(stranger));
        }
    }
}

// Whether a node that is not in the topology answers. The client does not send commands to such a node, so this creates
// a client of its own, and checks whether the node returns a topology.
bool answers(const endpoint& address, config settings) {
    settings.seeds = {address};
    settings.dynamic_seeds = false;
    settings.require_full_coverage = false;
    settings.watcher = nullptr;
    cluster alone{std::move(settings)};
    // The result does not matter: the command may go to another node of that topology.
    static_cast<void>(alone.try_execute(commands::ping()));
    return !alone.topology()->shards().empty();
}

class inspection {
  public:
    inspection(client& nodes, const config& settings, bool of_cluster) : client_{nodes}, settings_{settings} {
        report_.of_cluster = of_cluster;
    }

    cluster_report look() {
        client_.connect();
        std::vector<endpoint> alive;
        for (const auto& [node, reply] : client_.execute_each(commands::ping(), on_all_nodes())) {
            up_.emplace(node, reply.has_value());
            if (reply) alive.push_back(node);
        }
        if (!alive.empty()) ask_info(alive);
        report_.nodes = nodes_of(*client_.topology());
        if (report_.of_cluster) {
            ask_for_strangers(std::move(alive));
            check_strangers();
        }
        for (auto& node : report_.nodes) complete(node);
        for (const auto& node : report_.nodes) {
            for (const auto& range : node.slots) {
                if (node.is_up) report_.covered_slots += range.last - range.first + 1U;
            }
        }
        sort();
        return std::move(report_);
    }

  private:
    // Asks one node after the other until one replies: what an address means depends on the node that reports it.
    void ask_for_strangers(std::vector<endpoint> nodes) {
        if (nodes.empty() && !report_.nodes.empty()) nodes.push_back(report_.nodes.front().address);
        std::string problem;
        for (const endpoint& node : nodes) {
            const auto shards = client_.try_execute(raw("CLUSTER", "SHARDS"), on(node));
            if (shards) {
                add_strangers(report_.nodes, *shards, {.host = node.host, .tls = settings_.tls.enabled});
                return;
            }
            problem = shards.error().message();
        }
        if (!problem.empty()) report_.problems.push_back(std::move(problem));
    }

    // All at the same time, since each node that is down takes until the deadline.
    void check_strangers() {
        std::map<endpoint, std::future<bool>> asked;
        for (const auto& node : report_.nodes) {
            // Some nodes are known only by name: their address was never reported, or is gone.
            const bool has_address = !node.address.host.empty() && node.address.port != 0;
            if (!has_address || up_.contains(node.address) || asked.contains(node.address)) continue;
            asked.emplace(node.address, std::async(std::launch::async, answers, node.address, settings_));
        }
        for (auto& [node, answer] : asked) up_.emplace(node, answer.get());
    }

    void ask_info(const std::vector<endpoint>& nodes) {
        const auto question = raw<std::string>("INFO");  // Redis 6.2 takes no list of sections
        for (auto& [node, reply] : client_.execute_each(question, on(nodes))) {
            if (reply) {
                info_.emplace(node, *std::move(reply));
            } else {
                report_.problems.push_back(reply.error().message());
            }
        }
    }

    void complete(node_report& node) {
        const auto asked = up_.find(node.address);
        node.is_up = asked != up_.end() && asked->second;
        const auto told = info_.find(node.address);
        if (told == info_.end()) return;
        const std::string& info = told->second;
        node.availability_zone = info_field(info, "availability_zone");
        node.offset = number(info_field(info, node.is_primary ? "master_repl_offset" : "slave_repl_offset"));
        if (!node.is_primary) node.link = info_field(info, "master_link_status");
    }

    void sort() {
        const auto rank = [](const node_report& n) {
            return std::tuple{!n.shard, n.shard.value_or(0), !n.is_primary, n.slots.empty(), n.address};
        };
        std::sort(report_.nodes.begin(), report_.nodes.end(), [&](auto& a, auto& b) { return rank(a) < rank(b); });
    }

    client& client_;
    const config& settings_;
    std::map<endpoint, bool> up_{};
    std::map<endpoint, std::string> info_{};
    cluster_report report_{};
};

}  // namespace

cluster_report look_at(any_client& nodes, const config& settings) {
    return nodes.with([&](client& c) { return inspection{c, settings, nodes.of_cluster() != nullptr}.look(); });
}

}  // namespace valkeyxx::cli
