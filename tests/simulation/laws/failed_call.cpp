#include "laws/failed_call.hpp"

#include <algorithm>

namespace valkeyxx::simulation::laws {
namespace {

const call_record* last_success_before(const stage& s, const call_record& call) {
    for (call_number n = call.number - 1; n != 0; --n) {
        const call_record& r = s.calls.of(n);
        const bool alike = r.by == call.by && r.key == call.key && r.is_keyless() == call.is_keyless();
        if (!alike || !r.succeeded() || *r.done > call.started || r.how != way::alone) continue;
        const sighting* const run = r.last_run();
        if (run != nullptr && run->in_service) return &r;
    }
    return nullptr;
}

// It takes the connection of that write, so that it cannot overtake it.
bool follows_confirmed_write(const stage& s, const call_record& r) {
    const auto& all = s.calls.all();
    return std::any_of(all.begin(), all.begin() + r.number, [&](const call_record& earlier) {
        return &earlier != &r && earlier.by == r.by && earlier.key == r.key && earlier.done >= r.started &&
               s.most_confirmations_for(earlier) != 0;
    });
}

}  // namespace

failed_call::failed_call(const stage& of, const call_record& r)
    : run{of},
      call{r},
      failure{*r.failure},
      last_success{last_success_before(of, r)},
      began{r.started},
      ended{*r.done} {
    for (const sighting& at : r.seen) {
        if (!at.foreign && !at.refusal.empty()) nodes |= set_of(at.by->index());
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
    former_nodes = run.history.owners_of(r.key, known_since(), r.started) & ~nodes;
}

bool failed_call::has_retries() const {
    return call.how < way::session && !call.options.no_retry && call.options.target < aim::default_node &&
           call.what != verb::wait && call.what != verb::ping;
}

bool failed_call::may_be_repeated() const {
    if (!has_retries()) return false;
    // It had its reply, and only the confirmation is missing.
    if (failure.executed() == executed::yes && !run.takes_effect_once(call)) return false;
    if (call.options.repeatable || run.settings().repeat == repeat_policy::at_least_once) return true;
    return std::ranges::all_of(siblings, [this](const call_record* r) {
        if (call.reads() && call.how == way::pipeline && r->writes() && r->number > call.number) return false;
        const bool is_safe = r->what == verb::set && siblings.size() == 1;
        return r->reads() || r->what == verb::echo || is_safe || run.takes_effect_once(*r);
    });
}

bool failed_call::has_met_broken_connection() const {
    return !run.history.broken_connections(nodes | former_nodes, began, ended).empty();
}

bool failed_call::has_met_replaced_node(conditions in) const {
    const node_set replaced = run.history.replaced(known_since(), ended) & (nodes | former_nodes);
    return replaced != 0 && (run.history.during(replaced, began, ended) & in) != 0;
}

bool failed_call::was_redirected() const {
    return std::ranges::any_of(call.seen, &sighting::redirects);
}

bool failed_call::is_after(bool (*answer)(const sighting&), time_point since) const {
    const auto fits = [&](const sighting& at) { return answer(at) && at.when > since && at.when < ended; };
    return std::ranges::any_of(run.calls.all(),
                               [&](const call_record& r) { return std::ranges::any_of(r.seen, fits); });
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
