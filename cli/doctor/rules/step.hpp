// A command for one node, as a line for a shell.
#pragma once

#include <string>
#include <vector>

#include "cli/doctor/rules/examination.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::health {

inline std::string step_at(const examined_node& node, const std::vector<std::string>& words) {
    std::string line = "valkeyxx exec --node " + shell_word(node.name()) + (node.uses_tls ? " --tls" : "");
    for (const std::string& word : words) line += " " + shell_word(word);
    return line;
}

}  // namespace valkeyxx::cli::health
