#include "large/cluster/members.hpp"

#include <initializer_list>
#include <string_view>

#include "testing/protocol/resp_text.hpp"

namespace valkeyxx::bench::large {
namespace {

namespace resp = testing::resp;
using resp::bulk;
using std::to_string;

constexpr const char* host = "127.0.0.1";

std::string number(std::size_t value) {
    return resp::integer(static_cast<long long>(value));
}

std::string lines(std::initializer_list<std::string> all) {
    std::string text;
    for (const std::string& line : all) text += line + "\r\n";
    return text;
}

}  // namespace

members::members(layout slots, std::vector<std::uint16_t> ports) : ports_{std::move(ports)}, epoch_{slots.shards} {
    for (std::size_t each = 0; each < slots.shards; ++each) shards_.push_back({.primary = each, .epoch = each + 1});
    for (std::size_t slot = 0; slot < slot_count; ++slot) {
        auto& ranges = shards_[slots.shard_of_slot(slot)].ranges;
        if (ranges.empty() || ranges.back().second + 1 != slot) ranges.emplace_back(slot, slot);
        ranges.back().second = slot;
    }
}

std::string members::address_of(std::size_t node) const {
    return std::string{host} + ":" + to_string(ports_[node]);
}

// Real IDs are random, so these differ in their first characters too.
std::string members::id_of(std::size_t node) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string id(40, '0');
    std::uint64_t state = node + 1;
    for (char& digit : id) {
        state = state * 6364136223846793005U + 1442695040888963407U;
        digit = digits[state >> 60U];
    }
    return id;
}

void members::promote(std::size_t shard) {
    shards_[shard].primary = partner_of(shard);
    shards_[shard].epoch = ++epoch_;
    slots_reply_.clear();
    shards_reply_.clear();
    node_lines_.clear();
}

const std::string& members::cluster_slots() {
    if (!slots_reply_.empty()) return slots_reply_;
    std::vector<std::string> by_first_slot(slot_count);
    for (const shard_state& each : shards_) {
        std::vector<std::string> entry(2);
        for (const std::size_t node : {each.primary, partner_of(each.primary)}) {
            if (has_failed(node)) continue;
            entry.push_back(resp::array({bulk(host), number(ports_[node]), bulk(id_of(node)), resp::map({})}));
        }
        for (const auto& [first, last] : each.ranges) {
            entry[0] = number(first);
            entry[1] = number(last);
            by_first_slot[first] = resp::array(entry);
        }
    }
    std::erase(by_first_slot, std::string{});
    return slots_reply_ = resp::array(by_first_slot);
}

const std::string& members::cluster_shards() {
    if (!shards_reply_.empty()) return shards_reply_;
    std::vector<std::string> all;
    for (const shard_state& each : shards_) {
        std::vector<std::string> bounds;
        for (const auto& [first, last] : each.ranges) bounds.insert(bounds.end(), {number(first), number(last)});
        std::vector<std::string> nodes;
        for (const std::size_t node : {each.primary, partner_of(each.primary)}) {
            nodes.push_back(
                resp::map({{bulk("id"), bulk(id_of(node))},
                           {bulk("port"), number(ports_[node])},
                           {bulk("ip"), bulk(host)},
                           {bulk("endpoint"), bulk(host)},
                           {bulk("role"), bulk(is_primary(node) || has_failed(node) ? "master" : "replica")},
                           {bulk("replication-offset"), resp::integer(each.offset)},
                           {bulk("health"), bulk(has_failed(node) ? "fail" : "online")}}));
        }
        all.push_back(resp::map({{bulk("slots"), resp::array(bounds)}, {bulk("nodes"), resp::array(nodes)}}));
    }
    return shards_reply_ = resp::array(all);
}

std::string members::start_of_line(std::size_t node) const {
    return id_of(node) + " " + address_of(node) + "@" + to_string(ports_[node] + 10000) + " ";
}

std::string members::line_of(std::size_t node) const {
    const shard_state& own = shards_[shard_of(node)];
    std::string line = start_of_line(node);
    if (has_failed(node)) return line + "master,fail - 1 1 " + to_string(node + 1) + " disconnected\n";
    line += is_primary(node) ? "master -" : "slave " + id_of(own.primary);
    line += " 0 1700000000000 " + to_string(own.epoch) + " connected";
    if (is_primary(node)) {
        for (const auto& [first, last] : own.ranges) {
            line += " " + to_string(first) + (first == last ? "" : "-" + to_string(last));
        }
    }
    return line + "\n";
}

