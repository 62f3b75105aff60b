// A command for one node, as a line for a shell.
#pragma once

#include <string>
#include <vector>

#include "cli/doctor/rules/examination.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::doctor {

inline std::string step_at(const examined_node& node, const std::vector<std::string>& words) {
    std::string line =
        node.exec_login.variables + "valkeyxx exec " +
        (node.address.is_unix_socket() ? "-s " + shell_word(node.address.host) : "--node " + shell_word(node.name())) +
        node.exec_login.options;
    for (const std::string& word : words) line += " " + shell_word(word);
    return line;
}

/// @param action  of `valkey-cli --cluster`
inline std::string cluster_step_at(const examined_node& node, const std::string& action) {
    return node.valkey_cli_login.variables + "valkey-cli --cluster " + action + " " + shell_word(node.name()) +
           node.valkey_cli_login.options;
}

}  // namespace valkeyxx::cli::doctor
