// The order of the calls for each key. The engine serves all callers as one asynchronous client.
#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checks.hpp"
#include "key_order.hpp"

namespace valkeyxx::simulation {
namespace {

// Of a command that a cluster gets in parts, the servers can tell only the part with its first key.
std::set<std::size_t> keys_with_order(const world& w, const record& r) {
    if (r.what == operation::ping || r.what == operation::dbsize) return {};
    if (!changes_its_key(r.what) && w.settings.replicas_may_answer()) return {};
    std::set<std::size_t> keys{r.key};
    for (const std::size_t other : r.more_keys) {
        if (w.settings.single || w.keys.keys()[other].slot == w.keys.keys()[r.key].slot) keys.insert(other);
    }
    return keys;
}

void judge_reversal(world& w, const reversal& found, bool prompt) {
    const record& earlier = w.commands.of(found.earlier);
    const record& later = w.commands.of(found.later);
    if (earlier.stream != later.stream && earlier.done >= later.submitted) return;
    const bool repeats = w.settings.client.repeat == repeat_policy::at_least_once;
    if (is_unstoppable(w, found)) return;
    // A transaction that may be repeated runs again as a whole, and its reads see what has run since.
    if (repeats && earlier.transaction != 0 && !changes_its_key(earlier.what) && earlier.runs.size() > 1) return;
    // Both were sent again, and only the earlier one has arrived.
    const bool was_open = !prompt || later.done + w.settings.far >= found.of_earlier.when;
    if (repeats && changes_its_key(earlier.what) && later.failure && was_open) return;
    w.judgement.fail("out of order: " + w.commands.describe(found.earlier) + "; and before it " +
                     w.commands.describe(found.later));
}

}  // namespace

void check_order(world& w, bool prompt) {
    std::vector<std::vector<key_call>> by_key(w.keys.keys().size());
    for (command_number n = 1; n <= w.commands.all().size(); ++n) {
        const record& r = w.commands.of(n);
        for (const std::size_t key : keys_with_order(w, r)) {
            by_key[key].push_back({.number = n,
                                   .writes = changes_its_key(r.what),
                                   .succeeded = !r.failure,
                                   .done = r.done,
                                   .runs = r.runs});
        }
    }
    for (auto& calls : by_key)
        find_reversals(std::move(calls), [&](const reversal& found) { judge_reversal(w, found, prompt); });
}

}  // namespace valkeyxx::simulation
