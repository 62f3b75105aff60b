#include "cli/connection/command_scope.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>

#include "base/same_word.hpp"
#include "cli/common/glob.hpp"
#include "cli/connection/node_choice.hpp"

namespace valkeyxx::cli {

namespace command_scope_detail {
namespace {

struct command_name {
    std::string_view first;
    std::string_view second{};  // empty: any
};

constexpr auto destructive = std::to_array<command_name>({{"ACL", "DELUSER"},
                                                          {"FLUSHALL"},
                                                          {"FLUSHDB"},
                                                          {"FT.DROPINDEX"},
                                                          {"FUNCTION", "DELETE"},
                                                          {"FUNCTION", "FLUSH"},
                                                          {"FUNCTION", "RESTORE"},
                                                          {"SCRIPT", "FLUSH"},
                                                          {"SWAPDB"}});

constexpr auto of_users = std::to_array<command_name>({{"ACL", "DELUSER"}, {"ACL", "SETUSER"}});
constexpr auto unloading = std::to_array<command_name>({{"FUNCTION", "DELETE"}});

// The other subcommands of these concern a node.
constexpr auto about_keys =
    std::to_array<command_name>({{"CLUSTER", "COUNTKEYSINSLOT"}, {"CLUSTER", "GETKEYSINSLOT"}, {"MEMORY", "USAGE"}});

constexpr auto addresses_and_files =
    std::to_array<std::string_view>({"*announce*", "*bind*", "port", "*-port", "unixsocket*", "dir", "*-dir",
                                     "*dirname", "*file", "*filename", "*-file-pass", "replicaof", "slaveof"});

// These belong to a node too, but one value for all nodes can be intended.
constexpr auto preferences = std::to_array<std::string_view>(
    {"availability-zone", "replica-priority", "slave-priority", "cluster-*-no-failover"});

bool is_among(std::span<const command_name> names, std::span<const std::string_view> words) {
    return std::ranges::any_of(names, [words](const command_name& name) {
        return same_word(words[0], name.first) &&
               (name.second.empty() || (words.size() > 1 && same_word(words[1], name.second)));
    });
}

bool sets_any(std::span<const std::string_view> patterns, std::span<const std::string_view> words,
              bool with_certificates = false) {
    if (words.size() < 3 || !same_word(words[0], "CONFIG") || !same_word(words[1], "SET")) return false;
    for (std::size_t i = 2; i < words.size(); i += 2) {
        std::string name{words[i]};
        for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        if (!with_certificates && name.starts_with("tls-") && name != "tls-port") continue;
        if (std::ranges::any_of(patterns, [&name](std::string_view one) { return glob_matches(one, name); }))
            return true;
    }
    return false;
}

}  // namespace
}  // namespace command_scope_detail

command_scope scope_of(std::span<const std::string_view> words) {
    if (sets_own_setting(words)) return command_scope::node;
    if (implied_nodes(words) || is_destructive(words)) return command_scope::deployment;
    return concerns_one_node(words) && !command_scope_detail::is_among(command_scope_detail::about_keys, words)
               ? command_scope::node
               : command_scope::keys;
}

bool is_destructive(std::span<const std::string_view> words) {
    return command_scope_detail::is_among(command_scope_detail::destructive, words);
}

bool changes_users(std::span<const std::string_view> words) {
    return command_scope_detail::is_among(command_scope_detail::of_users, words);
}

bool undoes_load(std::span<const std::string_view> words) {
    return command_scope_detail::is_among(command_scope_detail::unloading, words);
}

bool is_keyless_script(std::span<const std::string_view> words) {
    return words.size() > 2 && words[2] == "0" &&
           (same_word(words[0], "EVAL") || same_word(words[0], "EVALSHA") || same_word(words[0], "FCALL"));
}

bool sets_own_setting(std::span<const std::string_view> words, bool with_certificates) {
    return command_scope_detail::sets_any(command_scope_detail::addresses_and_files, words, with_certificates) ||
           command_scope_detail::sets_any(command_scope_detail::preferences, words);
}

std::string_view refusal_without_node(std::span<const std::string_view> words, bool in_cluster) {
    if (in_cluster && same_word(words[0], "SHUTDOWN")) return "SHUTDOWN needs a node: use exec with --node HOST:PORT";
    if (!command_scope_detail::sets_any(command_scope_detail::addresses_and_files, words)) return {};
    return "CONFIG SET of a node's own address or file needs a node: use exec with --node HOST:PORT or --all-nodes";
}

}  // namespace valkeyxx::cli
