// Asking the system, not the fixtures.
#include "demo/traces.hpp"

#include <signal.h>

#include <cerrno>
#include <filesystem>

#include "demo/require.hpp"

namespace valkeyxx::demo {

void traces::note(const testing::deployment& servers) {
    for (const testing::local_node& node : servers.nodes()) {
        processes_.insert(node.process_id);
        folders_.insert(node.folder);
        folders_.insert(std::filesystem::path{node.folder}.parent_path());
    }
}

void traces::require_gone() const {
    for (const auto pid : processes_) {
        require(::kill(pid, 0) != 0 && errno == ESRCH, "server process " + std::to_string(pid) + " still runs");
    }
    for (const auto& folder : folders_) {
        require(!std::filesystem::exists(folder), "folder " + folder + " is still there");
    }
}

}  // namespace valkeyxx::demo
