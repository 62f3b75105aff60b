#include "cli/connection/server_replies.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "cli/common/split.hpp"
#include "cli/topology/reported_address.hpp"

namespace valkeyxx::cli {

namespace server_replies_detail {
namespace {

template <class Number>
std::optional<Number> number(std::string_view text) {
    Number n = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), n);
    if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return n;
}

std::uint16_t port(std::string_view text) {
    return number<std::uint16_t>(text).value_or(0);
}

std::optional<slot_range> range(std::string_view first, std::string_view last) {
    const auto from = number<std::uint16_t>(first);
    const auto to = number<std::uint16_t>(last);
    if (!from || !to || *from > *to || *to >= slot_count) return std::nullopt;
    return slot_range{.first = *from, .last = *to};
}

// An empty host stands for that of the reporting server.
endpoint address(reported_address told, const endpoint& by, bool tls = false) {
    const std::string_view reporter = by.is_unix_socket() ? std::string_view{"127.0.0.1"} : by.host;
    if (told.host.empty()) told.host = reporter;
    const auto at = reached_at(told, reporter, tls);
    const bool is_usable = at.port != 0 && at.host != "?" && !at.host.starts_with('/');  // no local socket
    return !is_usable ? endpoint{.host = {}, .port = 0} : at;
}

// "7", "0-99", "[7->-ID]" or "[7-<-ID]".
void read_slots(std::string_view word, listed_node& node) {
    const auto parts = parts_of(word, "[-]");
    if (parts.empty()) return;
    const bool is_open = parts.size() == 3;
    const auto slots = range(parts.front(), is_open ? parts.front() : parts.back());
    if (!slots) return;
    if (is_open) {
        node.open_slots.push_back(
            {.slot = slots->first, .is_importing = parts[1] == "<", .peer_id = std::string{parts[2]}});
    } else {
        node.slots.push_back(*slots);
    }
}

// "IP:PORT@BUS[,HOSTNAME[,NAME=VALUE...]]"
void read_address(std::string_view word, const endpoint& by, listed_node& node) {
    const auto told = parse_endpoint(word.substr(0, word.find('@')));
    if (told && !node.has_flag("noaddr")) node.address = address({.host = told->host, .port = told->port}, by);
    const auto parts = parts_of(word, ",");
    if (parts.size() > 1 && !parts[1].contains('=')) node.hostname = parts[1];
}

// Adds the node if it is new. Proxies and old servers report no IDs.
listed_node& merge(std::vector<listed_node>& all, listed_node told) {
    const auto known = std::ranges::find_if(
        all, [&](const listed_node& n) { return told.id.empty() ? n.address == told.address : n.id == told.id; });
    if (known == all.end()) return all.emplace_back(std::move(told));
    if (!told.address.host.empty() && !known->has_flag("noaddr")) known->address = told.address;
    return *known;
}

void add_shard(std::vector<listed_node>& all, reply_view nodes, const endpoint& by, bool tls) {
    std::vector<std::string> ids;
    for (const reply_view node : nodes) ids.emplace_back(map_field(node, "id").text());
    for (const reply_view node : nodes) {
        const auto text = [node](std::string_view name) { return map_field(node, name).text(); };
        reported_address told{.host = text("endpoint"), .port = port(text("port")), .tls_port = port(text("tls-port"))};
        if (told.host.empty() || told.host == "?") told.host = text("ip");
        listed_node one{.id = std::string{text("id")},
                        .address = told.host.empty() ? endpoint{} : address(told, by, tls),
                        .role = text("role") == "master" ? node_role::primary : node_role::replica};
        if (text("health").starts_with("fail")) one.flags.emplace_back("fail");
        merge(all, std::move(one)).shard_ids = ids;
    }
}

// An element of CLUSTER SLOTS: first slot, last slot, primary, replicas.
void add_range(std::vector<listed_node>& all, reply_view entry, const endpoint& by, bool with_slots) {
    std::string primary_id;
    for (std::size_t i = 2; i < entry.size() && entry[i].size() >= 2; ++i) {
        const reply_view told = entry[i];
        auto& node = merge(all, {.id = std::string{told.size() > 2 ? told[2].text() : ""},
                                 .address = address({.host = told[0].text(), .port = port(told[1].text())}, by),
                                 .role = i == 2 ? node_role::primary : node_role::replica});
        if (!with_slots) continue;
        if (i > 2) {
            node.primary_id = primary_id;
        } else if (const auto slots = range(entry[0].text(), entry[1].text())) {
            primary_id = node.id;
            node.slots.push_back(*slots);
        }
    }
}

}  // namespace
}  // namespace server_replies_detail

