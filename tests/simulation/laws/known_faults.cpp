#include "laws/known_faults.hpp"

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
        const bool may_share_keys =
            is_key_of_script(f, r.key) ||
            (r.module_command != nullptr && (!f.run.plan.is_cluster() || f.run.share_a_slot(r, f.call)));
        return (r.batch != f.call.batch || r.number > f.call.number) && counts_as_write(r) && may_share_keys &&
               r.started <= f.ended && std::ranges::any_of(r.seen, follows);
    });
}

// Its first attempt could do no harm if it arrived late, and neither could a second one after a lost confirmation.
bool is_reading_transaction(const failed_call& f) {
    return f.call.how == way::transaction && std::ranges::all_of(f.siblings, &call_record::reads) &&
           (f.says("the first attempt may still reach") ||
            (f.says("was not confirmed") && f.has_met_broken_connection()));
}

bool has_left_after_read_only(const failed_call& f, const plain_outcome& plain) {
    return !f.run.plan.is_cluster() && (plain.met & no_new_connections) != 0 &&
           f.is_after([](const sighting& at) { return at.refusal.starts_with("READONLY"); }, f.known_since());
}

// Each lane learns of a new primary by itself, and a replica accepts WATCH and PING.
bool is_in_lane_at_replica(const failed_call& f) {
    const bool has_any_lane = f.call.how >= way::session || f.call.is_keyless() || f.call.how == way::transaction;
    const bool was_at_replica = f.says("REDIRECT") || (f.says("READONLY") && !f.has_retries());
    return f.run.plan.is_single_server() && f.run.settings().lanes > 1 && has_any_lane && was_at_replica;
}

// Another lane has got a REDIRECT. This one opens the connection of a session at the former primary, which accepts
// none.
bool is_refused_in_lane_at_replica(const failed_call& f) {
    if (!f.run.plan.is_single_server() || f.run.settings().lanes == 1 || f.call.how < way::session) return false;
    const auto is_from_that_node = [&f](const sighting& at) {
        return at.when < f.began && at.refusal.starts_with("REDIRECT") && at.by->index() != f.call.primary &&
               f.failure.node() == at.by->at.text() &&
               (f.run.history.during(set_of(at.by->index()), f.began, f.ended) & no_new_connections) != 0;
    };
    return !f.failure.may_have_run() && std::ranges::any_of(f.run.calls.all(), [&](const call_record& r) {
        return r.by == f.call.by && std::ranges::any_of(r.seen, is_from_that_node);
    });
}

// Its script has got READONLY where the command alone would have got REDIRECT.
bool is_script_without_redirect(const failed_call& f) {
    const bool may_have_record = f.call.options.exactly_once ||
                                 f.run.settings().repeat == repeat_policy::exactly_once ||
                                 std::ranges::any_of(f.siblings, [](const auto* r) { return r->options.exactly_once; });
    return f.run.plan.is_single_server() && may_have_record && f.call.options.no_retry && f.call.how < way::session &&
           f.failure.server_code() == "READONLY" && !f.call.seen.empty() && !f.call.seen.back().as_primary;
}

// Each MOVED to a replica in another lane changes the topology, which ends the pause of this call.
bool was_redirected_without_pause(const failed_call& f) {
    const auto is_at_replica = [](const sighting& at) { return !at.as_primary && at.refusal.starts_with("MOVED"); };
    const auto is_other_in_loop = [&](const call_record& r) {
        return &r != &f.call && r.started <= f.ended && r.done >= f.began && r.by == f.call.by &&
               f.run.share_a_slot(r, f.call);
    };
    return f.run.settings().lanes > 1 && f.call.failed_with(errc::too_many_redirects) &&
           std::ranges::any_of(f.call.seen, is_at_replica) && std::ranges::any_of(f.run.calls.all(), is_other_in_loop);
}

// The client knows the address from a REDIRECT, and nothing removes it from the topology.
bool was_sent_to_former_address(const failed_call& f) {
    const auto is_at_former_address = [&f](const error& e) {
        return !e.may_have_run() && f.run.history.is_former_address(e.node(), f.began);
    };
    const auto parts = f.failure.causes();
    return f.run.plan.is_single_server() && f.call.options.target >= aim::random_node &&
           !f.run.servers.nodes.takeovers().empty() &&
           (parts.empty() ? is_at_former_address(f.failure) : std::ranges::all_of(parts, is_at_former_address));
}

// The URL leads to the new primary by now, which knows nothing of the connection to the old one.
bool has_asked_other_server(const failed_call& f) {
    return f.run.plan.is_single_server() && f.says("no data arrives on this connection") &&
           f.has_met_replaced_node(writes_paused);
}

// The name of the URL has led newer connections to the new primary. The shared one is older, and its server is silent
// or has paused a write on it.
bool has_old_shared_connection(const failed_call& f) {
    if (!f.run.plan.is_single_server() || f.failure.node() != f.run.settings().seeds.front().text()) return false;
    const auto is_at_owner = [](const sighting& at) { return at.in_service && !at.ambiguous; };
    if (f.call.options.apart || f.call.blocks() || f.call.how >= way::session ||
        std::ranges::any_of(f.call.seen, is_at_owner))
        return false;
    const timeline& history = f.run.history;
    // These had lost the key before a call for it succeeded.
    const node_set former = history.owners_of(f.call.key, scheduler::start, f.began) & ~(f.nodes | f.former_nodes);
    return former != 0 && (f.call.failed_with(errc::timed_out) || f.says("no data arrives on this connection")) &&
           ((history.during(former, f.began, f.ended) & (stalled | unreachable | writes_paused)) != 0 ||
            !history.broken_connections(former, f.began, f.ended).empty());
}

