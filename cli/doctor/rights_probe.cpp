#include "cli/doctor/rights_probe.hpp"

#include <future>
#include <vector>

#include "cli/doctor/rules/writer_rights.hpp"

namespace valkeyxx::cli::health {

void probe_rights(examination& exam, const promise& made, config settings, std::chrono::milliseconds limit) {
    settings.database = 0;
    const auto questions = rights_questions(made);
    std::vector<std::future<void>> probes;
    for (examined_node& node : exam.nodes) {
        if (node.is_sentinel || node.state != contact::answers) continue;
        probes.push_back(std::async(std::launch::async, [&, &asked = node] {
            asked.rights = read_rights(made, node_link{settings, asked.address}.ask(questions, limit).replies, asked);
        }));
    }
    for (auto& probe : probes) probe.get();
}

}  // namespace valkeyxx::cli::health
