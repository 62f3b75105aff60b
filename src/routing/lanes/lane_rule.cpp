#include "routing/lanes/lane_rule.hpp"

#include "routing/fanout/fanout.hpp"
#include "routing/retry/repeat_rule.hpp"

namespace valkeyxx::routing {

std::optional<std::size_t> lane_rule::of(const command_facts& facts) const noexcept {
    switch (facts.route) {
        case key_route::slot:
        case key_route::unlisted:  // the first argument is nearly always the key
            return of(facts.slot);
        case key_route::cross_slot:
            // Whole, since a cluster client refuses it: the parts would lack the name, or run although it must not.
            if (facts.how == handling::named_once) return of(facts.slot);
            if (facts.how == handling::once && harmful_twice(facts)) return of(facts.slot);
            if (splits_ && spread_of(facts) == spread::slots) return std::nullopt;
            return of(facts.slot);
        case key_route::any:
        case key_route::owners:
        case key_route::named_node:
            break;
    }
    return first;
}

std::optional<std::size_t> lane_rule::of(const command_facts& facts, const target* to) const noexcept {
    if (to == nullptr) return of(facts);
    switch (to->to()) {
        case target::where::by_command:
        case target::where::primary:
        case target::where::replica:
            return of(facts);
        case target::where::slot:
            return to->slot() < slot_count ? of(to->slot()) : first;
        case target::where::random_node:
        case target::where::default_node:
        case target::where::node:
        case target::where::some_nodes:
        case target::where::all_nodes:
        case target::where::all_primaries:
        case target::where::all_replicas:
            break;
    }
    return first;
}

}  // namespace valkeyxx::routing
