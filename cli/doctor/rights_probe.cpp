#include "cli/doctor/rights_probe.hpp"

#include "cli/connection/node_tasks.hpp"
#include "cli/doctor/rules/writer_rights.hpp"

namespace valkeyxx::cli::doctor {

void probe_rights(examination& exam, const promise& made, config settings, std::chrono::milliseconds limit) {
    settings.database = 0;
    const auto questions = rights_questions(made);
    for_each_node("checking rights", exam.nodes.size(), [&](std::size_t i) {
        examined_node& node = exam.nodes[i];
        if (node.is_sentinel || node.state != contact::answers) return;
        node.rights = read_rights(made, node_link{settings, node.address}.ask(questions, limit).replies, node);
    });
}

}  // namespace valkeyxx::cli::doctor
