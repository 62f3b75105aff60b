// The law "confirmation": a write that is reported as confirmed by N replicas is on N replicas.
#include <algorithm>
#include <string>

#include "laws/checks.hpp"

namespace valkeyxx::simulation::laws {
namespace {

// Whether its server had the earlier write when it ran.
bool follows_a_run(const stage& s, const call_record& again) {
    if (again.about == 0) return false;
    const sighting* const first = s.calls.of(again.about).last_run();
    const sighting* const second = again.last_run();
    return first != nullptr && second != nullptr && first->when < again.started && first->by == second->by &&
           first->changed && second->changed && first->changed->id == second->changed->id &&
           !s.servers.nodes.data_was_lost(s.servers.keys.chunk_with(again.key));
}

void check_confirmed_write(stage& s, const call_record& r, int wanted) {
    s.found.check(law::confirmation);
    if (r.failure) {
        // A caller who repeats it unless it may have run would write twice.
        if (r.runs() != 0 && !r.failure->may_have_run()) {
            s.violates(symptom::seems_not_to_have_run, r, "it has run, and may_have_run() is false");
        }
    } else if ((r.blocks() && r.reply.empty()) || (r.what == verb::exec && r.reply_size == 0) ||
               (r.what == verb::remove_nothing && !follows_a_run(s, r))) {
        s.found.except(excuse::changed_nothing);
    } else if (r.replicas_with_it < wanted) {
        s.violates(symptom::too_few_replicas, r, std::to_string(r.replicas_with_it) + " replicas have it");
    }
}

}  // namespace

void check_confirmation(stage& s) {
    for (const call_record& r : s.calls.all()) {
        if (!r.done || r.by == party::other_client) continue;
        int wanted = s.confirmations_for(r);
        if (r.what == verb::remove_nothing && r.about != 0)
            wanted = std::min(wanted, s.confirmations_for(s.calls.of(r.about)));
        if (wanted != 0) check_confirmed_write(s, r, wanted);
    }
}

}  // namespace valkeyxx::simulation::laws
