// Requests that are retried, or cannot be sent yet: how long they wait, and behind which others. docs/guarantees.md
// lists what callers can rely on.
#include <algorithm>
#include <chrono>
#include <new>
#include <utility>

#include "client/engine/engine.hpp"
#include "routing/retry/repeat_rule.hpp"

#include <valkeyxx/observer.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {

using namespace std::chrono_literals;

namespace {

error not_retried(const error& why) noexcept {
    try {
        return error{{.code = why.which(),
                      .text = why.text() + " (not retried, since a later command of its caller may have run)",
                      .server_code = std::string{why.server_code()}}};
    } catch (const std::bad_alloc&) {
        return why;
    }
}

// For the requests on a connection that has ended. The client itself closes connections, too, while it is open.
error as_lost(const error& why) {
    return why == errc::client_closed ? error{errc::connection_lost, why.text()} : why;
}

}  // namespace

// --- waiting ---------------------------------------------------------------------------------------------------------

void engine::wait(request& r, io::time_point until, bool alone) {
    waiting_.add(r, until, alone,
                 r.route.attempt.has_slot() ? router_.primary(r.route.attempt.slot()) : routing::no_node,
                 !router_.ready());
    r.move_to(request::place::waiting);
}

void engine::wait_untimed(request& r, bool alone) {
    waiting_.join(r, alone, r.route.attempt.has_slot() ? router_.primary(r.route.attempt.slot()) : routing::no_node,
                  !router_.ready());
    r.move_to(request::place::waiting);
}

bool engine::held_back(request& r) {
    if (waiting_.empty() || !r.route.attempt.leads_to_primary()) return false;
    if (waiting_.blocks(r)) {
        wait_behind(r);
        return true;
    }
    // The call that it follows may have been given up meanwhile.
    return r.facts().how == handling::once_script && waits_for_siblings(r);
}

void engine::wait_behind(request& r) {
    wait_untimed(r, true);  // a request that waits already determines whether it blocks others
}

void engine::resume(retry_queue::group& ready) noexcept {
    // Callers of a command that was split by a migration (TRYAGAIN) and is in flight again. Their other commands wait
    // for its reply, or they could run before it.
    std::vector<std::pair<const caller*, std::uint32_t>> split;
    const caller* given_up = nullptr;  // one of its commands has failed for lack of memory: the others must not run
    while (!ready.empty()) {
        request& r = ready.front();
        ready.pop_front();
        r.move_to(request::place::nowhere);
        if (r.order.caller != nullptr && r.order.caller == given_up) {
            no_memory(r, executed::no);
            continue;
        }
        try {
            if (r.order.late_write != 0 && !first_try_is_over(r, next_node_of(r))) continue;
            for (const auto& [whose, barrier] : split) {
                if (whose == r.order.caller) r.order.barrier = barrier;
            }
            if (waiting_.blocks(r)) {
                wait_behind(r);  // an earlier request went straight back to waiting
            } else if (!waits_for_siblings(r) && !waits_for_room_behind_others(r)) {
                r.order.early_reply.reset();
                const bool was_split = r.order.caller != nullptr && r.route.attempt.was_split();
                if (!was_split) {
                    begin(r);
                } else if (outlives(r, [&] { begin(r); }) && r.where() == request::place::in_flight) {
                    split.emplace_back(r.order.caller, barriers_.add(*r.wire.on, true));
                    watch_barriers();
                }
            }
        } catch (const std::bad_alloc&) {
            given_up = r.order.caller;
            no_memory(r, executed::no);
        }
    }
}

// --- the order of one caller's commands ------------------------------------------------------------------------------

void engine::watch_barriers() {
    waiting_.expect(retry_queue::expected::barriers, true);
}

void engine::come_back_first(request& r) {
    connection& c = *r.wire.on;
    if (c.in_flight() == 0) return;
    r.order.barrier = barriers_.add(c, r.route.attempt.was_split());
    watch_barriers();
}

