#include "client/engine/requests/plain_features.hpp"

#include <utility>

#include "client/engine/engine.hpp"
#include "routing/reads/primary_rule.hpp"

namespace valkeyxx::clients {

plain_features::plain_features(engine& e) noexcept
    : engine_{e},
      context_{e},
      router_{e.router()},
      reads_{e.reads()},
      caches_{e.settings().cache.enabled},
      reads_replicas_{routing::usual_readers(e.settings()) != read_from::primary},
      has_promises_{reads_.has_had_promises()},
      runs_once_{e.runs_once()},
      traces_{e.report().wants_starts()},
      tracks_writes_{e.settings().read_own_writes || e.settings().cache.shared},
      confirms_{e.settings().confirmed_by != 0},
      any_{confirms_ || caches_ || reads_replicas_ || traces_ || tracks_writes_ ||
           e.settings().repeat != repeat_policy::at_most_once} {}

void plain_features::tell_start(request& owner, const command_facts& facts, const connection& on) noexcept {
    owner.trace.started = engine_.report().started_plain(facts, owner.whole_started());
    engine_.report().tell(&observer::command_sent, {.started = owner.trace.started, .peer = &on.peer()});
}

void plain_features::not_written(request& owner, const command_facts& facts, std::size_t place) noexcept {
    if (std::exchange(owner.route.read, routing::read_reason::none) == routing::read_reason::none) return;
    routing::take_back_choice(engine_.router(), facts.slot, node_connections::node_at(place));
}

}  // namespace valkeyxx::clients
