// The law "effort": the number of times that a call is sent grows only with the time that it takes.
#include <chrono>
#include <string>

#include "laws/checks.hpp"

namespace valkeyxx::simulation::laws {
namespace {

constexpr std::size_t sends_at_once = 20;
constexpr duration time_for_another_send = std::chrono::milliseconds{10};

}  // namespace

void check_effort(stage& s) {
    for (const call_record& r : s.calls.all()) {
        // The servers cannot tell the cached reads of a key apart.
        if (r.by == party::other_client || !r.done || r.what == verb::cached_read) continue;
        s.found.check(law::effort);
        const std::size_t parts = r.what == verb::ping ? s.servers.nodes.size() : 1;
        const auto later_sends = static_cast<std::size_t>((*r.done - r.started) / time_for_another_send);
        const std::size_t most = parts * (sends_at_once + later_sends);
        if (r.seen.size() > most)
            s.violates(symptom::sent_too_often, r, "it may be sent at most " + std::to_string(most) + " times");
    }
}

}  // namespace valkeyxx::simulation::laws
