#include "laws/failed_call.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace valkeyxx::simulation::laws {
namespace {

// Of the calls that were made in the ways up to `widest`, and have ended by then.
const call_record* last_success_before(const stage& s, const call_record& call, way widest, time_point by) {
    for (call_number n = call.number - 1; n != 0; --n) {
        const call_record& r = s.calls.of(n);
        const bool alike = r.by == call.by && r.key == call.key && r.is_keyless() == call.is_keyless();
        if (!alike || !r.succeeded() || *r.done > by || r.how > widest) continue;
        const sighting* const run = r.last_run();
        if (run != nullptr && run->in_service) return &r;
    }
    return nullptr;
}

// It takes the connection of such a write for its slot, so that it cannot overtake it (decision 030). A read of two
// slots that does so leads the later calls for both slots there.
bool follows_confirmed_write(const stage& s, const call_record& r) {
    std::vector<const call_record*> followers{&r};
    for (call_number n = r.number - 1; n != 0; --n) {
        const call_record& earlier = s.calls.of(n);
        const auto follows = [&](const call_record* later) {
            return s.share_a_slot(earlier, *later) && earlier.done >= later->started;
        };
        if (earlier.by != r.by || std::ranges::none_of(followers, follows)) continue;
        if (s.most_confirmations_for(earlier) != 0) return true;
        if (earlier.what == verb::read_many) followers.push_back(&earlier);
    }
    return false;
}

node_set node_of_error(const stage& s, const error& why) {
    node_set named = 0;
    for (int i = 0; std::cmp_less(i, s.servers.nodes.size()); ++i) {
        const node& n = s.servers.nodes.at(i);
        if (why.node() == n.at.text() || why.node().starts_with(n.name() + ":")) named |= set_of(i);
    }
    return named;
}

// A MOVED to a replica means a failover, so the client sends all calls for that shard there.
node_set named_by_primary(const failed_call& f) {
    node_set named = 0;
    for (const wrong_redirect& r : f.run.calls.wrong_redirects()) {
        if (r.by != f.call.primary || r.when + f.run.plan.round_trip() < f.informed || r.when >= f.ended) continue;
        named |= r.slot == f.run.servers.keys.keys()[f.call.key].slot ? r.to : r.to & f.call.shard;
    }
    return named;
}

// In a failover, the calls of an asynchronous client wait until the former primary has answered the earlier ones.
node_set with_earlier_calls(const failed_call& f) {
    if (f.run.plan.synchronous || !f.call.seen.empty() || !f.says("behind earlier commands")) return 0;
    node_set awaited = 0;
    for (call_number n = 1; n < f.call.number; ++n) {
        const call_record& r = f.run.calls.of(n);
        if (r.options.apart || r.blocks() || r.how >= way::session) continue;
        const bool was_given_up = !r.reads() && r.failed_with(errc::timed_out) && r.failure->may_have_run() &&
                                  r.seen.empty() && *r.done + f.run.settings().command_timeout >= f.began;
        if (r.by == f.call.by && f.run.share_a_slot(r, f.call) && (was_given_up || !r.ended_before(f.call)))
            awaited |= set_of(r.primary);
    }
    return awaited;
}

}  // namespace

failed_call::failed_call(const stage& of, const call_record& r)
    : run{of},
      call{r},
      failure{*r.failure},
      last_success{last_success_before(of, r, way::alone, r.started)},
      began{r.started},
      ended{*r.done} {
    for (const sighting& at : r.seen) {
        if (!at.foreign && !at.refusal.empty()) nodes |= set_of(at.by->index()) | at.sent_to;
    }
    for (call_number n = r.batch; run.calls.knows(n) && run.calls.of(n).started <= r.started; ++n) {
        const call_record& other = run.calls.of(n);
        if (other.batch != r.batch) continue;
        began = std::min(began, other.started);
        confirmations = std::max(confirmations, run.most_confirmations_for(other));
        if (r.how == way::pipeline && run.plan.is_cluster() && !run.share_a_slot(r, other)) continue;
        siblings.push_back(&other);
        nodes |= run.nodes_for(other);
    }
    const call_record* at_owner = last_success_before(run, r, way::session, r.started);
    // Behind one address, a new connection can reach the successor first. The shared one is left when it is suspected.
    if (at_owner != nullptr && run.plan.is_single_server() && needs_own_connection(run, *at_owner) &&
        !needs_own_connection(run, r))
        at_owner = last_success_before(run, r, way::session, r.started - run.settings().suspect_after);
    if (at_owner != nullptr) informed = at_owner->started;
    wrongly_named = node_of_error(run, failure) & named_by_primary(*this);
    former_nodes =
        (run.history.owners_of(r.key, informed, r.started) | with_earlier_calls(*this) | wrongly_named) & ~nodes;
}

