// The law "no harm": what a plain connection with the same deadline would have completed, the client completes.
#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "laws/checks.hpp"
#include "laws/failed_call.hpp"
#include "laws/limits.hpp"
#include "laws/plain_connection.hpp"

namespace valkeyxx::simulation::laws {
namespace {

using namespace std::chrono_literals;

// The server had just refused an earlier write for its key, so the read has to run again after that write.
bool has_run_too_early(const failed_call& f, const sighting& run) {
    const auto& all = f.run.calls.all();
    return f.call.reads() && std::any_of(all.begin(), all.begin() + f.call.number, [&](const call_record& r) {
               if (r.by != f.call.by || r.key != f.call.key || !r.writes() || r.done < run.when) return false;
               return std::ranges::any_of(r.seen, [&](const sighting& at) {
                   return at.on == run.on && at.replied < run.replied && at.refusal.starts_with("NOSCRIPT") &&
                          at.reply_arrived() >= run.when;
               });
           });
}

bool reply_was_there(const failed_call& f) {
    const bool gave_up = f.call.failed_with(errc::timed_out) || f.call.failed_with(errc::connection_lost);
    const bool is_one_request = f.call.how == way::alone && !f.call.is_keyless() && f.call.what != verb::cached_read;
    const sighting* const run = f.call.last_run();
    if (!gave_up || !is_one_request || f.confirmations != 0 || run == nullptr || !run->in_service) return false;
    const auto arrived = run->reply_arrived();
    // The user has closed the connection at the moment in which the client could first have read it.
    if (arrived && f.run.history.was_disconnected_at(f.ended) && f.run.history.readable_from(*arrived) == f.ended)
        return false;
    return arrived && *arrived < f.ended && run->refusal.empty() && run == &f.call.seen.back() &&
           !has_run_too_early(f, *run);
}

// The end of the stalls and pauses that delay a command from `since` on. At the latest, the end of the failed call.
time_point held_up_until(const failed_call& f, node_set nodes, time_point since) {
    for (const period& p : f.run.history.periods_of(nodes)) {
        if ((p.what & (stalled | unreachable | writes_paused)) != 0 && p.from <= since)
            since = std::max(since, std::min(p.to, f.ended));
    }
    return since;
}

// Confirmed writes have their own connection, which may stay silent for longer than the shared one.
bool is_behind_unanswered_confirmed_write(const failed_call& f) {
    const auto& all = f.run.calls.all();
    return f.confirmations != 0 && std::any_of(all.begin(), all.begin() + f.call.number, [&](const call_record& r) {
               if (r.by != f.call.by || r.primary != f.call.primary || f.run.most_confirmations_for(r) == 0)
                   return false;
               const bool is_answered_later = !r.seen.empty() && r.seen.back().reply_arrived() >= f.call.started;
               return r.started + f.run.settings().suspect_after <= f.ended &&
                      (!r.ended_before(f.call) || is_answered_later);
           });
}

// Whether the client had a reply from the node of the key, and nothing has been wrong with any node since. The
// state of a node is that of its shared connection.
bool has_answered_since_trouble(const failed_call& f) {
    // It needs other nodes or connections, too.
    if (f.call.is_keyless() && f.run.plan.is_cluster()) return false;
    if (f.named_former_node() != 0 || is_behind_unanswered_confirmed_write(f)) return false;
    const auto& all = f.run.calls.all();
    return std::any_of(all.begin(), all.begin() + f.call.number, [&](const call_record& r) {
        // The client does not know the slot of this command, and a node that loads its data runs some.
        if (r.module_command != nullptr && (r.options.target != aim::none || !f.run.plan.is_cluster())) return false;
        const sighting* const run = r.last_run();
        // PUBLISH works while the cluster is down.
        return r.by == f.call.by && !r.publishes() && r.succeeded() && r.ended_before(f.call) && run != nullptr &&
               run->when <= *r.done && run->by->index() == f.call.primary &&
               f.run.history.during(all_nodes, run->when + 1us, f.ended) == 0 &&
               !needs_own_connection(f.run, r);  // last, since it searches all calls
    });
}

bool replicas_were_behind(const failed_call& f, const plain_outcome& plain) {
    const time_point until = std::max(f.ended, std::min(plain.done, f.call.deadline));
    const node_set owners = f.run.history.owners_of(f.call.key, f.call.started, until);
    const node_set replicas = f.call.shard & ~(owners == set_of(f.call.primary) ? owners : 0);
    return (f.run.history.during(replicas, f.call.started, until) &
            (behind | stalled | unreachable | down | refusing)) != 0;
}

// A command that was given up, or a read that has left a silent node for another, counts for the limits until the
// first node answers again or its connection ends.
time_point counts_until(const failed_call& f, const call_record& r) {
    if (!r.done) return time_point::max();
    if (r.failure && r.failure->may_have_run()) {
        const auto answered = r.late_reply();
        time_point end = std::max(*r.done, answered.value_or(*r.done + f.run.settings().command_timeout));
        if (!answered) {
            end = std::max(end, held_up_until(f, f.run.nodes_for(r), *r.done));
            // Its connection may have broken later, while the server held it.
            const time_point held = r.seen.empty() ? *r.done : std::max(*r.done, r.seen.back().when);
            for (const period& p : f.run.history.broken_connections(f.run.nodes_for(r), *r.done, held))
                end = std::max(end, std::min(p.to, f.ended));
        }
        return f.run.history.readable_from(end) + f.run.plan.think;
    }
    time_point end = *r.done;
    if (!f.run.replicas_may_answer(r)) return end;
    for (const sighting& at : r.seen) end = std::max(end, at.reply_arrived().value_or(at.when));
    if (*r.done - r.started < f.run.settings().suspect_after) return end;
    const sighting* const run = r.last_run();
    const node_set left = r.shard & ~(run != nullptr ? set_of(run->by->index()) : 0);
    for (const period& p : f.run.history.periods_of(left)) {
        if ((p.what & (stalled | unreachable)) != 0 && (p.what & down) == 0 && p.from <= end) end = std::max(end, p.to);
    }
    for (const period& p : f.run.history.broken_connections(left, *r.done, *r.done)) end = std::max(end, p.to);
    return end;
}

// How many commands of its client were in progress during the call, of those that `counts` accepts.
template <class Filter>
std::size_t commands_beside(const failed_call& f, Filter counts) {
    std::size_t sum = 0;
    for (const call_record& r : f.run.calls.all()) {
        if (r.by != f.call.by || r.started > f.ended) continue;
        if (counts_until(f, r) < f.began || !counts(r)) continue;
        // Its parts count, too.
        sum += 1 + (r.is_keyless() ? f.run.servers.nodes.size() : r.options.target != aim::none ? 1 : 0);
    }
    return sum;
}

bool has_met_limit(const failed_call& f) {
    const config& c = f.run.settings();
    const auto reads_large_value = [](const call_record* r) { return r->reads() && !stage::holds_tokens(r->key); };
    if (f.call.failed_with(errc::protocol_error))
        return c.max_reply_bytes < large_value && std::ranges::any_of(f.siblings, reads_large_value);
    const bool is_late = f.call.failed_with(errc::timed_out);
    if (!is_late && !f.call.failed_with(errc::queue_full)) return false;
    // A shard of a cluster has half of the limit.
    const std::size_t share = c.max_in_flight / (f.run.plan.is_cluster() ? 2 : 1);
    // Writes that wait for an announced failover leave an eighth to the reads.
    const std::size_t room = !f.call.reads() && held_until(f.run, f.call) ? share - share / 8 : share;
    const auto is_in_pipeline = [](const call_record& r) { return r.how == way::pipeline; };
    const bool waits_for_room = c.when_full == full_policy::wait || is_in_pipeline(f.call) ||
                                (f.says("no room") && commands_beside(f, is_in_pipeline) > room);
    if (c.max_in_flight != config{}.max_in_flight && (!is_late || waits_for_room) &&
        commands_beside(f, [](const call_record&) { return true; }) > room)
        return true;
    const auto is_exclusive = [&f](const call_record& r) { return needs_own_connection(f.run, r); };
    return is_late && c.max_exclusive_connections != config{}.max_exclusive_connections && is_exclusive(f.call) &&
           commands_beside(f, is_exclusive) > c.max_exclusive_connections;
}

std::optional<excuse> excuse_by_result(const failed_call& f) {
    const call_record& r = f.call;
    const bool was_cancelled = r.options.cancelled_after && r.failed_with(errc::cancelled);
    if (was_cancelled || (f.ended >= f.run.closed && r.by == party::old_client)) return excuse::cancelled;
    if (has_met_limit(f)) return excuse::configured_limit;
    const plan& servers = f.run.plan.servers;
    if ((f.failure == errc::unknown_node && r.options.target != aim::none) || f.failure == errc::transaction_conflict ||
        (!servers.forbidden.empty() && f.says("NOPERM")) || f.confirmations > static_cast<int>(servers.replicas)) {
        return excuse::plain_fails_too;
    }
    return std::nullopt;
}

bool has_open_connection(const failed_call& f) {
    constexpr conditions may_close = broken | changing | delays | writes_paused;
    return f.last_success != nullptr && !needs_own_connection(f.run, f.call) &&
           !needs_own_connection(f.run, *f.last_success) &&
           (f.run.history.during(f.nodes, f.known_since(), f.ended) & may_close) == 0;
}

bool plain_fails_too(const failed_call& f, const plain_outcome& plain) {
    const bool is_single_read =
        f.call.reads() && f.call.how == way::alone && !f.run.is_cached_read_behind_write(f.call);
    const conditions refusals = is_single_read ? refusing_reads : refusing;
    if ((plain.met & refusals) != 0 || plain.done > f.call.deadline) return true;
    // In Valkey 8.0.1, a blocking command that a pause has held up loses its time limit.
    if (f.call.blocks() && (plain.met & writes_paused) != 0 && f.call.failed_with(errc::timed_out)) return true;
    if (f.confirmations != 0 && (replicas_were_behind(f, plain) || f.call.followers < f.confirmations)) return true;
    if (f.last_success == nullptr && (plain.met & sentinels_unwell) != 0) return true;
    return (plain.met & no_new_connections) != 0 && !has_open_connection(f);
}

bool fails_fast(const failed_call& f, const plain_outcome& plain) {
    if (f.run.settings().when_down != down_policy::fail) return false;
    if (f.says("when_down is fail") && !f.call.failed_with(errc::no_topology)) return !has_answered_since_trouble(f);
    // Before a seed has said whether it is a node of a cluster, the error is that of its connection.
    const bool lacks_layout = f.call.failed_with(errc::cannot_connect) && f.failure.node().empty();
    return (f.call.failed_with(errc::no_topology) || lacks_layout) &&
           ((plain.met | f.run.history.during(all_nodes, f.call.started - 1500ms, f.ended)) != 0 ||
            (f.run.plan.has_sentinels() && f.run.has_fault(fault::forget)));
}

// A pause has held it while its node was replaced, and until that node was the primary again. The client cannot know
// of the second change when the reply comes.
bool has_run_after_failback(const failed_call& f) {
    const sighting* const run = f.call.last_run();
    if (run == nullptr || !f.says("another primary had already replaced")) return false;
    const int node = run->by->index();
    bool was_replaced = false;
    for (const cluster::takeover& t : f.run.servers.nodes.takeovers()) {
        const bool is_held = t.when > f.call.started && t.when <= run->when &&
                             (f.run.history.during(set_of(node), t.when, t.when) & writes_paused) != 0;
        if (is_held && was_replaced && t.by == node) return true;
        was_replaced = is_held && t.by != node;
    }
    return false;
}

// It has to be sent again, and a later write of its pipeline has run or may have. A retry would reverse them. A later
// read that the server has answered with an error does not run again either.
bool was_overtaken(const failed_call& f, const plain_outcome& plain) {
    const auto is_later_and_final = [&f](const call_record* r) {
        if (r->number <= f.call.number) return false;
        if (!r->writes()) return r->failed_with(errc::access_denied);
        return r->succeeded() || r->failure->executed() != executed::no;
    };
    const bool was_turned_away = f.was_redirected() || has_run_after_failback(f) ||
                                 (!f.failure.may_have_run() && (plain.met & (changing | down | broken)) != 0);
    return f.call.how == way::pipeline && f.failure != errc::timed_out && was_turned_away &&
           std::ranges::any_of(f.siblings, is_later_and_final);
}

// A former primary that runs redirects the call, unless sentinels close its connections or it has lost its address.
bool is_lost_with_its_node(const failed_call& f, const plain_outcome& plain) {
    if (f.has_met_replaced_node(stalled | unreachable | down) || f.has_timed_out_in_pause_of_former_node()) return true;
    return f.run.plan.has_sentinels() && (plain.met & changing) != 0;
}

// A session cannot follow a redirect.
bool is_session_at_former_node(const failed_call& f, const plain_outcome& plain) {
    return f.call.how >= way::session && ((plain.met & changing) != 0 || f.was_redirected());
}

// A client that hears no announcements asks each second, and one that has lost a sentinel asks at once. If such a round
// has not ended, the next call waits for it.
bool has_waited_for_sentinels(const failed_call& f) {
    const config& c = f.run.settings();
    // The client's question about an unknown command waits for the connection. Later calls wait behind that command.
    const auto is_unknown = [&f](const call_record& r) {
        return r.module_command != nullptr && r.by == f.call.by && r.number <= f.call.number && !r.ended_before(f.call);
    };
    const bool has_waited =
        f.says("for a connection") || (f.call.seen.empty() && std::ranges::any_of(f.run.calls.all(), is_unknown));
    const conditions holds_up = c.protocol == 2 || !c.sentinel_events ? sentinels_unwell : most_sentinels_unwell;
    return f.run.plan.has_sentinels() && f.call.failed_with(errc::timed_out) && !f.failure.may_have_run() &&
           has_waited && f.ended - f.began <= c.command_timeout / 2 &&
           (f.run.history.during(0, f.began, f.began) & holds_up) != 0;
}

std::optional<excuse> excuse_by_servers(const failed_call& f, const plain_outcome& plain) {
    if (plain_fails_too(f, plain)) return excuse::plain_fails_too;
    if (fails_fast(f, plain)) return excuse::node_is_down;
    const bool is_stuck = !f.has_retries() || (f.failure.may_have_run() && !f.may_be_repeated());
    if (is_stuck && f.has_met_broken_connection()) return excuse::broken_connection;
    if (is_stuck && is_lost_with_its_node(f, plain)) return excuse::replaced_node;
    const bool needed_retry =
        (plain.met & (delays | writes_paused | down | broken | changing | no_new_connections)) != 0;
    if (!f.has_retries() && needed_retry && f.call.how < way::session) return excuse::configured_limit;
    if (is_session_at_former_node(f, plain)) return excuse::replaced_node;
    if (was_overtaken(f, plain)) return excuse::overtaken;
    const bool has_waited = f.ended >= f.call.deadline || f.call.failed_with(errc::timed_out);
    if (has_waited_for_sentinels(f)) return excuse::no_node_in_time;
    if (has_waited && plain.done_with_retries > f.call.deadline) return excuse::no_node_in_time;
    const bool is_given_up = f.call.failed_with(errc::connection_lost) && (plain.met & (delays | writes_paused)) != 0;
    // It has waited on a dead connection, or its first attempt may still arrive.
    const bool needs_connection_id = has_waited || !std::ranges::all_of(f.siblings, &call_record::reads);
    if (f.run.settings().protocol == 2 && (is_given_up || (needs_connection_id && f.has_met_broken_connection())))
        return excuse::server_does_not_tell;
    return std::nullopt;
}

// The client has followed its URL to the other cluster, whose state the timeline does not have. The node in the error
// has still refused commands at the end of the call.
bool is_refused_by_neighbour(const failed_call& f) {
    if (!f.run.neighbour || !f.says("CLUSTERDOWN") || !has_url_led_to_neighbour(f.run)) return false;
    const auto is_still_down = [&f](const sighting& at) {
        return at.foreign && at.when >= f.ended - pause_before_retry && at.refusal.starts_with("CLUSTERDOWN") &&
               f.failure.node() == at.by->at.text();
    };
    return std::ranges::any_of(f.run.calls.all(),
                               [&](const call_record& r) { return std::ranges::any_of(r.seen, is_still_down); });
}

void judge_failure(stage& s, const failed_call& f) {
    if (reply_was_there(f)) return s.violates(symptom::reply_dropped, f.call, "its whole reply was in the socket");
    if (const auto why = excuse_by_result(f)) return s.found.except(*why);
    const plain_outcome plain = follow_plain_connection(f, f.call.started);
    if (const auto why = excuse_by_servers(f, plain)) return s.found.except(*why);
    const auto released = held_until(s, f.call);
    if (released && excuse_by_servers(f, follow_plain_connection(f, *released)))
        return s.found.except(excuse::announced_failover);
    if (is_refused_by_neighbour(f)) return s.found.except(excuse::url_leads_there);
    if (const auto why = limit_met_by(f)) return s.found.except(*why);
    s.violates(symptom::failed, f.call, "it could have had its reply at " + in_ms(plain.done_with_retries));
}

}  // namespace

void check_no_harm(stage& s) {
    for (const call_record& r : s.calls.all()) {
        // What is refused before it is sent is a matter of the law "options".
        if (r.by == party::other_client || !r.done || r.failed_with(errc::invalid_argument)) continue;
        s.found.check(law::no_harm);
        if (r.failure) judge_failure(s, failed_call{s, r});
    }
}

}  // namespace valkeyxx::simulation::laws