// Only the URL leads to the servers. Another lane has found that out, and this one tries the address in the REDIRECT.
bool is_in_lane_at_unusable_address(const failed_call& f) {
    if (!f.run.plan.is_single_server() || !f.run.plan.servers.remapped || f.run.settings().lanes == 1) return false;
    const auto names_the_address = [&f](const sighting& at) {
        return at.when < f.began && at.refusal.starts_with("REDIRECT " + std::string{f.failure.node()});
    };
    const auto was_sent_there = [&](const call_record& r) {
        return r.by == f.call.by && std::ranges::any_of(r.seen, names_the_address);
    };
    // One attempt to connect there, and one to the URL.
    const bool has_too_little_time = f.call.failed_with(errc::timed_out) && !f.failure.may_have_run() &&
                                     f.ended - f.began <= 2 * f.run.settings().connect_timeout;
    return (has_too_little_time || (!f.has_retries() && f.failure == errc::cannot_connect)) &&
           std::ranges::any_of(f.run.calls.all(), was_sent_there);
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
    // While it is in progress, writes for all keys wait for earlier ones with a record.
    const bool has_recorded_set = std::ranges::any_of(f.run.calls.all(), [&](const call_record& r) {
        return r.number <= last && r.by == f.call.by && r.what == verb::set && r.options.exactly_once &&
               !r.ended_before(f.call);
    });
    bool is_held = false;
    for (const call_record& r : f.run.calls.all()) {
        if (r.number > last) break;
        if (r.by != f.call.by || r.key != key || !r.writes() || r.done < f.call.started) continue;
        const bool is_stored =
            has_store && !r.options.repeatable && r.module_command == nullptr && f.run.confirmations_for(r) != 0;
        if (is_held && !is_stored && !f.run.takes_effect_once(r)) return true;
        is_held = is_held || is_stored || (r.options.exactly_once && (r.what == verb::set || has_recorded_set));
    }
    return false;
}

// It has reached its server only after the end of a write for its key that had been in progress at its start.
bool was_sent_after_earlier_write(const failed_call& f) {
    return !f.call.seen.empty() && std::ranges::any_of(f.run.calls.all(), [&f](const call_record& r) {
        return r.number < f.call.number && r.by == f.call.by && r.key == f.call.key && r.writes() && r.done &&
               !r.ended_before(f.call) && *r.done < f.call.seen.front().when;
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

// It was not sent, since an earlier call for its slot has no redirect yet from a former node that pauses writes.
bool follows_call_in_pause_of_former_node(const failed_call& f) {
    if (!f.run.plan.is_cluster() || !f.call.failed_with(errc::timed_out) || f.failure.may_have_run() ||
        !f.call.seen.empty())
        return false;
    const auto& all = f.run.calls.all();
    return std::any_of(all.begin(), all.begin() + f.call.number, [&f](const call_record& r) {
        if (r.by != f.call.by || r.ended_before(f.call) || !f.run.share_a_slot(r, f.call)) return false;
        const auto is_answered = [&f](const sighting& at) { return at.when < f.ended; };
        const node_set former = f.former_nodes & f.run.history.owners_of(r.key, r.started, r.started);
        return std::ranges::none_of(r.seen, is_answered) && former != 0 &&
               (f.run.history.during(former, f.ended - f.run.plan.round_trip(), f.ended) & writes_paused) != 0;
    });
}

}  // namespace

std::optional<known_fault> known_cause_of(const failed_call& f, const plain_outcome& plain) {
    if (was_overtaken_without_script(f)) return known_fault::lost_script;
    if (is_reading_transaction(f)) return known_fault::reading_transaction;
    if (has_left_after_read_only(f, plain)) return known_fault::left_after_read_only;
    if (is_in_lane_at_replica(f) || is_refused_in_lane_at_replica(f) || is_in_lane_at_unusable_address(f))
        return known_fault::lane_at_replica;
    if (is_script_without_redirect(f)) return known_fault::script_without_redirect;
    if (was_redirected_without_pause(f)) return known_fault::redirects_without_pause;
    if (was_sent_to_former_address(f)) return known_fault::former_address_kept;
    if (has_asked_other_server(f)) return known_fault::asked_other_server;
    if (has_old_shared_connection(f)) return known_fault::old_shared_connection;
    if (was_behind_mixed_writes(f)) return known_fault::mixed_writes_wait;
    if (has_doubted_new_sentinels(f)) return known_fault::new_sentinels_doubted;
    if (f.has_timed_out_in_pause_of_former_node() || follows_call_in_pause_of_former_node(f))
        return known_fault::redirect_behind_pause;
    if (has_outdated_replication_id(f)) return known_fault::outdated_replication_id;
    return std::nullopt;
}

}  // namespace valkeyxx::simulation::laws
