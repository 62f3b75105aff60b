#include <algorithm>
#include <iterator>
#include <map>

#include "checks.hpp"

namespace valkeyxx::simulation {
namespace {

// Its place in the order of what took effect can be told.
bool has_its_place(const record& r) {
    return r.once && r.executions != 0 && r.caller != nobody_waits && r.more_keys.empty();
}

// It was submitted when the one before it waited in the client, and was run although that one had not left meanwhile.
bool overtook(const record& later, const record& earlier) {
    const arrival& run = later.first_executed;
    if (earlier.failure || !has_its_place(earlier) || earlier.first_execution < later.first_execution) return false;
    return std::none_of(earlier.arrivals.begin(), earlier.arrivals.end(),
                        [&](const arrival& a) { return a.when >= later.submitted && a.order < run.order; });
}

// A server may refuse one command and run the next, which is there already: nobody can help that. But a command must
// not leave while one before it, whose refusal is known, is still waiting in the client. (One that was sent on by MOVED
// or ASK does not wait, and may meet a connection that is still being made.)
bool left_behind(const record& earlier, const record& later, duration far) {
    const arrival& run = later.first_executed;
    const auto known = run.when - 2 * far;  // what was refused before this, the client knew of
    const auto next = std::find_if(earlier.arrivals.begin(), earlier.arrivals.end(),
                                   [known](const arrival& a) { return a.when >= known; });
    if (next == earlier.arrivals.begin() || next == earlier.arrivals.end()) return false;
    if (std::prev(next)->how != fate::refused) return false;
    return next->when > run.when + far || (next->node == run.node && next->order > run.order);
}

bool share_a_key(const record& a, const record& b) {
    return b.has_key(a.key) ||
           std::any_of(a.more_keys.begin(), a.more_keys.end(), [&](auto key) { return b.has_key(key); });
}

// Separate calls have an order for each key. The client cannot see that of an INCR, whose name ends in its number.
bool have_order(const record& a, const record& b) {
    if (a.pipeline != 0 && a.pipeline == b.pipeline) return true;
    return share_a_key(a, b) && a.what != operation::incr && b.what != operation::incr;
}

// Values and tokens end in the number of who wrote them.
bool tells_of(const std::string& reply, command_number writer) {
    const std::string mark = "#" + std::to_string(writer);
    for (auto at = reply.find(mark); at != std::string::npos; at = reply.find(mark, at + 1)) {
        const auto end = at + mark.size();
        if (end == reply.size() || reply[end] == ';' || reply[end] == ',') return true;
    }
    return false;
}

// `later`, number n, has run before `earlier`, or between two runs of it, and that can be seen. (A read that comes a
// second time, late, is nobody's.)
bool contradicts(const record& earlier, const record& later, command_number n) {
    if (changes_its_key(earlier.what)) {
        const auto seen = changes_its_key(later.what) ? later.first_counted : later.failure ? 0 : later.last_counted;
        return seen != 0 && seen < earlier.last_counted;
    }
    return changes_its_key(later.what) && (later.first_counted < earlier.first_counted || tells_of(earlier.reply, n));
}

}  // namespace

void check_explanation(world& w) {
    if (w.settings.client.repeat == repeat_policy::at_least_once) return;
    std::map<std::pair<std::uint32_t, std::uint16_t>, std::vector<command_number>> all;
    for (command_number n = 1; n <= w.commands.all().size(); ++n) {
        const record& r = w.commands.of(n);
        if (r.caller == nobody_waits || r.last_counted == 0 || r.several_slots) continue;
        if (!changes_its_key(r.what) && w.settings.replicas_may_answer()) continue;  // it has no order
        // On a single server, commands whose first keys are of different slots may have another key in common.
        all[{r.caller, w.settings.single ? std::uint16_t{0} : w.keys.keys()[r.key].slot}].push_back(n);
    }
    for (const auto& [whose, commands] : all) {
        for (std::size_t j = 1; j < commands.size(); ++j) {
            const record& later = w.commands.of(commands[j]);
            for (std::size_t i = 0; i < j; ++i) {
                const record& earlier = w.commands.of(commands[i]);
                if (earlier.failure) continue;  // it may have run at any time, once
                // The client has repeated it at a new primary, and the old one has won the slot back: with its data, or
                // while the first attempt was still on its way there.
                const arrival& last = earlier.arrivals.back();
                const bool split = w.nodes.data_was_lost() && last.node != later.first_executed.node;
                const bool delayed = last.when > earlier.done && last.node != earlier.first_executed.node;
                if (earlier.executions > 1 && (split || delayed)) continue;
                const bool one_exec = earlier.transaction != 0 && earlier.transaction == later.transaction;
                const bool together = one_exec || (earlier.pipeline != 0 && earlier.pipeline == later.pipeline);
                if (!together && earlier.done > later.submitted) continue;
                // EXEC runs all of it in order, or all of it twice.
                const bool wrong = one_exec ? !changes_its_key(earlier.what) && tells_of(earlier.reply, commands[j])
                                            : contradicts(earlier, later, commands[j]);
                if (wrong && share_a_key(earlier, later)) {
                    w.judgement.fail("no run in order explains this: " + w.commands.describe(commands[i]) +
                                     "; and after it " + w.commands.describe(commands[j]));
                }
            }
        }
    }
}

void check_order(world& w, bool prompt) {
    std::map<std::uint32_t, command_number> last_of_caller;
    std::map<std::pair<std::uint32_t, std::uint16_t>, std::vector<command_number>> batches;
    const auto fail = [&w](command_number first, command_number second) {
        w.judgement.fail("out of order: " + w.commands.describe(first) + "; and before it " +
                         w.commands.describe(second));
    };
    for (command_number n = 1; n <= w.commands.all().size(); ++n) {
        const record& r = w.commands.of(n);
        if (!has_its_place(r)) continue;
        if (r.behind != 0 && have_order(r, w.commands.of(r.behind)) && overtook(r, w.commands.of(r.behind)))
            fail(r.behind, n);
        if (r.batch != 0) {
            batches[{r.batch, w.keys.keys()[r.key].slot}].push_back(n);
            continue;
        }
        command_number& before = last_of_caller[r.caller];
        if (before != 0 && w.commands.of(before).first_execution > r.first_execution) fail(before, n);
        if (!r.failure) before = n;
    }
    if (!prompt) return;
    for (const auto& [slot, batch] : batches) {
        for (std::size_t j = 1; j < batch.size(); ++j) {
            const record& later = w.commands.of(batch[j]);
            for (std::size_t i = 0; i < j; ++i) {
                const record& earlier = w.commands.of(batch[i]);
                if (earlier.first_execution < later.first_execution || !have_order(earlier, later)) continue;
                if (left_behind(earlier, later, w.settings.far)) fail(batch[i], batch[j]);
            }
        }
    }
}

}  // namespace valkeyxx::simulation
