#include "valkeyxx_cli/connection/node_choice.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <utility>

#include <valkeyxx/commands/connection.hpp>

#include "valkeyxx_cli/common/same_word.hpp"

namespace valkeyxx::cli {

namespace {

constexpr std::array<std::string_view, 20> of_one_node{
    "ACL",       "BGREWRITEAOF", "BGSAVE", "CLIENT",   "CLUSTER", "COMMANDLOG", "CONFIG",
    "DEBUG",     "FAILOVER",     "INFO",   "LASTSAVE", "LATENCY", "MEMORY",     "MODULE",
    "REPLICAOF", "ROLE",         "SAVE",   "SHUTDOWN", "SLAVEOF", "SLOWLOG"};
// Subcommands of these commands that have the same reply on every node.
constexpr std::array<std::string_view, 4> of_all{"CAT", "GENPASS", "HELP", "KEYSLOT"};

// Subcommands that the library sends to several nodes if there is no target.
struct spread_subcommand {
    std::string_view command;
    std::string_view name;
};
constexpr std::array of_several{
    spread_subcommand{"ACL", "DELUSER"},      spread_subcommand{"ACL", "SAVE"},
    spread_subcommand{"ACL", "SETUSER"},      spread_subcommand{"CLUSTER", "SLOT-STATS"},
    spread_subcommand{"COMMANDLOG", "GET"},   spread_subcommand{"COMMANDLOG", "LEN"},
    spread_subcommand{"COMMANDLOG", "RESET"}, spread_subcommand{"CONFIG", "RESETSTAT"},
    spread_subcommand{"CONFIG", "REWRITE"},   spread_subcommand{"CONFIG", "SET"},
    spread_subcommand{"LATENCY", "RESET"},    spread_subcommand{"MEMORY", "PURGE"},
    spread_subcommand{"SLOWLOG", "GET"},      spread_subcommand{"SLOWLOG", "LEN"},
    spread_subcommand{"SLOWLOG", "RESET"},
};

bool is_in(std::span<const std::string_view> names, std::string_view word) noexcept {
    return std::any_of(names.begin(), names.end(), [word](std::string_view name) { return same_word(name, word); });
}

// Connects. Returns false if the named node knows no slots. A cluster client would wait for them until its deadline,
// since the cluster may just be starting.
bool finds_topology(cluster& nodes, std::chrono::milliseconds limit, const answer_watch& events) {
    constexpr std::chrono::milliseconds first_wait{500};  // usually, the topology arrives much sooner
    const auto is_found = [&nodes] { return !nodes.topology()->shards().empty(); };
    auto answer = nodes.try_execute(commands::echo({}).within(std::min(limit, first_wait)));
    if (answer || is_found()) return true;  // if ECHO failed, the command may still succeed
    const bool may_wait = answer.error() == errc::no_topology || answer.error() == errc::timed_out;
    if (may_wait && limit > first_wait && !events.knew_no_topology()) {
        answer = nodes.try_execute(commands::echo({}).within(limit - first_wait));
        if (answer || is_found()) return true;
    }
    if (events.knew_no_topology()) return false;
    throw exception{answer.error()};
}

}  // namespace

bool concerns_one_node(std::span<const std::string_view> words) noexcept {
    return is_in(of_one_node, words[0]) && !(words.size() > 1 && is_in(of_all, words[1]));
}

bool runs_on_several_nodes(std::span<const std::string_view> words) noexcept {
    return words.size() > 1 && std::any_of(of_several.begin(), of_several.end(), [words](const spread_subcommand& s) {
               return same_word(s.command, words[0]) && same_word(s.name, words[1]);
           });
}

bool tells_of_a_node(std::string_view name) noexcept {
    return !same_word(name, "CONFIG") && !same_word(name, "LATENCY") && !same_word(name, "MEMORY") &&
           !same_word(name, "SHUTDOWN");
}

bool may_end_a_node(std::string_view name) noexcept {
    return same_word(name, "SHUTDOWN") || same_word(name, "DEBUG");
}

std::string check_endpoint(const std::string& text) {
    const auto address = parse_endpoint(text);
    return address && !address->host.empty() ? "" : "\"" + text + "\" is not a host with a port";
}

named_node find_named_node(cluster& nodes, const config& settings, const answer_watch& events,
                           const time_limit& limit) {
    if (settings.seeds.size() != 1) {
        nodes.connect();
        return {};
    }
    if (!finds_topology(nodes, limit.left(), events)) return {.is_outside = true};
    const auto known = nodes.nodes();
    const auto find = [&](auto is_it) -> std::optional<endpoint> {
        const auto found = std::find_if(known.begin(), known.end(), is_it);
        return found == known.end() ? std::nullopt : std::optional{found->address};
    };
    if (auto at = find([&](const node_info& n) { return n.address == settings.seeds.front(); })) {
        return {.address = std::move(at)};
    }
    // The cluster knows the node by another address, or does not report it.
    auto alone = settings;
    alone.watcher = nullptr;
    // If the node does not answer any more, the command runs on another one, which takes time, too.
    alone.command_timeout = std::max(limit.left() / 2, std::chrono::milliseconds{1});
    const auto id = client_of_one(std::move(alone)).try_execute(raw<std::string>("CLUSTER", "MYID"));
    if (!id) return {};  // the user has no permission to ask, or the node cannot be reached
    if (auto at = find([&](const node_info& n) { return n.id == *id; })) return {.address = std::move(at)};
    return {.is_outside = true};
}

client client_of_one(config settings) {
    settings.reads = read_from::primary;  // the other values need several nodes
    settings.replicas.clear();
    settings.cluster = false;
    return client{std::move(settings)};
}

}  // namespace valkeyxx::cli
