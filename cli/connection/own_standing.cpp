#include "cli/connection/own_standing.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "cli/connection/first_contact.hpp"

namespace valkeyxx::cli {

namespace {

// The IDs of two connections to a listed node; nullopt if it has not answered.
struct client_id_range {
    endpoint address;
    std::optional<std::int64_t> before{};
    std::optional<std::int64_t> after{};

    [[nodiscard]] bool is_known() const { return before && after; }
    [[nodiscard]] bool contains(std::int64_t id) const { return before && after && *before < id && id < *after; }
};

// A server numbers its connections, and HELLO tells the number to every user. So connections to the named address
// lead to a listed primary if their IDs lie between those of an earlier and a later connection to that primary.
standing standing_by_client_ids(node_link& node, const config& settings, const time_limit& limit) {
    const auto hello_at = [&](const endpoint& address) {
        node_link fresh{settings, address};
        return ask_hello(fresh, time_limit{limit.left() / 4});  // a silent node must leave time for the command
    };
    const auto id_at = [&](const endpoint& address) {
        const auto hello = hello_at(address);
        return hello ? std::optional{map_field(*hello, "id").as_integer().value()} : std::nullopt;
    };
    const value slots = node.run(raw("CLUSTER", "SLOTS").within(limit.left())).value();
    std::vector<client_id_range> primaries;
    for (const listed_node& line : read_cluster({.slots = slots}, node.address(), false)) {
        if (!line.slots.empty()) primaries.push_back({.address = line.address, .before = id_at(line.address)});
    }
    constexpr int samples = 8;  // a single ID could fall into the range of another server by chance
    std::vector<std::int64_t> own;
    for (int i = 0; i < samples; ++i) {
        const value hello = hello_at(node.address()).value();
        // A load balancer also leads to replicas.
        if (map_field(hello, "role").text() != "replica") own.push_back(map_field(hello, "id").as_integer().value());
    }
    for (client_id_range& primary : primaries) {
        if (primary.before) primary.after = id_at(primary.address);
    }
    const auto is_at_primary = [&primaries](std::int64_t id) {
        return std::ranges::any_of(primaries, [id](const client_id_range& range) { return range.contains(id); });
    };
    if (own.empty()) return standing::replica;
    if (std::ranges::all_of(own, is_at_primary)) return standing::primary;
    return std::ranges::all_of(primaries, &client_id_range::is_known) ? standing::without_slots : standing::unknown;
}

}  // namespace

standing ask_own_standing(node_link& node, const config& settings, const time_limit& limit) {
    if (const auto view = node.run(raw("CLUSTER", "NODES").within(limit.left()))) {
        for (const listed_node& line : read_cluster_nodes(view->text(), node.address())) {
            if (line.has_flag("myself")) return line.slots.empty() ? standing::without_slots : standing::primary;
        }
    }
    return standing_by_client_ids(node, settings, limit);
}

}  // namespace valkeyxx::cli
