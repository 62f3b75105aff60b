#include "cli/connection/command_scope.hpp"

#include <array>

#include "base/same_word.hpp"
#include "cli/connection/node_choice.hpp"

namespace valkeyxx::cli {

namespace command_scope_detail {
namespace {

using word_span = std::span<const std::string_view>;

// Whether a user means one node of a cluster or all cannot be told, and each wrong guess does harm.
// Replicas get the changes of the first list from their primary.
constexpr auto changes_of_shards = std::to_array<std::string_view>(
    {"FLUSHALL", "FLUSHDB", "FUNCTION DELETE", "FUNCTION FLUSH", "FUNCTION RESTORE", "SWAPDB"});
constexpr auto changes_of_nodes = std::to_array<std::string_view>(
    {"ACL DELUSER", "ACL LOAD", "ACL SAVE", "ACL SETUSER", "COMMANDLOG RESET", "CONFIG RESETSTAT", "CONFIG REWRITE",
     "CONFIG SET", "LATENCY RESET", "SCRIPT FLUSH", "SLOWLOG RESET"});

// The library wants a target for these in a cluster, too.
constexpr auto for_one_node = std::to_array<std::string_view>(
    {"BGREWRITEAOF", "BGSAVE", "CLIENT KILL", "CLIENT PAUSE", "CLIENT UNBLOCK", "CLIENT UNPAUSE", "CLUSTER BUMPEPOCH",
     "CLUSTER FAILOVER", "CLUSTER SAVECONFIG", "CLUSTER SET-CONFIG-EPOCH", "FAILOVER", "MODULE LOAD", "MODULE LOADEX",
     "MODULE UNLOAD", "REPLICAOF", "SAVE", "SCAN", "SLAVEOF"});

constexpr auto loads = std::to_array<std::string_view>({"FUNCTION LOAD", "SCRIPT LOAD"});
constexpr auto scripts =
    std::to_array<std::string_view>({"EVAL", "EVAL_RO", "EVALSHA", "EVALSHA_RO", "FCALL", "FCALL_RO"});
constexpr auto changes_of_indexes = std::to_array<std::string_view>({"FT.CREATE", "FT.DROPINDEX"});
// The other subcommands of these concern a node.
constexpr auto about_keys =
    std::to_array<std::string_view>({"CLUSTER COUNTKEYSINSLOT", "CLUSTER GETKEYSINSLOT", "MEMORY USAGE"});

// Without the arguments, which may be secrets.
placement refuse(word_span words, const std::string& why) {
    return {.where = place::refused, .refusal = encoded_command{words}.name() + why};
}

// From each node, a published message would arrive again.
bool follows_its_keys(word_span words) {
    const command_facts facts = encoded_command{words}.facts();
    return facts.route == key_route::slot || facts.route == key_route::cross_slot ||
           facts.route == key_route::unlisted || facts.how == handling::binds || same_word(words[0], "PUBLISH");
}

bool goes_to_group(word_span words, const situation& now) {
    if (!now.group) return false;
    const bool has_primaries_of_slots = now.group->to() == target::where::all_primaries ||
                                        (now.is_cluster && now.group->to() == target::where::all_nodes);
    return !now.is_sequence || !has_primaries_of_slots || !follows_its_keys(words);
}

std::string node_option(const situation& now) {
    return (now.is_pipe ? "exec --node " : "--node ") + (now.named ? now.named->text() : "HOST:PORT");
}

placement ask_for_choice(word_span words, const situation& now) {
    const std::string one = " was not sent: in a cluster, use " + node_option(now) + " for one node, ";
    if (is_among(changes_of_shards, words)) return refuse(words, one + "or --all-primaries for all shards");
    return refuse(words, one + (now.is_pipe ? "exec " : "") +
                             "--all-nodes for all nodes, or --all-primaries to leave out the replicas");
}

placement place_in_transaction(word_span words, const situation& now) {
    if (same_word(words[0], "PING")) return {};
    return refuse(words, " is for several nodes, but a transaction runs on one: run it by itself" +
                             (now.is_pipe ? "" : ", or use " + node_option(now)));
}

placement place_at_named(word_span words, const situation& now) {
    if (concerns_one_node(words)) return {.where = is_among(about_keys, words) ? place::usual : place::named};
    if (is_among(changes_of_indexes, words) || (words.size() > 2 && words[2] == "0" && is_among(scripts, words)))
        return {.where = place::named};
    // A node with slots is the client's choice for such a command anyway.
    const bool may_leave = !now.named_has_slots && encoded_command{words}.facts().route == key_route::unlisted;
    return {.where = may_leave ? place::named_unless_keys : place::usual};
}

bool needs_node(word_span words) {
    return may_end_a_node(words[0]) ||
           (concerns_one_node(words) && encoded_command{words}.facts().route == key_route::named_node);
}

placement decide(word_span words, const situation& now, bool in_transaction) {
    if (goes_to_group(words, now)) {
        const bool is_one_server = !now.is_cluster && now.group->to() == target::where::all_primaries;
        if (!in_transaction) return {.where = place::group};
        if (!is_one_server) return place_in_transaction(words, now);
    }
    if (!now.is_cluster && !now.is_service) return {};
    if (!now.named && (needs_node(words) || (now.is_cluster && is_among(for_one_node, words))))
        return {.where = place::refused, .refusal = std::string{words[0]} + " needs a node: use " + node_option(now)};
    if (!now.is_cluster) return {};
    const bool needs_choice = is_among(changes_of_shards, words) || is_among(changes_of_nodes, words);
    if (!needs_choice && !implied_nodes(words)) return now.named ? place_at_named(words, now) : placement{};
    if (in_transaction) return place_in_transaction(words, now);
    if (needs_choice) return ask_for_choice(words, now);
    return {.where = !now.named_is_listed && is_among(loads, words) ? place::usual_and_named : place::usual};
}

}  // namespace
}  // namespace command_scope_detail

std::optional<endpoint> named_address(const config& settings) {
    if (settings.seeds.size() != 1 || !settings.service.empty()) return std::nullopt;
    return settings.seeds.front();
}

placement place_of(std::span<const std::string_view> words, const situation& now, bool in_transaction) {
    return command_scope_detail::decide(words, now, in_transaction);
}

std::string note_on_replicas(std::span<const std::string_view> words, const config& settings) {
    if (settings.cluster || (settings.service.empty() && settings.replicas.empty())) return "";
    const auto group = implied_nodes(words);
    const bool is_for_all =
        group ? group->to() == target::where::all_nodes : is_among(command_scope_detail::changes_of_nodes, words);
    if (!is_for_all) return "";
    return encoded_command{words}.name() + " ran only at the primary; for its replicas too, use exec --all-nodes";
}

}  // namespace valkeyxx::cli
