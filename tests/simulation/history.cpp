#include "history.hpp"

#include <algorithm>
#include <array>

#include "servers/refusals.hpp"

namespace valkeyxx::simulation {

std::string_view to_string(operation what) noexcept {
    static constexpr std::array<std::string_view, 9> names{"GET",  "SET",  "APPEND", "INCR", "DEL",
                                                           "MGET", "PING", "DBSIZE", "MSET"};
    return names[static_cast<std::size_t>(what)];
}

std::string history::describe(command_number n) const {
    const record& r = of(n);
    const auto ms = [](time_point t) {
        return std::to_string(std::chrono::duration<double, std::milli>(t - scheduler::start).count());
    };
    std::string keys = std::to_string(r.key);
    for (const std::size_t other : r.more_keys) keys += "," + std::to_string(other);
    std::string text = "#" + std::to_string(n) + " " + std::string{to_string(r.what)} + " key " + keys + " caller " +
                       std::to_string(r.caller) + " batch " + std::to_string(r.batch) + ", submitted " +
                       ms(r.submitted) + ", deadline " + ms(r.deadline);
    if (r.completions != 0) text += ", done " + ms(r.done);
    if (r.failure) {
        static constexpr std::array<const char*, 3> ran{"no", "unknown", "yes"};
        text += ", failed: " + r.failure->message() + " [executed " +
                ran[static_cast<std::size_t>(r.failure->executed())] + "]";
    } else if (r.completions != 0) {
        text += ", reply '" + r.reply.substr(0, 60) + "'";
    }
    return text + ", arrived " + std::to_string(r.arrivals.size()) + " times, executed " +
           std::to_string(r.runs.size()) + " times";
}

void history::arrived(command_number n, int node, bool recorded) {
    if (!known(n)) return;
    record& r = of(n);
    r.recorded = recorded;
    r.arrivals.push_back({.when = scheduler::now(), .node = node});
    if (r.redirects != 0 && r.sent_on_to == node) ++(r.asked ? r.followed_ask : r.followed_moved);
    // It could not go where it was sent, and begins again.
    if (r.sent_on_to != node) r.redirects = 0;
}

void history::unasked(command_number n, int node) {
    if (!known(n) || !of(n).asked || of(n).sent_on_to != node || of(n).all_redirects > redirects_at_once) return;
    // A MOVED for its key has named the same node meanwhile. So the client may have routed it again after a wait.
    constexpr std::chrono::milliseconds time_to_arrive{20};
    const auto moved = last_moved_.find({of(n).key, node});
    if (moved != last_moved_.end() && moved->second + time_to_arrive >= of(n).submitted) return;
    verdict_.fail("ASK was followed without ASKING: " + describe(n));
}

void history::redirected(command_number n, int to_node, bool ask) {
    if (known(n) && !ask) last_moved_[{of(n).key, to_node}] = scheduler::now();
    if (!known(n)) return;
    record& r = of(n);
    r.sent_on_to = to_node;
    r.asked = ask;
    r.arrivals.back().is_accepted = false;
    r.most_redirects = std::max(r.most_redirects, ++r.redirects);
    ++r.all_redirects;
}

bool history::was_told(command_number n, const std::string& why) const {
    const record& r = of(n);
    return r.refusal == why || r.own_error == why || (r.transaction != 0 && told_to_nobody_.contains(why));
}

void history::note_error(std::string_view text) {
    last_errors_.insert_or_assign(std::string{text.substr(0, text.find(' '))}, scheduler::now());
}

bool history::was_said(std::string_view text, time_point since) const {
    const auto last = last_errors_.find(text.substr(0, text.find(' ')));
    return last != last_errors_.end() && last->second >= since;
}

std::shared_ptr<void> history::run_together(const std::vector<command_number>& all) {
    if (records_.empty()) return nullptr;  // the callers of this run do not number their commands
    const command_number first = all.empty() || !known(all.front()) ? 0 : of(all.front()).transaction;
    const auto belongs = [&](std::size_t i) { return all[i] == first + i && of(all[i]).transaction == first; };
    bool whole = first != 0;
    for (std::size_t i = 0; whole && i < all.size(); ++i) whole = known(all[i]) && belongs(i);
    const auto next = static_cast<command_number>(first + all.size());
    if (!whole || (known(next) && of(next).transaction == first)) {
        verdict_.fail("EXEC runs a part of a transaction, or somebody else's commands with it" +
                      (known(all.empty() ? 0 : all.front()) ? ": " + describe(all.front()) : std::string{}));
    }
    together_ = true;
    return {this, [this](void*) { together_ = false; }};
}

void history::told(command_number n, const std::string& why) {
    if (!known(n)) return;
    of(n).refusal = why;
    of(n).arrivals.back().is_accepted = false;
    of(n).own_error = why;
}

void history::asked_for_more(command_number n) {
    if (!known(n)) return;
    record& r = of(n);
    r.redirects = 0;
    ++r.all_redirects;
    r.arrivals.back().is_accepted = false;
}

void history::refused(command_number n, const std::string& why) {
    if (!known(n)) {
        told_to_nobody_.insert(why);
        return;
    }
    note_error(why);
    record& r = of(n);
    r.redirects = 0;
    r.asked = false;  // the next attempt begins again, perhaps at the same node
    // A client follows it like any other, and finds nobody.
    const bool dead_end = why.starts_with("MOVED ");
    if (dead_end) ++r.all_redirects;
    r.arrivals.back().is_accepted = false;
    if (!dead_end && !why.starts_with("TRYAGAIN ") && !passes(why)) r.refusal = why;
}

std::uint64_t history::executed(command_number n, std::int64_t result, key_run how) {
    if (!known(n)) return 0;
    record& r = of(n);
    executions_.push_back({n, result});
    const std::uint64_t number = executions_.size();
    how.turn = number;
    how.recorded = r.recorded;
    r.runs.push_back(how);
    r.unguarded = r.transaction != 0 && !together_;
    r.result = result;
    r.redirects = 0;
    if (r.runs.size() > 1 && r.once && !r.recorded) verdict_.fail("a command took effect twice: " + describe(n));
    if (r.failure && r.failure->executed() == executed::no && !r.only_read()) {
        verdict_.fail("a command that was said not to have run takes effect: " + describe(n));
    }
    return number;
}

}  // namespace valkeyxx::simulation
