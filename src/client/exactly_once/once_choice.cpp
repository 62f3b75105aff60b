#include "client/exactly_once/once_choice.hpp"

#include <memory>
#include <string>

#include "client/engine/engine.hpp"
#include "client/exactly_once/once_call.hpp"
#include "client/exactly_once/once_calls.hpp"
#include "client/exactly_once/shared_call.hpp"
#include "features/exactly_once/once_plan.hpp"
#include "features/exactly_once/outcome_request.hpp"

namespace valkeyxx::clients {
namespace {

using features::once_form;

// Later writes can overtake a write that waits for no replica, and then it fails if its shared request is divided. So
// it only shares where that happens for reasons that would make it fail by itself, too: not for TRYAGAIN, or an OOM
// that is retried.
bool may_share_unconfirmed(engine& e, const request& r) {
    return once_of(e).sharing_scope().spans_slots && form_of_group(e, r) == once_form::several;
}

// For a command with once_form::one.
bool may_share_request(engine& e, const request& r) {
    if (!e.runs_once() || r.has_caller() || r.is_part() || r.memory() != nullptr || r.leases() != nullptr) return false;
    const bool is_confirmed = r.is_confirmed() || once_of(e).least_replicas_for(r.facts()) != 0;
    return (is_confirmed || may_share_unconfirmed(e, r)) && !r.wants(demand::no_redirects) &&
           features::may_share_call({r.bytes(), &r.facts()}, r.own());
}

// Returns why the request cannot take effect once; nullptr: it has its substitute.
const char* try_to_substitute(engine& e, request& r, bool named) {
    if (features::is_of_pattern(r.facts()) && once_of(e).is_refused()) return once_calls::no_right;
    std::string room;
    const features::once_plan plan{detail::whole_request(r.bytes(), r.memory(), room), r.facts(), named, e.one_shard()};
    if (plan.obstacle() != nullptr) return plan.obstacle();
    if (once_of(e).key_places() == features::key_places::by_proxy) {
        if (const char* const why = plan.obstacle_behind(once_of(e).peer_at(e.router().primary(0)))) return why;
    }
    if (plan.form() == once_form::one && may_share_request(e, r)) {
        r.substitute_by(std::make_unique<sharing_write>(e, r));
        r.order.shares_request = true;
        return nullptr;
    }
    substitute_once(e, r, plan.form(), plan.commands(), observed_alone(e, r), {.name = plan.name()});
    return nullptr;
}

// Not for a command that the server will refuse, or whose parts take effect once.
bool deserves_warning(const engine& e, const request& r) noexcept {
    if (r.facts().route == key_route::cross_slot && !e.one_shard()) return false;
    if (r.facts().how != handling::transaction && features::is_malformed({r.bytes(), &r.facts()})) return false;
    return features::has_effect_twice(r.facts());
}

}  // namespace

bool take_effect_once(engine& e, request& r) {
    // Each command of a group gets a number, which keeps it before later calls if the group is divided.
    if (r.wants(demand::for_group) && r.route.substitute)
        e.counters().commands += static_cast<once_call&>(*r.route.substitute).take_uncounted();
    if (r.facts().how == handling::transaction && e.settings().once_prefix != features::usual_once_prefix &&
        features::asks_for_outcome(r.bytes()))
        return e.refuse_argument(r, "with config::once_prefix, find_outcome() cannot be part of a transaction");
    if (r.facts().how == handling::once_record && r.session() == nullptr) once_of(e).need_least_replicas(r);
    const bool named = r.facts().how == handling::named_once;
    const bool asked_for = named || r.facts().how == handling::once || r.wants(demand::exactly_once);
    if (!asked_for && !e.runs_once()) return true;
    if (features::is_of_pattern(r.facts()) && r.is_part()) return true;  // a once_call sends it without its record
    if (named || r.facts().how == handling::once) r.facts().how = handling::ordinary;
    // The parts of a command with a target come here one by one.
    if (!named && (r.route.substitute || r.own().repeatable() || !routing::harmful_twice(r.facts()))) return true;

    const char* why = nullptr;
    if (r.route.session != nullptr) {
        why = "it runs in a session, which cannot be continued on another connection";
    } else if (r.wants(demand::own_target)) {
        why = "its target names the nodes";
    } else {
        why = try_to_substitute(e, r, named);
    }
    if (why == nullptr) return true;
    if (asked_for)
        return e.refuse_argument(
            r, std::string{"it cannot take effect exactly once, so leave exactly_once() out: "} + why);
    if (deserves_warning(e, r)) once_of(e).tell_unsupported(r, why);
    return true;
}

}  // namespace valkeyxx::clients
