#include "client/fanout/fanout_choice.hpp"

#include <memory>
#include <new>
#include <string>

#include "client/engine/engine.hpp"
#include "client/fanout/copied_command.hpp"
#include "client/fanout/scatter.hpp"
#include "resp/request_words.hpp"
#include "routing/retry/repeat_rule.hpp"

namespace valkeyxx::clients {
namespace {

bool asks_for_record(const request& r) noexcept {
    return r.facts().how == handling::named_once ||
           (r.wants(demand::exactly_once) && routing::harmful_twice(r.facts()));
}

// The first argument of an unknown command counts as its key.
bool has_key_in(const request& r, std::uint16_t slot) noexcept {
    std::size_t at = 0;
    const bool has_key = r.facts().route == key_route::slot ||
                         (r.facts().route == key_route::unlisted && resp::read_header(r.bytes(), at) > 1);
    return has_key && r.facts().slot == slot;
}

// For the targets that a request may adopt. routing::objection_to() judges those that name nodes.
bool contradicts_read(const request& r, const target& to) noexcept {
    if (!r.own().has_reads() || !r.facts().info->has(command_flags::readonly)) return false;
    if (r.own().reads_or(read_from::primary) == read_from::primary) return to.to() == target::where::replica;
    return to.to() == target::where::primary || to.to() == target::where::slot;
}

// nullptr: the request can have this target.
const char* objection_to_target(const request& r, const target& to, bool each) noexcept {
    if (r.facts().how == handling::refreshes && (each || to.to() != target::where::by_command))
        return "it cannot have a target: the client chooses the nodes to ask";
    if (contradicts_read(r, to)) return "read() asks for other nodes than its target: leave one of them out";
    if (each && r.fills_buffer()) return "into() has room for one reply: use execute() with a target";
    return nullptr;
}

// True: the target says nothing that the request cannot express by itself, so the request needs no substitute.
bool adopts_target(request& r, const target& to) noexcept {
    if (to.to() == target::where::primary) {
        r.insist_on_primary();
    } else if (to.to() == target::where::replica) {
        r.prefer_replica();
    } else if (to.to() == target::where::slot && has_key_in(r, to.slot()) && !asks_for_record(r)) {
        // With the slot of its own keys, the command follows redirects and keeps its order. But exactly_once() refuses
        // each target that names nodes.
        r.facts().route = key_route::slot;
        r.insist_on_primary();
    } else {
        return to.to() == target::where::by_command;
    }
    return true;
}

// Outside a cluster: whether the replicas get the command, too. The sentinels may not have named them yet.
bool also_goes_to_replicas(engine& e, const request& r) {
    const command_reach reach = r.facts().info->reach;
    if (reach != command_reach::all_servers && reach != command_reach::running_script) return false;
    if (r.wants(demand::own_target) || r.wants(demand::primary)) return false;
    if (e.layout() != detail::layout::one_server) return e.uses_sentinel();
    // Further seeds and former primaries count as replicas, too. A kill is not checked, so it needs a reason to go
    // there.
    if (reach == command_reach::running_script && e.settings().replicas.empty() && !e.topology().reads_replicas())
        return false;
    const routing::router& router = e.router();
    return !router.replicas_of(router.primary(0)).empty();
}

}  // namespace

void submit_to(engine& e, request& r, const target& to, bool each) noexcept try {
    if (const char* const why = objection_to_target(r, to, each))
        return e.refuse(r, error{errc::invalid_argument, why});
    if (r.facts().how == handling::without_keys) {
        if (!each) return e.submit_tracked(r);
        r.facts().how = handling::ordinary;  // The caller wants to know what each node says.
    }
    if (to.to() == target::where::slot && to.slot() >= slot_count) {
        return e.refuse_as_is(r, error{errc::invalid_argument, "slot " + std::to_string(to.slot()) + " is not below " +
                                                                   std::to_string(slot_count)});
    }
    if (to.to() == target::where::replica) e.topology().want_replicas();
    const bool is_for_one = !each || r.facts().route == key_route::named_node;
    if (!is_for_one || !adopts_target(r, to)) r.substitute_by(std::make_unique<scatter>(e, r, to, each));
    e.submit(r);
} catch (const std::bad_alloc&) {
    e.no_memory(r, executed::no);
}

void choose_nodes(engine& e, request& r) {
    if (r.facts().how == handling::names_slot && !r.wants(demand::own_target) && !e.one_shard()) {
        r.substitute_by(std::make_unique<scatter>(e, r, on_slot(r.facts().slot), false));
    } else if (also_goes_to_replicas(e, r)) {
        if (routing::stops_script(r.facts())) {
            r.substitute_by(std::make_unique<scatter>(e, r, routing::spread::running));
        } else {
            r.substitute_by(std::make_unique<copied_command>(e, r));
        }
    }
}

void split_by_keys(engine& e, request& r) {
    const auto how = routing::spread_of(r.facts());
    // A command that is not in the command table cannot be split, since its parts would lack the encoded name.
    const bool stays_whole = how == routing::spread::slots && r.facts().info->id == command_id::raw;
    if (how != routing::spread::one && !stays_whole) r.route.substitute = std::make_unique<scatter>(e, r, how);
}

}  // namespace valkeyxx::clients
