// Connections that break, are silent or are late.
#include "faults/faults.hpp"

namespace valkeyxx::simulation {

bool faults::break_links(fault kind) {
    const auto links = world_.net.usable_links();
    if (links.empty()) return false;
    const auto& chosen = links[world_.random.below(links.size())];
    switch (kind) {
        case fault::half_open:
            for (const auto& l : links) {
                if (&l->server() == &chosen->server()) l->go_dead();
            }
            break;
        case fault::lost_reply:
            chosen->cut_next_reply();
            break;
        case fault::cut_request:
            chosen->cut_next_request();
            break;
        default:
            chosen->close_by_server();
            break;
    }
    return true;
}

bool faults::hold_up_link(duration length) {
    const auto links = world_.net.usable_links();
    if (links.empty()) return false;
    const auto& chosen = links[world_.random.below(links.size())];
    chosen->hold_up();
    if (world_.random.percent(30))
        later(world_.random.between(duration{}, length), [chosen] { chosen->reset_by_firewall(); });
    later(length, [chosen] { chosen->let_go(); });
    return true;
}

}  // namespace valkeyxx::simulation