void engine::note_departures() {
    for (const auto& d : router_.take_departures()) {
        const std::size_t place = place_of(d.from, false);
        writes_.slots_left(d.from);
        if (callers_ == 0 || place >= connections_.size() || !connections_[place]) continue;
        connection& c = *connections_[place];
        if (c.backlog() == 0 && c.limit().waiting().empty()) continue;
        barriers_.add(c, d.slots, stats_.commands);
        watch_barriers();
    }
}

void engine::pass_barriers() {
    while (const auto slots = barriers_.take_passed()) {
        if (barriers_.empty()) waiting_.expect(retry_queue::expected::barriers, false);
        for (const std::uint16_t slot : *slots) waiting_.let_pass(slot);
    }
}

bool engine::waits_for_siblings(request& r) {
    if (r.order.caller == nullptr || !r.route.attempt.leads_to_primary()) return false;
    if (once_ && !once_->order.empty()) wait_for_once_call(r);
    if (barriers_.empty()) return false;
    r.order.barrier = barriers_.before(r, router_.primary(r.route.attempt.slot()));
    if (r.order.barrier == 0) return false;
    wait_untimed(r, barriers_.hold(r.order.barrier, r.route.attempt.slot()));
    return true;
}

void engine::wait_for_once_call(request& r) {
    const request* const earlier = once_->order.before(r);
    if (earlier == nullptr) return;
    if (earlier->where() != request::place::in_flight && earlier->where() != request::place::queued) return;
    r.order.barrier = barriers_.add(*earlier->wire.on, true);
    watch_barriers();
}

void engine::send_apart(request& r, const routing::step& s) {
    if (r.order.caller != nullptr && !exclusive_.has_connection_for(r, s.node, s.reading)) {
        wait(r, io::clock::now() + policy_.max_delay, true);  // in the retry queue, where it blocks its siblings
        return;
    }
    const auto send = [&] { exclusive_.send(r, s.node, s.reading, s.asking); };
    if (r.order.caller == nullptr) {
        send();
        return;
    }
    barriers_.reserve();
    if (!outlives(r, send) || (r.where() != request::place::in_flight && r.where() != request::place::queued)) return;
    barriers_.add(*r.wire.on, r.order.caller, r.route.attempt.slot(), r.route.confirmation != nullptr ? r.number() : 0);
    watch_barriers();
}

// There are no barriers for such connections when a slot moves. So a command that starts late, after it has waited for
// room, finds out itself whether earlier ones for its slot are still at another node.
void engine::send_confirmed(request& r, routing::node_id node) {
    const bool is_first = r.order.caller != nullptr && r.route.attempt.leads_to_primary() && !r.route.last_error;
    if (is_first && !r.route.confirmation->may_send(r.route.attempt.slot(), node)) {
        wait(r, io::clock::now() + policy_.first_delay, true);
    } else {
        exclusive_.send(r, node, false, false);
    }
}

// After ASK, the node that is giving the slot away may accept a later command of the caller, and may do so for a long
// time while the other node cannot be reached.
void engine::send_ahead(request& r, const routing::step& s) {
    connection& c = connection_to(s.node, s.reading);
    const caller* const whose = r.order.caller;
    const std::uint16_t slot = r.route.attempt.slot();
    const std::uint64_t number = r.number();
    barriers_.reserve();
    c.submit(r, s.asking);
    barriers_.add(c, whose, slot, number);
    watch_barriers();
}

bool engine::runs_again(request& r, const reply_view& reply) noexcept {
    // The server keeps the order of calls that take effect once. What they replace cannot be sent: the bytes are those
    // of the first command only, or have a name behind them.
    if (!r.facts().info->has(command_flags::readonly) || r.facts().how == handling::once_script) {
        fail_overtaken(r);
        return false;
    }
    if (waiting_.earlier_of_caller(r, 0) == nullptr) return false;
    try {
        r.order.early_reply = std::make_unique<value>(reply);
    } catch (const std::bad_alloc&) {
        fail_overtaken(r);
        return false;
    }
    r.route.attempt.runs_again();
    count(r);
    proceed(r, [&] { wait_behind(r); });
    return true;
}