std::string members::cluster_nodes(std::size_t asked) {
    if (node_lines_.empty()) {
        for (std::size_t node = 0; node < ports_.size(); ++node) node_lines_ += line_of(node);
    }
    const std::string own = start_of_line(asked);
    return bulk(std::string{node_lines_}.insert(node_lines_.find(own) + own.size(), "myself,"));
}

std::string members::cluster_links(std::size_t asked) const {
    const auto link = [](std::string_view direction) {
        return resp::map({{bulk("direction"), bulk(direction)},
                          {bulk("node"), bulk(id_of(0))},
                          {bulk("create-time"), resp::integer(1700000000000)},
                          {bulk("events"), bulk("r")},
                          {bulk("send-buffer-allocated"), number(0)},
                          {bulk("send-buffer-used"), number(0)}});
    };
    std::vector<std::string> all;
    for (std::string text : {link("to"), link("from")}) {
        const std::size_t id_at = text.find(id_of(0));
        for (std::size_t node = 0; node < ports_.size(); ++node) {
            if (node != asked && !has_failed(node)) all.push_back(text.replace(id_at, 40, id_of(node)));
        }
    }
    return resp::array(all);
}

std::string members::cluster_info(std::size_t asked) const {
    return bulk(
        lines({"cluster_state:ok", "cluster_slots_assigned:16384", "cluster_slots_ok:16384", "cluster_slots_pfail:0",
               "cluster_slots_fail:0", "cluster_known_nodes:" + to_string(ports_.size()),
               "cluster_size:" + to_string(shards_.size()), "cluster_current_epoch:" + to_string(epoch_),
               "cluster_my_epoch:" + to_string(shards_[shard_of(asked)].epoch)}));
}

std::string members::role(std::size_t asked) const {
    const long long offset = shards_[shard_of(asked)].offset;
    const std::uint16_t other = ports_[partner_of(asked)];
    if (!is_primary(asked)) {
        return resp::array({bulk("slave"), bulk(host), number(other), bulk("connected"), resp::integer(offset)});
    }
    std::vector<std::string> replicas;
    if (has_replica(shard_of(asked))) {
        replicas.push_back(resp::array({bulk(host), bulk(to_string(other)), bulk(to_string(offset))}));
    }
    return resp::array({bulk("master"), resp::integer(offset), resp::array(replicas)});
}

std::string members::info(std::size_t asked, bool only_replication) const {
    const shard_state& own = shards_[shard_of(asked)];
    const std::string offset = to_string(own.offset);
    const std::string other = to_string(ports_[partner_of(asked)]);
    std::string text;
    if (!only_replication) {
        text = lines({"# Server",
                      "redis_version:7.2.4",
                      "server_name:valkey",
                      "valkey_version:9.0.0",
                      "server_mode:cluster",
                      "run_id:" + id_of(asked),
                      "tcp_port:" + to_string(ports_[asked]),
                      "uptime_in_seconds:100000",
                      "# Clients",
                      "connected_clients:1",
                      "maxclients:10000",
                      "# Memory",
                      "used_memory:1000000",
                      "maxmemory:1000000000",
                      "maxmemory_policy:noeviction",
                      "# Persistence",
                      "loading:0",
                      "# Cluster",
                      "cluster_enabled:1",
                      "# Keyspace",
                      "db0:keys=1,expires=0,avg_ttl=0"});
    }
    text += lines({"# Replication"});
    if (!is_primary(asked)) {
        text += lines({"role:slave", std::string{"master_host:"} + host, "master_port:" + other,
                       "master_link_status:up", "master_last_io_seconds_ago:0", "master_sync_in_progress:0",
                       "slave_read_repl_offset:" + offset, "slave_repl_offset:" + offset, "connected_slaves:0"});
    } else if (has_replica(shard_of(asked))) {
        text +=
            lines({"role:master", "connected_slaves:1",
                   std::string{"slave0:ip="} + host + ",port=" + other + ",state=online,offset=" + offset + ",lag=0"});
    } else {
        text += lines({"role:master", "connected_slaves:0"});
    }
    return bulk(text + lines({"master_failover_state:no-failover", "master_replid:" + id_of(own.primary),
                              "master_repl_offset:" + offset, "repl_backlog_active:1"}));
}

}  // namespace valkeyxx::bench::large
