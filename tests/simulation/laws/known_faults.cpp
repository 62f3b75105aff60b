#include "laws/known_faults.hpp"

#include <algorithm>

namespace valkeyxx::simulation::laws {
namespace {

// One script may stand for several commands of a pipeline.
bool is_slot_of_script(const failed_call& f, std::uint16_t slot) {
    const auto& keys = f.run.servers.keys.keys();
    const sighting& refusal = f.call.seen.back();
    return std::ranges::any_of(f.run.calls.all(), [&](const call_record& r) {
        if (r.seen.empty() || r.seen.back().on != refusal.on || r.seen.back().replied != refusal.replied) return false;
        return keys[r.key].slot == slot || (r.what == verb::read_many && keys[f.run.key_beside(r.key)].slot == slot);
    });
}

// The server had lost its script, and a later write for its slot was already on the same connection.
bool was_overtaken_without_script(const failed_call& f) {
    if (f.failure.server_code() != "NOSCRIPT" || f.call.seen.empty() || f.call.runs() != 0) return false;
    const sighting& refusal = f.call.seen.back();
    const auto& keys = f.run.servers.keys.keys();
    const auto follows = [&](const sighting& at) { return at.on == refusal.on && at.when >= refusal.when; };
    return std::ranges::any_of(f.run.calls.all(), [&](const call_record& r) {
        const bool may_share_keys =
            is_slot_of_script(f, keys[r.key].slot) || (!f.run.plan.is_cluster() && r.module_command != nullptr);
        return (r.batch != f.call.batch || r.number > f.call.number) && (!r.reads() || r.how == way::transaction) &&
               may_share_keys && r.started <= f.ended && std::ranges::any_of(r.seen, follows);
    });
}

// The node would have redirected the call at the end of its pause.
bool was_closed_in_handover(const failed_call& f) {
    return f.run.plan.is_cluster() && f.call.failed_with(errc::connection_lost) &&
           f.has_met_replaced_node(writes_paused);
}

// A SET gets no record despite exactly_once(), so it is not repeated together with other commands.
bool has_set_without_record(const failed_call& f) {
    const auto is_such = [](const call_record* r) { return r->what == verb::set && r->options.exactly_once; };
    return f.call.failed_with(errc::connection_lost) && f.siblings.size() > 1 &&
           std::ranges::any_of(f.siblings, is_such) &&
           (f.has_met_broken_connection() || f.has_met_replaced_node(delays | down | changing));
}

bool has_left_after_read_only(const failed_call& f, const plain_outcome& plain) {
    return f.run.plan.is_single_server() && (plain.met & no_new_connections) != 0 &&
           f.is_after([](const sighting& at) { return at.refusal.starts_with("READONLY"); }, f.known_since());
}

// Each lane learns of a new primary by itself, and a replica accepts WATCH and PING.
bool is_in_lane_at_replica(const failed_call& f) {
    return f.run.plan.is_single_server() && f.run.settings().lanes > 1 && f.says("REDIRECT");
}

}  // namespace

std::optional<known_fault> known_cause_of(const failed_call& f, const plain_outcome& plain) {
    if (was_overtaken_without_script(f)) return known_fault::lost_script;
    if (was_closed_in_handover(f)) return known_fault::closed_in_handover;
    if (has_set_without_record(f)) return known_fault::set_without_record;
    if (has_left_after_read_only(f, plain)) return known_fault::left_after_read_only;
    if (is_in_lane_at_replica(f)) return known_fault::lane_at_replica;
    return std::nullopt;
}

}  // namespace valkeyxx::simulation::laws
