// The law "order": for each key, the calls of one asynchronous client, pipeline or thread take effect in the order of
// their start.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "key_order.hpp"
#include "laws/checks.hpp"

namespace valkeyxx::simulation::laws {
namespace {

bool asks_for_order(const stage& s, const call_record& r) {
    return r.by != party::other_client && (r.reads() || r.writes()) && !r.blocks() && !s.replicas_may_answer(r);
}

// A command that blocks takes its pipeline to a connection of its own.
bool is_apart(const stage& s, const call_record& r) {
    if (r.options.apart || r.how >= way::session) return true;
    for (call_number n = r.number; r.how == way::pipeline && s.calls.knows(n) && s.calls.of(n).batch == r.batch; ++n) {
        if (s.calls.of(n).blocks()) return true;
    }
    return false;
}

bool have_order(const stage& s, const call_record& earlier, const call_record& later) {
    if (earlier.by != later.by || (s.plan.synchronous && earlier.thread != later.thread)) return false;
    if (earlier.batch == later.batch) return true;
    return !is_apart(s, earlier) && !is_apart(s, later);
}

// Both were sent again, and only the earlier one has arrived.
bool is_repeat_cut_short(const stage& s, const call_record& later, const key_run& of_earlier) {
    if (!later.failure || !s.may_run_twice(later)) return false;
    return *later.done + s.plan.round_trip() >= of_earlier.when ||
           s.history.during(set_of(of_earlier.by->index()), *later.done, of_earlier.when) != 0;
}

void judge_reversal(stage& s, const reversal& found) {
    const call_record& earlier = s.calls.of(found.earlier);
    const call_record& later = s.calls.of(found.later);
    if (!have_order(s, earlier, later)) return;
    // A transaction that may be repeated runs again as a whole, and its reads see what has run since.
    if (earlier.how == way::transaction && earlier.reads() && earlier.runs() > 1 && s.may_run_twice(earlier)) return;
    if (is_unstoppable(s.servers, found)) return s.found.except(excuse::late_write);
    if (earlier.writes() && is_repeat_cut_short(s, later, found.of_earlier))
        return s.found.except(excuse::repeat_cut_short);
    s.violates(symptom::out_of_order, earlier,
               "it has run at " + in_ms(found.of_earlier.when) + ", after " + s.calls.describe(later));
}

// No server may have seen it, so its reply tells where it belongs. The law "options" covers writes that had ended.
void check_cached_read(stage& s, const std::vector<key_call>& calls, const call_record& read) {
    const auto seen = numbers_in(read.reply);
    for (const key_call& each : calls) {
        const call_record& write = s.calls.of(each.number);
        const bool is_earlier = write.number < read.number;
        if (!write.writes() || write.ended_before(read) || read.ended_before(write)) continue;
        if (!(is_earlier ? have_order(s, write, read) : have_order(s, read, write))) continue;
        const bool is_seen = std::ranges::count(seen, write.number) != 0;
        if (is_seen && !is_earlier)
            return s.violates(symptom::out_of_order, read, "it has seen the later " + s.calls.describe(write));
        if (is_seen || !is_earlier || !write.succeeded() || !stage::holds_tokens(read.key)) continue;
        const auto is_foreign = [](const call_record& r) { return std::ranges::any_of(r.seen, &sighting::foreign); };
        if (is_foreign(write) || is_foreign(read)) continue;  // The law "recovery" judges that.
        if (s.is_lost(write)) return s.found.except(excuse::write_lost);
        return s.violates(symptom::out_of_order, read, "it has not seen " + s.calls.describe(write));
    }
}

key_call as_key_call(const call_record& r) {
    key_call c{.number = r.number,
               .writes = r.writes(),
               .succeeded = r.succeeded(),
               .done = r.done.value_or(time_point::max()),
               .runs = {}};
    for (const sighting& at : r.seen) {
        if (!at.ran) continue;
        c.runs.push_back({.turn = at.turn,
                          .when = at.when,
                          .by = at.by,
                          .counts = at.has_key,
                          .is_late = at.is_late,
                          .was_reset = at.on && at.on->was_reset_by_client(),
                          .recorded = at.recorded});
    }
    return c;
}

}  // namespace

void check_order(stage& s) {
    std::vector<std::vector<key_call>> by_key(s.servers.keys.keys().size());
    std::vector<const call_record*> cached_reads;
    for (const call_record& r : s.calls.all()) {
        if (!asks_for_order(s, r) || r.what == verb::remove_nothing) continue;
        s.found.check(law::order);
        if (r.what == verb::cached_read) {
            if (r.succeeded()) cached_reads.push_back(&r);
            continue;
        }
        by_key[r.key].push_back(as_key_call(r));
        if (r.what == verb::read_many && !s.plan.is_cluster()) by_key[s.key_beside(r.key)].push_back(as_key_call(r));
    }
    for (const call_record* const read : cached_reads) check_cached_read(s, by_key[read->key], *read);
    for (auto& calls : by_key) find_reversals(std::move(calls), [&s](const reversal& r) { judge_reversal(s, r); });
}

}  // namespace valkeyxx::simulation::laws
