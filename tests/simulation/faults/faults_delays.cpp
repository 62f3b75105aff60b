// Faults after which every server is the same as before, and has the same role and address.
#include <string>

#include "faults/faults.hpp"

namespace valkeyxx::simulation {

bool faults::disturb(fault kind, duration length) {
    if (kind == fault::freeze_client) {
        world_.computer.freeze(length);
        later(length, [this] { world_.log([] { return std::string{"the client goes on"}; }); });
        return true;
    }
    if (kind == fault::forget) {
        for (const auto& l : world_.net.usable_links()) l->go_dead();
        return true;
    }
    node* const n = running_node(true);
    if (n == nullptr) return false;
    if (kind == fault::pause_writes) {
        const std::string time = std::to_string(std::chrono::ceil<std::chrono::milliseconds>(length).count());
        return n->run_for_other_client({"CLIENT", "PAUSE", time, "WRITE"});
    }
    n->distance = world_.random.between(duration{}, duration{longest_detour});
    later(length, [n] { n->distance = {}; });
    return true;
}

}  // namespace valkeyxx::simulation