std::string_view info_field(std::string_view info, std::string_view name) {
    for (auto at = info.find(name); at != std::string_view::npos; at = info.find(name, at + 1)) {
        const auto rest = info.substr(at + name.size());
        if ((at == 0 || info[at - 1] == '\n') && rest.starts_with(':')) {
            return rest.substr(0, rest.find_first_of("\r\n")).substr(1);
        }
    }
    return {};
}

std::optional<std::int64_t> info_number(std::string_view info, std::string_view name) {
    return server_replies_detail::number<std::int64_t>(info_field(info, name));
}

reply_view map_field(reply_view map, std::string_view key) {
    for (auto it = map.begin(); it != map.end(); ++it) {
        const bool found = (*it).text() == key;
        if (++it == map.end()) break;
        if (found) return *it;
    }
    return {};
}

bool listed_node::has_flag(std::string_view flag) const {
    return std::ranges::find(flags, flag) != flags.end();
}

// https://valkey.io/commands/cluster-nodes
std::vector<listed_node> read_cluster_nodes(std::string_view text, const endpoint& by) {
    constexpr std::size_t before_slots = 8;
    std::vector<listed_node> all;
    for (const auto line : parts_of(text, "\r\n")) {
        const auto words = parts_of(line, " ");
        if (words.size() < before_slots) continue;
        listed_node& node = all.emplace_back();
        node.id = words[0];
        for (const auto flag : parts_of(words[2], ",")) node.flags.emplace_back(flag);
        server_replies_detail::read_address(words[1], by, node);
        if (node.has_flag("slave") || node.has_flag("replica")) node.role = node_role::replica;
        if (words[3] != "-") node.primary_id = words[3];
        node.epoch = server_replies_detail::number<std::int64_t>(words[6]).value_or(0);
        node.is_connected = words[7] == "connected";
        for (std::size_t i = before_slots; i < words.size(); ++i) server_replies_detail::read_slots(words[i], node);
    }
    return all;
}

std::vector<listed_node> read_cluster(const cluster_replies& replies, const endpoint& by, bool tls) {
    auto all = read_cluster_nodes(replies.nodes.text(), by);
    const bool lacks_slots = all.empty();
    for (const reply_view shard : replies.shards)
        server_replies_detail::add_shard(all, map_field(shard, "nodes"), by, tls);
    for (const reply_view entry : replies.slots) server_replies_detail::add_range(all, entry, by, lacks_slots);
    for (auto& node : all) std::ranges::sort(node.slots, {}, &slot_range::first);
    return all;
}

listed_node read_sentinel_entry(reply_view entry, node_role role, const endpoint& by) {
    const auto text = [entry](std::string_view name) { return map_field(entry, name).text(); };
    listed_node node{.address = server_replies_detail::address(
                         {.host = text("ip"), .port = server_replies_detail::port(text("port"))}, by),
                     .role = role,
                     .epoch = server_replies_detail::number<std::int64_t>(text("config-epoch")).value_or(0),
                     .run_id = std::string{text("runid")}};
    for (const auto flag : parts_of(text("flags"), ",")) node.flags.emplace_back(flag);
    return node;
}

std::vector<listed_node> read_replication(std::string_view info, const endpoint& by) {
    std::vector<listed_node> all;
    const auto add = [&](std::string_view host, std::string_view port, node_role role) {
        all.push_back(
            {.address = server_replies_detail::address({.host = host, .port = server_replies_detail::port(port)}, by),
             .role = role});
    };
    if (const auto host = info_field(info, "master_host"); !host.empty()) {
        add(host, info_field(info, "master_port"), node_role::primary);
    }
    for (int i = 0;; ++i) {  // slave0:ip=10.0.0.2,port=6379,...
        const auto parts = parts_of(info_field(info, "slave" + std::to_string(i)), ",=");
        if (parts.size() < 4) return all;
        add(parts[1], parts[3], node_role::replica);
    }
}

}  // namespace valkeyxx::cli
