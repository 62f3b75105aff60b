// What a server reports about itself: fields of INFO, its clients, and how often it has run a command.
#pragma once

#include <string>
#include <vector>

#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"

namespace valkeyxx::testing {

/// A field of INFO, such as "role"; empty if there is none.
std::string info_of(const valkey_server& node, const std::string& field);

/// How many clients wait at the server in commands that block.
int blocked_clients(const valkey_server& node);
void wait_for_blocked(const valkey_server& node, int count);

/// The lines of CLIENT LIST with this text, such as " name=app ".
std::vector<std::string> clients_with(const valkey_server& node, const std::string& text);
/// A field of such a line; empty if there is none.
std::string field_of(const std::string& client, const std::string& name);

/// How often a server has been given a command since its CONFIG RESETSTAT.
struct command_count {
    int run = 0;
    int refused = 0;  ///< MOVED, LOADING ...
};

/// @param command  as INFO writes it: "get", "config|set". Redis 6.2 counts all subcommands together
command_count count_of(const valkey_server& node, const std::string& command);
int calls_of(const valkey_server& node, const std::string& command);
int gets(const valkey_server& node);

/// CONFIG RESETSTAT on every node that answers.
void forget_counts(valkey_cluster& nodes);

}  // namespace valkeyxx::testing
