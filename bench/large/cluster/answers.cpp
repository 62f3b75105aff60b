#include "large/cluster/answers.hpp"

#include "testing/protocol/resp_text.hpp"
#include "testing/protocol/words.hpp"

namespace valkeyxx::bench::large {
namespace {

namespace resp = testing::resp;
using resp::bulk;
using testing::in_upper_case;

std::string name_of(const answers::request& words) {
    const std::string first = in_upper_case(words.at(0));
    const bool has_subcommand = words.size() > 1 && (first == "CLUSTER" || first == "CLIENT" || first == "CONFIG");
    return has_subcommand ? first + " " + in_upper_case(words[1]) : first;
}

}  // namespace

answers::answers(layout slots, std::vector<std::uint16_t> ports)
    : layout_{slots}, keys_{slots.keys()}, members_{slots, std::move(ports)} {}

std::string answers::reply(std::size_t node, int connection, const request& words) {
    const std::string name = name_of(words);
    const std::lock_guard guard{mutex_};
    auto text = about_key({node, connection}, name, words);
    if (!text) text = about_node(node, name, words);
    if (!text) text = about_connection({node, connection}, name, words);
    if (!text) text = resp::error("ERR unknown command '" + words[0] + "', with args beginning with: ");
    traffic& sum = traffic_[name];
    ++sum.commands;
    sum.reply_bytes += static_cast<long long>(text->size());
    return *std::move(text);
}

std::optional<std::string> answers::about_key(peer from, const std::string& name, const request& words) {
    const bool is_read = name == "GET" || name == "EXISTS";
    if (words.size() < 2 || !(is_read || name == "SET" || name == "SSUBSCRIBE")) return std::nullopt;
    const std::string& key = words[1];
    const std::size_t shard = layout_.shard_of(key);
    const std::size_t primary = members_.primary_of(shard);
    const bool replica_may = name == "SSUBSCRIBE" || (is_read && read_only_.contains(from));
    if (from.first != primary && !(replica_may && members_.shard_of(from.first) == shard)) {
        return resp::error("MOVED " + std::to_string(key_slot(key)) + " " + members_.address_of(primary));
    }
    if (name == "GET") return bulk(value_of(key));
    if (name == "EXISTS") return resp::integer(key == keys_[shard] ? 1 : 0);
    if (name == "SET") {
        members_.note_write(shard);
        return resp::status("OK");
    }
    std::string confirmations;
    for (auto channel = words.begin() + 1; channel != words.end(); ++channel) {
        channels_[*channel] = from.first;
        confirmations += resp::push({bulk("ssubscribe"), bulk(*channel), resp::integer(++subscriptions_[from])});
    }
    return confirmations;
}

std::optional<std::string> answers::about_node(std::size_t node, const std::string& name, const request& words) {
    const std::size_t shard = members_.shard_of(node);
    if (name == "WAIT") return resp::integer(members_.is_primary(node) && members_.has_replica(shard) ? 1 : 0);
    if (name == "ROLE") return members_.role(node);
    if (name == "INFO") return members_.info(node, words.size() == 2 && in_upper_case(words[1]) == "REPLICATION");
    if (name == "CLUSTER MYID") return bulk(members::id_of(node));
    if (name == "CLUSTER INFO") return members_.cluster_info(node);
    if (name == "CLUSTER SLOTS") return members_.cluster_slots();
    if (name == "CLUSTER SHARDS") return members_.cluster_shards();
    if (name == "CLUSTER NODES") return members_.cluster_nodes(node);
    if (name == "CLUSTER LINKS") return members_.cluster_links(node);
    if (name == "SCAN") return resp::array({bulk("0"), resp::array({bulk(keys_[shard])})});
    if (name == "DBSIZE") return resp::integer(1);
    if (name == "SLOWLOG" || name == "LATENCY") return resp::array({});
    if (name == "CONFIG GET") {
        return resp::map(
            {{bulk("cluster-node-timeout"), bulk("15000")}, {bulk("cluster-require-full-coverage"), bulk("no")}});
    }
    return std::nullopt;
}

std::optional<std::string> answers::about_connection(peer from, const std::string& name, const request& words) {
    std::string id = resp::integer(from.second + 1);
    if (name == "PING") return words.size() > 1 ? bulk(words[1]) : resp::status("PONG");
    if (name == "ECHO" && words.size() == 2) return bulk(words[1]);
    if (name == "HELLO") {
        if (words.size() < 2 || words[1] != "3") return resp::error("NOPROTO the imitated cluster has only RESP3");
        return resp::map({{bulk("server"), bulk("valkey")},
                          {bulk("version"), bulk("9.0.0")},
                          {bulk("proto"), resp::integer(3)},
                          {bulk("id"), id},
                          {bulk("mode"), bulk("cluster")},
                          {bulk("role"), bulk(members_.is_primary(from.first) ? "master" : "replica")},
                          {bulk("modules"), resp::array({})}});
    }
    if (name == "CLIENT ID") return id;
    // An empty list would say that the server has lost a connection.
    if (name == "CLIENT LIST" || name == "CLIENT KILL") return std::nullopt;
    if (name == "READONLY") read_only_.insert(from);
    if (name == "READONLY" || name.starts_with("CLIENT ")) return resp::status("OK");
    return std::nullopt;
}

answers::traffic answers::traffic_of(const std::string& name) {
    const std::lock_guard guard{mutex_};
    return traffic_[name];
}

void answers::promote(std::size_t shards) {
    const std::lock_guard guard{mutex_};
    for (std::size_t shard = 0; shard < shards; ++shard) members_.promote(shard);
}

std::map<std::string, std::size_t> answers::channels() {
    const std::lock_guard guard{mutex_};
    return channels_;
}

}  // namespace valkeyxx::bench::large
