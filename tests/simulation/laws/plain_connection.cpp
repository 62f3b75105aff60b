#include "laws/plain_connection.hpp"

#include <algorithm>
#include <chrono>
#include <vector>

namespace valkeyxx::simulation::laws {
namespace {

using namespace std::chrono_literals;

constexpr duration longest_memory = 6s;  // no trouble that ended earlier counts as the circumstances of a call

// No node would redirect it, or an earlier command of its pipeline.
bool needs_recent_topology(const failed_call& f) {
    const auto& all = f.run.calls.all();
    return std::any_of(all.begin() + f.call.batch - 1, all.begin() + f.call.number, [&f](const call_record& r) {
        const bool names_slot = r.module_command != nullptr && r.options.target == aim::slot;
        return r.batch == f.call.batch && (r.what == verb::ping || names_slot);
    });
}

// The round trips of the command itself, and those of one new connection.
duration time_needed(const failed_call& f, bool is_first, bool is_far) {
    const plan& p = f.run.plan.servers;
    const duration trip = f.run.plan.round_trip() + (is_far ? 2 * duration{longest_detour} : duration{});
    const duration setup = p.wire.name_lookup + 4 * trip;
    duration time = setup + 3 * trip + 10ms;
    if (is_first || f.run.plan.has_sentinels() || f.run.replicas_may_answer(f.call)) time += 2 * setup;
    if (is_first) time += 250ms;                       // for all sentinels
    if (needs_recent_topology(f)) time += 1s + setup;  // for a recent topology
    if (f.confirmations != 0) time += setup + 2 * (p.replication_lag + 50ms) + p.gossip;
    if (f.run.plan.large_percent != 0) time += 20 * static_cast<int>(f.run.plan.callers) * trip;
    return time;
}

// Until when the client may still wait for its next attempt after a period of trouble (errors.md).
time_point end_of(const failed_call& f, const period& p) {
    if (p.to == time_point::max() ||
        (p.what & (refusing | down | broken | changing | no_new_connections | delays)) == 0)
        return p.to;
    const bool is_long = f.run.history.during(all_nodes, p.to - 3s, p.to - 2500ms) != 0;
    duration pause = is_long || (p.what & no_new_connections) != 0 ? 1500ms : pause_before_retry;
    if ((p.what & (unreachable | down | broken)) != 0) {
        pause += f.run.settings().connect_timeout + f.run.plan.servers.wire.retransmission;
    }
    return p.to + pause;
}

// The time in which the client has to give up a node or connection that is dead without saying so.
duration time_to_notice(const failed_call& f) {
    const config& c = f.run.settings();
    return 3 * c.suspect_after + 2 * c.connect_timeout + (f.call.blocks() ? c.blocking_check_interval : 0ms);
}

// When the client first has a reason to connect to the address that this answer names.
time_point first_use_after(const failed_call& f, const sighting& answer) {
    const time_point heard = answer.reply_arrived().value_or(answer.when);
    const auto& all = f.run.calls.all();
    const auto next = std::ranges::find_if(all, [&](const call_record& r) {
        return r.by == f.call.by && r.done > heard && !r.failed_with(errc::invalid_argument);
    });
    return next != all.end() ? std::max(heard, next->started) : heard;
}

// Only the URL leads to the servers, a former primary has named the new one, and the client's attempt to connect to it
// has not ended before the call, or the client could not yet have asked the URL on a new connection.
bool is_sent_to_unusable_address(const failed_call& f) {
    if (!f.run.plan.is_single_server() || !f.run.plan.servers.remapped || f.run.servers.nodes.takeovers().empty())
        return false;
    const duration to_ask_url = f.run.plan.servers.wire.name_lookup + 4 * f.run.plan.round_trip();
    const auto leads_there = [&](const sighting& at) {
        return !at.as_primary && (!at.ran || !at.refusal.empty()) && at.when < f.ended &&
               first_use_after(f, at) + f.run.settings().connect_timeout + to_ask_url >= f.began;
    };
    return std::ranges::any_of(f.run.calls.all(),
                               [&](const call_record& r) { return std::ranges::any_of(r.seen, leads_there); });
}

// While its server is silent or lets the call wait, a dead connection looks like any other.
time_point noticeable_from(const failed_call& f, const std::vector<period>& of_nodes, time_point dead_since) {
    time_point from = std::max(dead_since, f.call.started);
    const conditions hides = f.call.seen.empty() ? delays : delays | writes_paused;
    for (const period& p : of_nodes) {
        if ((p.what & hides) != 0 && p.from <= from + time_to_notice(f)) from = std::max(from, std::min(p.to, f.ended));
    }
    return from;
}

// A former node or a dead connection holds up the call only until the client can know better.
std::vector<period> troubles_of(const failed_call& f) {
    const timeline& history = f.run.history;
    // Any node may be asked for the first topology.
    const node_set nodes = f.last_success != nullptr ? f.nodes : f.nodes | f.run.first_contacts(f.call);
    std::vector<period> all = history.periods_of(nodes);
    for (period& p : all) p.what &= ~conditions{broken};
    std::vector<period> dead = history.broken_connections(nodes, f.began - longest_memory, f.ended);
    for (period& p : dead) p.to = std::min(p.to, noticeable_from(f, all, p.from) + time_to_notice(f));
    all.insert(all.end(), dead.begin(), dead.end());
    const auto add_until_noticed = [&](const std::vector<period>& more) {
        for (period p : more) {
            // A single server tells of its successor only in the reply that its pause holds up.
            if (!f.run.plan.is_single_server() ||
                (p.what & (writes_paused | stalled | unreachable | down)) != writes_paused)
                p.to = std::min(p.to, std::max(p.from, f.call.started) + time_to_notice(f));
            all.push_back(p);
        }
    };
    if (f.former_nodes != 0) {
        add_until_noticed(history.periods_of(f.former_nodes));
        all.push_back({.from = f.call.started, .to = f.call.started, .what = changing});
    }
    // Nobody answers at a former address.
    if (is_sent_to_unusable_address(f) || (history.moved(f.informed, f.ended) & (nodes | f.former_nodes)) != 0)
        add_until_noticed({{.from = f.call.started, .to = time_point::max(), .what = down}});
    const auto redirect = std::ranges::find_if(f.call.seen, &sighting::redirects);
    if (redirect != f.call.seen.end() && is_sent_to_unusable_address(f))
        add_until_noticed({{.from = redirect->when, .to = time_point::max(), .what = down}});
    std::ranges::stable_sort(all, {}, &period::from);
    return all;
}

}  // namespace

plain_outcome follow_plain_connection(const failed_call& f, time_point sent) {
    const call_record& r = f.call;
    const std::vector<period> troubles = troubles_of(f);
    const bool is_far = std::ranges::any_of(troubles, [&f](const period& p) {
        return (p.what & far_away) != 0 && p.from <= f.ended && p.to >= f.began - longest_memory;
    });
    const duration needed = time_needed(f, f.last_success == nullptr, is_far) + r.blocks_for;
    const bool is_endless = r.blocks() && r.blocks_for == duration{};
    const auto done_despite = [&](conditions holds_up) {
        time_point from = sent;
        for (const period& p : troubles) {
            if ((p.what & holds_up) == 0 || p.from > from + needed) continue;
            from = std::max(from, p.to != time_point::max() ? end_of(f, p) : f.ended);
        }
        return is_endless ? time_point::max() : from + needed;
    };
    constexpr conditions waits = delays | writes_paused;  // a read may be behind a write
    plain_outcome plain{.done = done_despite(waits),
                        .done_with_retries = done_despite(waits | down | broken | changing)};
    const time_point until = is_endless ? f.ended : std::max(plain.done, f.ended);
    for (const period& p : troubles) {
        if (p.from <= until && end_of(f, p) >= f.began) plain.met |= p.what;
    }
    return plain;
}

std::optional<time_point> held_until(const stage& s, const call_record& r) {
    const config& c = s.settings();
    if (!c.sentinel_events || c.protocol == 2 || c.when_down == down_policy::fail) return std::nullopt;
    if (r.how == way::alone && !r.writes() && !r.publishes() && !s.is_cached_read_behind_write(r)) return std::nullopt;
    std::optional<time_point> until;
    for (const election& e : s.servers.sentinels.elections()) {
        if (e.announced > *r.done) break;
        const duration to_hear = s.plan.round_trip() + 50ms;
        // A synchronous client hears nothing between its calls.
        const auto& all = s.calls.all();
        const auto next = std::find_if(all.begin(), all.end(), [&](const call_record& other) {
            return other.by == r.by && other.done >= e.announced + to_hear;
        });
        time_point heard = std::max(e.announced, next != all.end() ? next->started : e.announced);
        for (const period& p : s.history.periods_of(0)) {
            if ((p.what & client_frozen) != 0 && p.from <= heard + to_hear)
                heard = std::max(heard, std::min(p.to, *r.done));
        }
        const bool hears_end =
            e.ended && (s.history.during(0, e.announced, *e.ended + to_hear) & sentinels_unwell) == 0;
        const time_point end = (hears_end ? *e.ended : heard + 3s) + to_hear;
        if (r.started <= end) until = std::max(until.value_or(end), end);
    }
    return until;
}

}  // namespace valkeyxx::simulation::laws
