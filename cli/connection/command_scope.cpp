#include "cli/connection/command_scope.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>

#include "cli/common/glob.hpp"
#include "cli/common/same_word.hpp"
#include "cli/connection/node_choice.hpp"

namespace valkeyxx::cli {

namespace scoping {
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

// The other subcommands of these concern a node.
constexpr auto about_keys =
    std::to_array<command_name>({{"CLUSTER", "COUNTKEYSINSLOT"}, {"CLUSTER", "GETKEYSINSLOT"}, {"MEMORY", "USAGE"}});

constexpr auto own_settings = std::to_array<std::string_view>(
    {"*announce*", "*bind*", "port", "*-port", "unixsocket*", "dir", "*-dir", "*dirname", "*file", "*filename",
     "*-file-pass", "availability-zone", "replica-priority", "slave-priority", "cluster-*-no-failover", "replicaof",
     "slaveof"});

bool is_among(std::span<const command_name> names, std::span<const std::string_view> words) {
    return std::ranges::any_of(names, [words](const command_name& name) {
        return same_word(words[0], name.first) &&
               (name.second.empty() || (words.size() > 1 && same_word(words[1], name.second)));
    });
}

bool is_own_setting(std::string name, bool with_certificates) {
    for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (!with_certificates && name.starts_with("tls-") && name != "tls-port") return false;
    return std::ranges::any_of(own_settings, [&name](std::string_view pattern) { return glob_matches(pattern, name); });
}

}  // namespace
}  // namespace scoping

command_scope scope_of(std::span<const std::string_view> words) {
    if (sets_own_setting(words)) return command_scope::node;
    if (implied_nodes(words) || is_destructive(words)) return command_scope::deployment;
    return concerns_one_node(words) && !scoping::is_among(scoping::about_keys, words) ? command_scope::node
                                                                                      : command_scope::keys;
}

bool is_destructive(std::span<const std::string_view> words) {
    return scoping::is_among(scoping::destructive, words);
}

bool is_keyless_script(std::span<const std::string_view> words) {
    return words.size() > 2 && words[2] == "0" &&
           (same_word(words[0], "EVAL") || same_word(words[0], "EVALSHA") || same_word(words[0], "FCALL"));
}

bool sets_own_setting(std::span<const std::string_view> words, bool with_certificates) {
    if (words.size() < 3 || !same_word(words[0], "CONFIG") || !same_word(words[1], "SET")) return false;
    for (std::size_t i = 2; i < words.size(); i += 2) {
        if (scoping::is_own_setting(std::string{words[i]}, with_certificates)) return true;
    }
    return false;
}

}  // namespace valkeyxx::cli
