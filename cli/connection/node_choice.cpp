#include "cli/connection/node_choice.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "base/same_word.hpp"

namespace valkeyxx::cli {

namespace {

constexpr std::array<std::string_view, 22> of_one_node{
    "ACL",       "BGREWRITEAOF", "BGSAVE",   "CLIENT",   "CLUSTER", "COMMANDLOG", "CONFIG",     "DEBUG",
    "FAILOVER",  "INFO",         "LASTSAVE", "LATENCY",  "MEMORY",  "MODULE",     "PFSELFTEST", "REPLCONF",
    "REPLICAOF", "ROLE",         "SAVE",     "SHUTDOWN", "SLAVEOF", "SLOWLOG"};
// Subcommands of these commands that have the same reply on every node.
constexpr std::array<std::string_view, 4> of_all{"CAT", "GENPASS", "HELP", "KEYSLOT"};

// Where the library sends commands without a target, and the program WAIT. A test compares these lists with its table.
constexpr auto for_all_nodes = std::to_array<std::string_view>(
    {"ACL DELUSER", "ACL SAVE", "ACL SETUSER", "COMMANDLOG GET", "COMMANDLOG LEN", "COMMANDLOG RESET",
     "CONFIG RESETSTAT", "CONFIG REWRITE", "CONFIG SET", "LATENCY RESET", "PUBSUB CHANNELS", "PUBSUB NUMPAT",
     "PUBSUB NUMSUB", "PUBSUB SHARDCHANNELS", "SCRIPT FLUSH", "SCRIPT LOAD", "SLOWLOG GET", "SLOWLOG LEN",
     "SLOWLOG RESET"});
constexpr auto for_all_primaries = std::to_array<std::string_view>(
    {"CLUSTER SLOT-STATS", "DBSIZE", "FLUSHALL", "FLUSHDB", "FUNCTION DELETE", "FUNCTION FLUSH", "FUNCTION KILL",
     "FUNCTION LOAD", "FUNCTION RESTORE", "KEYS", "MEMORY PURGE", "PING", "RANDOMKEY", "SCRIPT EXISTS", "SCRIPT KILL",
     "WAIT", "WAITAOF"});

}  // namespace

bool is_among(std::span<const std::string_view> names, std::span<const std::string_view> words) noexcept {
    return std::ranges::any_of(names, [words](std::string_view name) {
        const std::size_t first = words[0].size();
        if (name.size() <= first || name[first] != ' ') return same_word(name, words[0]);
        return words.size() > 1 && same_word(name.substr(0, first), words[0]) &&
               same_word(name.substr(first + 1), words[1]);
    });
}

bool concerns_one_node(std::span<const std::string_view> words) noexcept {
    return is_among(of_one_node, words) && !(words.size() > 1 && is_among(of_all, words.subspan(1)));
}

std::optional<target> implied_nodes(std::span<const std::string_view> words) {
    if (is_among(for_all_nodes, words)) return on_all_nodes();
    if (is_among(for_all_primaries, words)) return on_all_primaries();
    return std::nullopt;
}

bool may_be_copied_to_replicas(std::string_view name) noexcept {
    return same_word(name, "ACL") || same_word(name, "SCRIPT") || same_word(name, "FUNCTION");
}

bool may_need_primary(std::string_view name) noexcept {
    return same_word(name.substr(0, 3), "FT.");
}

bool tells_of_a_node(std::string_view name) noexcept {
    return !same_word(name, "CONFIG") && !same_word(name, "LATENCY") && !same_word(name, "MEMORY") &&
           !same_word(name, "SHUTDOWN");
}

bool may_end_a_node(std::string_view name) noexcept {
    return same_word(name, "SHUTDOWN") || same_word(name, "DEBUG");
}

bool waits_for_replicas(std::string_view name) noexcept {
    return same_word(name, "WAIT") || same_word(name, "WAITAOF");
}

std::string check_endpoint(const std::string& text) {
    const auto address = parse_endpoint(text);
    return address && !address->host.empty() ? "" : "\"" + text + "\" is not a host with a port";
}

}  // namespace valkeyxx::cli
