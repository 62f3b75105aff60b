#include "client/engine/requests/plain_features.hpp"

#include <new>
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

[[gnu::noinline]] std::size_t plain_features::choose_for_other(request& owner, const command_facts& facts,
                                                               const detail::caller_memory* memory) noexcept {
    if (facts.how == handling::cached) return none;  // among the staged commands
    if (facts.route == key_route::cross_slot && !context_.one_shard()) return none;
    const std::size_t place = choose_by_slot(owner, facts);
    if (facts.route == key_route::any) return place == none ? none : node_connections::place_of(publisher_, false);
    if (facts.how != handling::script) return place;
    const connection* const on = engine_.nodes().connection_at(place);
    if (on != nullptr && on->has_sent_script(memory->script.digest())) return place;
    not_written(owner, facts, place);
    return none;
}

// With channels_by_slot, each message has its own node, which a tracked request reports.
void plain_features::choose_publisher() noexcept try {
    publisher_ = routing::no_node;
    if (context_.closed() || !router_.ready() || (context_.settings().channels_by_slot && !context_.one_shard()))
        return;
    engine_.updater().relies_on(engine_.router().default_node(), topology::reliance::publishing);
    const routing::node_id node = engine_.router().default_node();
    publisher_ = engine_.order().lets_publish_at(node) ? node : routing::no_node;
} catch (const std::bad_alloc&) {
    publisher_ = routing::no_node;
}

void plain_features::tell_start(request& owner, const command_facts& facts, const connection& on) noexcept {
    owner.trace.started = engine_.report().started_plain(facts, owner.whole_started());
    engine_.report().tell(&observer::command_sent, {.started = owner.trace.started, .peer = &on.peer()});
}

void plain_features::not_written(request& owner, const command_facts& facts, std::size_t place) noexcept {
    if (std::exchange(owner.route.read, routing::read_reason::none) == routing::read_reason::none) return;
    routing::take_back_choice(engine_.router(), facts.slot, node_connections::node_at(place));
}

}  // namespace valkeyxx::clients
