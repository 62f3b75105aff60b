#include "key_order.hpp"

#include <algorithm>

#include "world.hpp"

namespace valkeyxx::simulation {
namespace {

// The reply to a late run reaches the caller only through a record. With a record, the first run stays too.
void keep_delivered_run(key_call& read) {
    std::erase_if(read.runs, [&read](const key_run& r) {
        return !read.succeeded || r.when > read.done || (r.is_late && !r.recorded);
    });
    if (read.runs.size() < 2) return;
    read.runs.erase(read.runs.begin() + (read.runs.back().recorded ? 1 : 0), read.runs.end() - 1);
}

// A client cannot stop what is on its way to a node that it has left for another one.
bool are_on_same_data(const key_run& first, const key_run& second) {
    return first.by == second.by || (first.counts && second.counts && !second.is_late);
}

void compare(const key_call& earlier, const key_call& later, const std::function<void(const reversal&)>& judge) {
    for (const key_run& second : earlier.runs) {
        const key_run& first = later.runs.back();  // A B A B is in order
        if (first.turn > second.turn || !are_on_same_data(first, second)) continue;
        // The read has seen the first run. A write with a record runs again only if a failover has lost both writes.
        const bool has_run_before = earlier.runs.front().turn < first.turn;
        if (has_run_before && (!later.writes || second.recorded)) continue;
        judge({.earlier = earlier.number, .later = later.number, .of_earlier = second, .of_later = first});
    }
}

void compare_read(const key_call& read, const key_call& write, const std::function<void(const reversal&)>& judge) {
    const key_run& second = read.runs.back();
    // A write with a record runs again only on data that lacks its first run.
    const key_run& last = write.runs.back();
    if (last.recorded && last.by == second.by && last.turn >= second.turn && write.runs.front().by != last.by) return;
    for (const key_run& first : write.runs) {
        // So does a read with a record, and that data lacks the writes after it too.
        const key_run& lost = read.runs.front();
        if (lost.recorded && lost.by == first.by && lost.turn < first.turn && first.by != second.by) continue;
        if (first.turn < second.turn && are_on_same_data(first, second))
            judge({.earlier = read.number, .later = write.number, .of_earlier = second, .of_later = first});
    }
}

}  // namespace

bool is_unstoppable(const world& w, const reversal& found) {
    const bool has_resp3 = w.settings.client.protocol == 3 && w.settings.knows_hello;
    return found.of_earlier.is_late && found.of_earlier.was_reset &&
           (!has_resp3 || w.commands.lacked_client_rights(found.of_later.when));
}

void find_reversals(std::vector<key_call> calls, const std::function<void(const reversal&)>& judge) {
    for (key_call& c : calls) {
        if (!c.writes) keep_delivered_run(c);
    }
    std::erase_if(calls, [](const key_call& c) { return c.runs.empty(); });
    std::uint64_t last_turn = 0;  // of the calls before `later`
    for (auto later = calls.begin(); later != calls.end(); ++later) {
        const bool is_after_all = later->runs.front().turn > last_turn;
        last_turn = std::max(last_turn, later->runs.back().turn);
        for (auto earlier = calls.begin(); !is_after_all && earlier != later; ++earlier) {
            if (earlier->writes) {
                compare(*earlier, *later, judge);
            } else if (later->writes) {
                compare_read(*earlier, *later, judge);
            }
        }
    }
}

}  // namespace valkeyxx::simulation
