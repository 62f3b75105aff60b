// A part of the law "no harm": a plain connection runs the commands of a burst in their order, and a write that has
// failed never runs after a later one.
#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "laws/checks.hpp"
#include "laws/plain_connection.hpp"

namespace valkeyxx::simulation::laws {
namespace {

using namespace std::chrono_literals;

// apart() asks for another connection.
bool has_order(const stage& s, const call_record& r) {
    if (r.burst == 0 || r.options.apart || !r.succeeded() || s.replicas_may_answer(r)) return false;
    if (r.what == verb::cached_read) return stage::holds_tokens(r.key);
    return (r.what == verb::append || r.what == verb::read) && r.runs() == 1;
}

// After NOSCRIPT, the client has to keep the order by itself.
bool is_refusal(const sighting& at) {
    return !at.refusal.empty() && !at.refusal.starts_with("NOSCRIPT");
}

// The server has refused the one command, and accepted the other, which was sent before the client heard of that.
bool has_changed_its_answer(const stage& s, const call_record& earlier, const sighting& later) {
    return std::ranges::any_of(earlier.seen, [&](const sighting& at) {
        if (!is_refusal(at) || at.on != later.on || at.when > later.when) return false;
        const bool was_delayed = (s.history.during(set_of(at.by->index()), at.when, later.when) &
                                  (delays | writes_paused | far_away | broken)) != 0;
        return was_delayed || later.when <= at.reply_arrived().value_or(later.when) + s.plan.servers.far;
    });
}

// The write was refused, or it started while another one for its node still waited after a refusal.
bool has_met_refusal_of_writes(const stage& s, const call_record& write) {
    const auto is_for_node = [](const sighting& at) { return is_refusal(at) && !at.redirects(); };
    return std::ranges::any_of(s.calls.all(), [&](const call_record& r) {
        return r.number <= write.number && r.by == write.by && r.primary == write.primary && !r.reads() &&
               (!r.done || *r.done > write.started) && std::ranges::any_of(r.seen, is_for_node);
    });
}

// In a slot that moves, the write has had to start again, and the later call has gone on meanwhile. After TRYAGAIN, the
// write waits until its key and its record are at one node. The server keeps the order only among calls with records.
bool has_passed_in_moving_slot(const stage& s, const call_record& write, const call_record& later) {
    const auto has_got = [](const call_record& r, std::string_view code) {
        return std::ranges::any_of(r.seen, [code](const sighting& at) { return at.refusal.starts_with(code); });
    };
    if (has_got(write, "TRYAGAIN") && !later.seen.empty() && (later.reads() || !s.takes_effect_once(later)))
        return true;
    return later.reads() && has_got(later, "ASK") && has_got(write, "ASK") && has_got(write, "NOSCRIPT");
}

// A single server has become a replica. It has redirected the write, and a read that need not be fresh has used a
// connection with READONLY. Behind a load balancer, that connection may lead to any of the servers.
bool has_passed_at_demoted_server(const stage& s, const call_record& write, const call_record& later) {
    const sighting* const run = later.last_run();
    if (!s.plan.is_single_server() || !later.reads() || run == nullptr || !run->read_only) return false;
    const config& c = s.settings();
    if (later.options.read || later.options.at_most_stale || c.read_own_writes || c.max_staleness != 0ms) return false;
    return std::ranges::any_of(write.seen, [run](const sighting& at) { return at.redirects() && at.turn < run->turn; });
}

void judge_reversal(stage& s, const call_record& earlier, const call_record& later) {
    const sighting* const run = later.last_run();
    if (run != nullptr && has_changed_its_answer(s, earlier, *run)) return s.found.except(excuse::overtaken);
    // The law "recovery" judges that one of them has run in another deployment.
    const auto is_foreign = [](const call_record& r) { return std::ranges::any_of(r.seen, &sighting::foreign); };
    if (!s.plan.is_cluster() && is_foreign(earlier) != is_foreign(later)) return s.found.except(excuse::no_node_ids);
    if (has_passed_in_moving_slot(s, earlier, later) || has_passed_at_demoted_server(s, earlier, later))
        return s.found.except(excuse::overtaken);
    if (later.reads() && held_until(s, earlier)) return s.found.except(excuse::announced_failover);
    // A plain connection would not have run the write at all.
    if (later.reads() &&
        (s.history.during(s.nodes_for(earlier), earlier.started - pause_before_retry, *later.done) & refusing) != 0)
        return s.found.except(excuse::overtaken);
    // Only its next probe tells the client that the refusal has ended.
    if (later.reads() && later.what != verb::cached_read && has_met_refusal_of_writes(s, earlier))
        return s.found.except(excuse::overtaken);
    s.violates(symptom::out_of_order, later, "it has run before @" + std::to_string(earlier.number));
}

// No server may have seen it, so its reply tells where it belongs. The law "options" covers writes that had ended.
void check_cached_read(stage& s, const std::vector<const call_record*>& before, const call_record& read) {
    const auto seen = numbers_in(read.reply);
    for (const call_record* const write : before) {
        if (!write->writes() || *write->done < read.started || std::ranges::count(seen, write->number) != 0) continue;
        if (s.is_lost(*write)) return s.found.except(excuse::write_lost);
        return judge_reversal(s, *write, read);
    }
}

// Blocking commands have no order.
bool is_ordered_write(const call_record& r) {
    return r.by != party::other_client && (r.what == verb::set || r.what == verb::append || r.what == verb::push);
}

// The result of a write between MULTI and EXEC is that of EXEC. Null: there is none.
const call_record* result_of(const stage& s, const call_record& write) {
    if (write.how != way::queued || !write.succeeded()) return &write;
    const auto& all = s.calls.all();
    const auto exec = std::find_if(all.begin() + write.number, all.end(), [&write](const call_record& r) {
        return r.what == verb::exec && r.about == write.number;
    });
    return exec == all.end() ? nullptr : &*exec;
}

// If both were in progress at once, they have an order only within a burst or a pipeline. The rules for refusals decide
// about a run on a connection that the client still has.
bool must_run_first(const stage& s, const call_record& failed, const sighting& run, const call_record& later) {
    if (result_of(s, failed)->ended_before(later)) return true;
    const bool is_in_burst = failed.burst != 0 && failed.burst == later.burst;
    const bool is_in_pipeline = failed.how == way::pipeline && failed.batch == later.batch;
    return run.is_late && (is_in_pipeline || (is_in_burst && !failed.options.apart && !later.options.apart));
}

void check_failed_write(stage& s, const call_record& failed, const sighting& run) {
    const auto& all = s.calls.all();
    for (auto later = all.begin() + failed.number; later != all.end() && later->started <= run.when; ++later) {
        if (later->by != failed.by || later->key != failed.key || !is_ordered_write(*later)) continue;
        const sighting* const before = later->last_run();
        if (before == nullptr || before->by != run.by || before->turn >= run.turn) continue;
        const call_record* const result = result_of(s, *later);
        if (result == nullptr || !result->succeeded() || !must_run_first(s, failed, run, *later)) continue;
        if (s.settings().protocol == 2 || s.calls.has_lacked_client_rights(*before))
            return s.found.except(excuse::late_write);
        return s.violates(symptom::out_of_order, failed,
                          "it has failed, and has run at " + in_ms(run.when) + ", after " + s.calls.describe(*later));
    }
}

void check_failed_writes(stage& s) {
    for (const call_record& r : s.calls.all()) {
        const sighting* const run = is_ordered_write(r) ? r.last_run() : nullptr;
        const call_record* const result = run != nullptr ? result_of(s, r) : nullptr;
        if (result != nullptr && result->failure) check_failed_write(s, r, *run);
    }
}

}  // namespace

void check_order(stage& s) {
    check_failed_writes(s);
    std::map<call_number, std::vector<const call_record*>> bursts;
    for (const call_record& r : s.calls.all()) {
        if (!has_order(s, r)) continue;
        auto& before = bursts[r.burst];
        if (r.what == verb::cached_read) {
            check_cached_read(s, before, r);
            continue;
        }
        const call_record* const last = before.empty() ? nullptr : before.back();
        if (last != nullptr && (r.writes() || last->writes()) && r.last_run()->when < last->last_run()->when)
            judge_reversal(s, *last, r);
        before.push_back(&r);
    }
}

}  // namespace valkeyxx::simulation::laws
