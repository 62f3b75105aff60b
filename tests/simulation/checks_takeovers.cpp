// How soon the client uses a node that has taken over.
#include "checks.hpp"

#include <algorithm>

namespace valkeyxx::simulation {

void check_takeovers(world& w) {
    if (w.settings.follow_within == duration{}) return;
    if (w.nodes.takeovers().empty()) w.judgement.fail("nobody has taken over (a fault of the simulator)");
    for (const auto& t : w.nodes.takeovers()) {
        time_point first = time_point::max();
        for (const record& r : w.commands.all()) {
            for (const arrival& a : r.arrivals) {
                if (a.node == t.by && a.is_accepted && a.when >= t.when) first = std::min(first, a.when);
            }
        }
        const auto ms = [](duration d) { return std::chrono::duration<double, std::milli>(d).count(); };
        w.log([&] { return "the new primary runs a command after " + std::to_string(ms(first - t.when)) + " ms"; });
        if (first - t.when <= w.settings.follow_within) continue;
        w.judgement.fail("the new primary " + w.nodes.at(t.by).name() + " runs its first command " +
                         std::to_string(ms(first - t.when)) + " ms after its promotion, where " +
                         std::to_string(ms(w.settings.follow_within)) + " ms are allowed");
    }
}

}  // namespace valkeyxx::simulation
