#include "laws/limits.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace valkeyxx::simulation::laws {
namespace {

// One script may stand for several commands of a pipeline.
bool is_key_of_script(const failed_call& f, std::size_t key) {
    const sighting& refusal = f.call.seen.back();
    return std::ranges::any_of(f.run.calls.all(), [&](const call_record& r) {
        if (r.seen.empty() || r.seen.back().on != refusal.on || r.seen.back().replied != refusal.replied) return false;
        return r.key == key || (r.what == verb::read_many && f.run.key_beside(r.key) == key);
    });
}

// In a transaction, each of these calls also names the key "missing".
bool deletes_common_key(const call_record& r) {
    return r.what == verb::remove_nothing && r.how == way::transaction;
}

// The client cannot tell a read from a write if it was sent in an exactly-once script and has timed out.
bool counts_as_write(const call_record& r) {
    return !r.reads() || r.how == way::transaction ||
           (r.failed_with(errc::timed_out) && !r.seen.empty() && r.seen.back().refusal.starts_with("NOSCRIPT"));
}

// The server had lost its script or that of the call before it, and a later write for its key was already on the same
// connection.
bool was_overtaken_without_script(const failed_call& f) {
    const bool is_refused = f.failure.server_code() == "NOSCRIPT" || f.failure.server_code() == "ONCEORDER";
    if (!is_refused || f.call.seen.empty() || f.call.seen.back().ran) return false;
    const sighting& refusal = f.call.seen.back();
    const auto follows = [&](const sighting& at) { return at.on == refusal.on && at.when >= refusal.when; };
    return std::ranges::any_of(f.run.calls.all(), [&](const call_record& r) {
        // The search for keys goes last, since it reads all calls again.
        return (r.batch != f.call.batch || r.number > f.call.number) && counts_as_write(r) && r.started <= f.ended &&
               std::ranges::any_of(r.seen, follows) &&
               ((deletes_common_key(r) && deletes_common_key(f.call)) ||
                (r.module_command != nullptr && (!f.run.plan.is_cluster() || f.run.share_a_slot(r, f.call))) ||
                is_key_of_script(f, r.key));
    });
}

// The new sentinels have an epoch before the one that the client knows.
bool has_doubted_new_sentinels(const failed_call& f) {
    return f.run.has_fault(fault::sentinels_anew) && f.call.failed_with(errc::timed_out) &&
           f.says("and there are newer ones");
}

// Writes with and without records for the key were in progress before the call `last`, and each of the latter has
// waited for the former.
bool has_mixed_writes(const failed_call& f, std::size_t key, call_number last) {
    const bool has_store = f.run.settings().repeat == repeat_policy::exactly_once;
    bool is_held = false;
    for (const call_record& r : f.run.calls.all()) {
        if (r.number > last) break;
        if (r.by != f.call.by || r.key != key || !r.writes() || r.done < f.call.started) continue;
        const bool is_stored =
            has_store && !r.options.repeatable && r.module_command == nullptr && f.run.confirmations_for(r) != 0;
        if (is_held && !is_stored && !f.run.takes_effect_once(r)) return true;
        is_held = is_held || is_stored;
    }
    return false;
}

// It has reached its server only after the end of a write for its key that had been in progress at its start.
bool was_sent_after_earlier_write(const failed_call& f) {
    if (f.call.seen.empty()) return false;
    // The servers cannot tell the cached reads of a key apart, so earlier sightings may be those of other calls.
    const time_point arrived = (f.call.what == verb::cached_read ? f.call.seen.back() : f.call.seen.front()).when;
    return std::ranges::any_of(f.run.calls.all(), [&](const call_record& r) {
        return r.number < f.call.number && r.by == f.call.by && r.key == f.call.key && r.writes() && r.done &&
               !r.ended_before(f.call) && *r.done < arrived;
    });
}

// Without a cluster, a command of a module may reach any key. It waits for the writes of all keys, and so do the calls
// behind it.
bool was_behind_mixed_writes(const failed_call& f) {
    const bool has_waited = f.says("behind earlier commands") || was_sent_after_earlier_write(f);
    if (!f.call.failed_with(errc::timed_out) || !has_waited) return false;
    if (has_mixed_writes(f, f.call.key, f.call.number)) return true;
    if (f.call.what == verb::read_many && has_mixed_writes(f, f.run.key_beside(f.call.key), f.call.number)) return true;
    for (call_number n = f.call.number; n != 0 && !f.run.plan.is_cluster(); --n) {
        const call_record& r = f.run.calls.of(n);
        if (r.by != f.call.by || r.module_command == nullptr || r.ended_before(f.call)) continue;
        for (std::size_t key = 0; key < f.run.data_keys(); ++key) {
            if (has_mixed_writes(f, key, n)) return true;
        }
        break;
    }
    return false;
}

// Its server was replaced and became the primary again in the second for which a connection keeps a replication ID.
bool has_outdated_replication_id(const failed_call& f) {
    const time_point asked = f.began - std::chrono::seconds{1} - f.run.plan.round_trip();
    return f.says("has been a replica since") && (f.run.history.replaced(asked, f.began) & set_of(f.call.primary)) != 0;
}

}  // namespace

std::optional<excuse> limit_met_by(const failed_call& f) {
    if (was_overtaken_without_script(f)) return excuse::lost_script;
    if (was_behind_mixed_writes(f)) return excuse::mixed_writes_wait;
    if (has_doubted_new_sentinels(f)) return excuse::new_sentinels_doubted;
    if (has_outdated_replication_id(f)) return excuse::outdated_replication_id;
    return std::nullopt;
}

}  // namespace valkeyxx::simulation::laws