void engine::fail_overtaken(const request& r) noexcept {
    try {
        for (request* const e : waiting_.earlier_of_caller(r)) overtaken(*e);
    } catch (const std::bad_alloc&) {
        // Without memory for a list, finds them one at a time.
        std::uint64_t last = 0;
        while (request* const e = waiting_.earlier_of_caller(r, last)) {
            last = e->number();
            overtaken(*e);
        }
    }
}

void engine::unreadable(request& r, const error& why) noexcept {
    // Also if it only reads: the error is about what it has found before the earlier commands.
    if (r.order.caller != nullptr && r.order.caller->waiting != 0) fail_overtaken(r);
    fail(r, why, why == errc::out_of_memory ? executed::yes : executed::unknown);
}

void engine::timed_out_on_its_way(request& r) noexcept {
    const bool careful = config_.repeat != repeat_policy::at_least_once;
    if (!careful || r.order.caller == nullptr || routing::second_run_of(r.facts()) == routing::second_run::reads)
        return;
    r.order.caller->has_timed_out(r.number(), slot_for_order(r));
    if (r.order.caller->waiting != 0) fail_overtaken(r);
}

bool engine::is_overtaken(request& r) {
    if (r.order.caller == nullptr || r.facts().how == handling::once_script)
        return false;  // the server keeps their order
    if (!r.order.caller->may_have_written_after(r.number(), slot_for_order(r))) return false;
    fail(r, not_retried(*r.route.last_error), executed::no);
    return true;
}

std::uint16_t engine::slot_for_order(const request& r) const noexcept {
    return one_shard() && r.facts().route != key_route::slot ? slot_count : r.facts().slot;
}

void engine::overtaken(request& r) noexcept {
    if (r.order.early_reply) {  // the commands before it have failed by now
        waiting_.remove(r);
        finished(r, nullptr);
        r.on_reply(*r.order.early_reply);
    } else if (r.route.last_error && r.facts().how != handling::once_script) {  // the server keeps the order of those
        waiting_.remove(r);
        fail(r, not_retried(*r.route.last_error), executed::no);
    }
}

// --- connections that have ended -------------------------------------------------------------------------------------

void engine::unsent(request& r, const error& why) noexcept {
    late_number none{};
    const routing::loss loss{
        .no_way = why == errc::cannot_connect, .by_client = why == errc::client_closed, .bytes = r.bytes().size()};
    const connection_end end{.why = why, .node = routing::no_node, .client_id = 0, .since = {}, .by_server = true};
    proceed(r, [&] { lost(r, loss, end, none); });
}

std::vector<routing::unanswered> engine::which_may_repeat(std::span<const casualty> all) const {
    std::vector<routing::unanswered> sent;
    for (const casualty& c : all) {
        if (!c.sent) continue;
        const request& r = *c.who;
        const bool allowed = r.own().repeatable();
        const bool written_after =
            r.order.caller != nullptr && r.order.caller->may_have_written_after(r.number(), slot_for_order(r));
        auto again = routing::second_run_of(r.facts());
        if (written_after && again != routing::second_run::skipped) again = routing::second_run::shows;
        sent.push_back({.caller = r.order.caller,
                        .slot = r.facts().slot,
                        .other_slots = one_shard() && r.facts().route != key_route::slot,
                        .again = allowed && again == routing::second_run::shows ? routing::second_run::same : again,
                        .allowed = allowed});
    }
    routing::decide_repeats(sent);
    return sent;
}