bool failed_call::has_retries() const {
    return call.how < way::session && !call.options.no_retry && call.options.target < aim::default_node &&
           call.what != verb::ping;
}

bool failed_call::may_be_repeated() const {
    if (!has_retries()) return false;
    // It had its reply, and only the confirmation is missing.
    if (failure.executed() == executed::yes && !run.takes_effect_once(call)) return false;
    if (call.options.repeatable || run.settings().repeat == repeat_policy::at_least_once) return true;
    const auto only_reads = [](const call_record* r) { return r->reads() || r->what == verb::echo; };
    const auto is_set = [](const call_record* r) { return r->what == verb::set; };
    const auto after_sets = std::ranges::find_if_not(siblings, is_set);
    if ((call.how == way::transaction || after_sets - siblings.begin() <= 1) &&
        std::all_of(after_sets, siblings.end(), only_reads))
        return true;
    return std::ranges::all_of(siblings, [&](const call_record* r) {
        // The second run of a read must not see a later write.
        const bool is_later = call.reads() && call.how == way::pipeline && r->number > call.number;
        return only_reads(r) || (run.takes_effect_once(*r) && !is_later);
    });
}

bool failed_call::has_met_broken_connection() const {
    // An idle connection to the name of a single server leads to the node that had the name when it was opened.
    const bool may_be_old = run.plan.is_single_server() && failure.node() == run.settings().seeds.front().text() &&
                            needs_own_connection(run, call);
    const node_set former = may_be_old ? run.history.owners_of(call.key, scheduler::start, began) : former_nodes;
    // Such an exclusive connection is dead, too, while no packet reaches that node.
    const bool is_exclusive = call.options.apart || call.blocks() || call.how >= way::session;
    const bool has_arrived = !call.seen.empty() && call.seen.front().when <= ended;
    if (may_be_old && is_exclusive && failure == errc::connection_lost && !has_arrived &&
        (run.history.during(former & ~nodes, began, ended) & unreachable) != 0)
        return true;
    return !run.history.broken_connections(nodes | former, began, ended).empty();
}

bool failed_call::has_met_replaced_node(conditions in) const {
    const node_set still_owners = call.is_keyless() ? 0 : run.history.owners_of(call.key, ended, ended);
    const node_set replaced = (((run.history.replaced(informed, ended) | wrongly_named) & ~still_owners) |
                               run.history.moved(informed, ended)) &
                              (nodes | former_nodes);
    return replaced != 0 && (run.history.during(replaced, began, ended) & in) != 0;
}

node_set failed_call::named_former_node() const {
    return node_of_error(run, failure) & former_nodes;
}

bool failed_call::has_timed_out_in_pause_of_former_node() const {
    return run.plan.is_cluster() && failure == errc::timed_out && failure.may_have_run() &&
           (run.history.during(named_former_node(), ended - run.plan.round_trip(), ended) & writes_paused) != 0;
}

bool failed_call::was_redirected() const {
    return std::ranges::any_of(call.seen, &sighting::redirects);
}

bool needs_own_connection(const stage& s, const call_record& r) {
    const bool may_follow_confirmed = (r.burst != 0 || r.what == verb::cached_read) &&
                                      (s.settings().confirmed_by != 0 || s.settings().min_replicas_acknowledging != 0 ||
                                       s.plan.shares.confirmed != 0);
    return may_follow_confirmed || follows_confirmed_write(s, r) || r.how != way::alone || r.options.apart ||
           r.options.confirmed_by != 0 || r.blocks() || s.most_confirmations_for(r) != 0 || s.replicas_may_answer(r) ||
           r.is_keyless();
}

}  // namespace valkeyxx::simulation::laws
