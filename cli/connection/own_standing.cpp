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

auto hello_at(const endpoint& address, const config& settings, const time_limit& limit) {
    node_link fresh{settings, address};
    return ask_hello(fresh, time_limit{limit.left() / 4});  // a silent node must leave time for the command
}

// The IDs of some new connections, except those that a load balancer has led to replicas.
std::vector<std::int64_t> sample_ids(const endpoint& address, const config& settings, const time_limit& limit) {
    constexpr int samples = 4;
    std::vector<std::int64_t> ids;
    for (int i = 0; i < samples; ++i) {
        const value hello = hello_at(address, settings, limit).value();
        if (map_field(hello, "role").text() != "replica") ids.push_back(map_field(hello, "id").as_integer().value());
    }
    return ids;
}

// A server numbers its connections, and HELLO tells the number to every user. So connections to the named address
// lead to a listed primary if their IDs lie between those of an earlier and a later connection to that primary.
standing standing_by_client_ids(node_link& node, const config& settings, const time_limit& limit) {
    const auto id_at = [&](const endpoint& address) {
        const auto hello = hello_at(address, settings, limit);
        return hello ? std::optional{map_field(*hello, "id").as_integer().value()} : std::nullopt;
    };
    const value slots = node.run(raw("CLUSTER", "SLOTS").within(limit.left())).value();
    std::vector<client_id_range> primaries;
    for (const listed_node& line : read_cluster({.slots = slots}, node.address(), false)) {
        if (!line.slots.empty()) primaries.push_back({.address = line.address, .before = id_at(line.address)});
    }
    const auto is_at_primary = [&primaries](std::int64_t id) {
        return std::ranges::any_of(primaries, [id](const client_id_range& range) { return range.contains(id); });
    };
    // The counter of a busy primary can pass that of another node in one round, but is then ahead in the next.
    constexpr int rounds = 4;
    int matches = 0;
    for (int round = 0; round < rounds; ++round) {
        const auto own = sample_ids(node.address(), settings, limit);
        for (client_id_range& primary : primaries) {
            if (primary.before) primary.after = id_at(primary.address);
        }
        if (!std::ranges::all_of(own, is_at_primary))
            return std::ranges::all_of(primaries, &client_id_range::is_known) ? standing::without_slots
                                                                              : standing::unknown;
        if (!own.empty()) ++matches;
        for (client_id_range& primary : primaries) primary.before = primary.after;
    }
    return matches > 1 ? standing::primary : standing::replica;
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