void engine::lost(std::span<const casualty> all, const connection_end& how) noexcept {
    const bool careful = config_.repeat != repeat_policy::at_least_once;
    if (careful) {
        // Before one of them waits for a retry itself.
        for (const casualty& c : all) {
            const bool waited_for = c.sent && c.who->order.caller != nullptr && c.who->order.caller->waiting != 0;
            if (waited_for && !c.who->facts().info->has(command_flags::readonly)) fail_overtaken(*c.who);
        }
    }
    std::vector<routing::unanswered> sent;
    try {
        if (careful) sent = which_may_repeat(all);
    } catch (const std::bad_alloc&) {
        for (const casualty& c : all) no_memory(*c.who, c.sent ? executed::unknown : executed::no);
        return;
    }
    auto decided = sent.begin();
    late_number late{};
    // The server is asked until one second after the last deadline, so a command whose deadline passes ends with
    // timed_out.
    for (const casualty& c : all) late.until = std::max(late.until, c.who->deadline());
    if (late.until < io::time_point::max() - 1s) late.until += 1s;
    for (const casualty& c : all) {
        routing::loss l{.sent = c.sent,
                        .cut_off = c.begun && how.by_server,
                        .served = how.served,
                        .no_way = how.why == errc::cannot_connect,
                        .bytes = c.who->bytes().size()};
        if (c.sent && careful) {
            l.repeatable = decided->may_repeat;
            l.on_its_way = !how.by_server && decided->again != routing::second_run::reads &&
                           decided->again != routing::second_run::skipped;
            ++decided;
        }
        try {
            lost(*c.who, l, how, late);
        } catch (const std::bad_alloc&) {
            no_memory(*c.who, c.sent ? executed::unknown : executed::no);
        }
    }
}

void engine::lost(request& r, const routing::loss& how, const connection_end& end, late_number& late) {
    if (closed_) {
        fail(r, error{errc::client_closed, "the client was closed before the reply arrived"},
             how.sent ? executed::unknown : executed::no);
        return;
    }
    const bool shut_out = !how.sent && end.why.which() == errc::authentication_failed;
    // else the refused credentials are the better reason
    if (shut_out || !r.route.attempt.was_shut_out()) r.route.last_error = as_lost(end.why);
    if (r.route.attempt.at() != routing::no_node) ++tally(r.route.attempt.at()).errors;
    routing::retry_policy policy = policy_for(r);
    // A connection that the client itself has closed does not count as a failure of the command.
    const bool own_doing = end.by_user || end.why == errc::client_closed;
    if (own_doing && !how.sent) policy.retries = policy.retries | retry_on::connection;
    const routing::node_id from = r.route.attempt.at();
    const routing::step s =
        shut_out ? r.route.attempt.on_shut_out(router_, policy) : r.route.attempt.on_lost(how, router_, policy);
    writes_.sent_again(r, from, s);
    if (shut_out) look_for_special();  // a named replica may have lost its reads
    if (s.act == routing::action::wait) {
        ++stats_.retries;
        reporter_.retried(r, end.why);
    }
    if (!s.late) {
        perform(r, s);
        return;
    }
    if (late.number == 0) late.number = late_writes_.add(end, late.until);
    if (r.order.late_write != 0)
        late_writes_.join(late.number, r.order.late_write);  // an earlier attempt may still arrive, too
    r.order.late_write = late.number;
    updater_->want(io::clock::now());
    if (first_try_is_over(r, next_node_of(r))) perform(r, s);
}

routing::node_id engine::next_node_of(const request& r) const noexcept {
    return r.route.attempt.has_slot() ? router_.primary(r.route.attempt.slot()) : r.route.attempt.at();
}

bool engine::first_try_is_over(request& r, routing::node_id next) {
    const auto state = late_writes_.before(r.order.late_write, next);
    if (state == late_writes::state::elsewhere) return true;  // checked again before the next attempt
    if (state == late_writes::state::prevented) {
        r.order.late_write = 0;
        return true;
    }
    if (state == late_writes::state::open) {
        wait_untimed(r, true);
        return false;
    }
    r.order.late_write = 0;
    fail(
        r,
        error{errc::connection_lost,
              "the connection was lost before the reply arrived; it is not repeated, since the first attempt may still "
              "reach the server; the last error was: " +
                  r.route.last_error->text()},
        executed::unknown);
    return false;
}

}  // namespace valkeyxx::clients
