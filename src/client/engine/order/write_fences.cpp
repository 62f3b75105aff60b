#include "client/engine/order/write_fences.hpp"

#include <algorithm>
#include <chrono>
#include <new>
#include <utility>
#include <vector>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "routing/own_queries.hpp"
#include "routing/retry/repeat_rule.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

// How often an exclusive connection with writes that were given up is looked at, and a busy server is asked again.
constexpr std::chrono::milliseconds between_fence_checks{100};
// TCP has given up a closed connection long before.
constexpr std::chrono::minutes longest_fence{30};
constexpr std::chrono::minutes between_sweeps{1};
// Between two checks, the requests behind fences are woken so often, and after that until so many have been woken.
constexpr std::size_t usual_wakes = 4;
constexpr std::size_t most_woken = 128;
constexpr const char* is_not_identified =
    "the server's answer does not identify the connection; behind NAT or a load balancer, that needs the right to INFO";

bool is_write(const request& r) noexcept {
    return r.is_from_user() && routing::may_have_effect(r.facts());
}

bool may_be_repeated_late(const request& r) noexcept {
    const bool is_repeatable = r.facts().repeatable || r.own().repeatable();
    return is_repeatable && !routing::only_reads(r.facts()) && r.facts().how != handling::once_script;
}

// The write behind a fence may then be its own.
bool has_had_failure(const request& r) noexcept {
    return r.route.last_error || r.order.may_arrive;
}

// @param is_closed  the connection of the fence
bool is_concerned(const request& r, bool is_closed) noexcept {
    return routing::may_have_effect(r.facts()) || r.facts().route == key_route::slot ||
           routing::spans_slots(r.facts()) || (is_closed && r.order.may_arrive);
}

// The script in place of a command need not name all its keys.
std::vector<routing::order_key> slots_of(const request& r) {
    if (r.is_wrapped()) return {routing::keys_reached_by(r.facts())};
    return routing::slots_reached_by(r.facts(), r.bytes());
}

}  // namespace

bool write_fences::fence::is_answered() const noexcept {
    const auto c = on.open();
    return !c || writes.are_answered(c->oldest()) || c->in_flight() == 0;
}

auto write_fences::find(const connection& on) noexcept -> position {
    const auto found = by_connection_.find(&on);
    return found != by_connection_.end() && found->second->on.is(on) ? found->second : all_.end();
}

auto write_fences::add(connection& on, const request& write) -> fence& {
    auto f = find(on);
    if (f == all_.end()) {
        nodes_.try_emplace(on.node());
        f = all_.insert(f, {.number = ++fences_made_,
                            .key = &on,
                            .on = connection_mark{on},
                            .node = on.node(),
                            .passed_by = engine_.counters().commands,
                            .client = {on.client_id(), on.greeting().sure_run_id(), on.own_address()}});
        try {
            shared_.emplace(f->number, f);
            by_connection_.insert_or_assign(&on, f);
        } catch (const std::bad_alloc&) {
            lift(f);
            throw;
        }
        follow_server(*f);
    }
    if (write.facts().how != handling::blocks) move_in_index(*f, f->node, 0);
    const auto slots = slots_of(write);
    for (const routing::order_key slot : slots) {
        if (by_slot_.contains(f->key_for(slot))) continue;
        f->slots.push_back(slot);
        by_slot_.emplace(f->key_for(slot), &*f);
    }
    f->writes.add(slots, write.position, on.oldest(), engine_.counters().commands);
    return *f;
}

void write_fences::move_in_index(fence& f, routing::node_id node, std::uint64_t passed_by) noexcept {
    if (node == f.node && passed_by == f.passed_by) return;
    for (const routing::order_key slot : f.slots) {
        auto entry = by_slot_.extract(f.key_for(slot));
        if (entry) entry.key() = {node, slot, passed_by, f.number};  // It is missing if there was no memory.
        by_slot_.insert(std::move(entry));
    }
    f.node = node;
    f.passed_by = passed_by;
}

// No fence becomes `shared` again.
void write_fences::place(fence& f, routing::node_id node, state now) noexcept {
    if (f.now == state::shared && now != state::shared) shared_.erase(f.number);
    count(f, false);
    move_in_index(f, node, f.passed_by);
    f.now = now;
    count(f, true);
}

void write_fences::count(const fence& f, bool is_added) noexcept {
    at_node& at = nodes_.find(f.node)->second;
    if (f.now != state::shared) is_added ? ++at.standing : --at.standing;
    if (f.now == state::closed) is_added ? ++at.closed : --at.closed;
}

// All requests that wait look at the fences again. If they are many and fences keep changing, they do so only at the
// next check.
void write_fences::wake_waiting() noexcept {
    if (const auto now = io::clock::now(); now >= woken_until_) {
        wakes_ = woken_ = 0;
        woken_until_ = now + between_fence_checks;
    }
    if (++wakes_ <= usual_wakes || woken_ < most_woken) {
        woken_ += engine_.order().wake_line(retry_queue::fence);
    } else {
        owes_wake_ = true;
        look_soon();
    }
}

void write_fences::look_soon() noexcept {
    if (!scheduled()) engine_.timers().add(*this, io::clock::now() + between_fence_checks);
}

void write_fences::wait_for_replies(fence& f) noexcept {
    const auto now = io::clock::now();
    place(f, f.node, state::exclusive);
    f.is_watched = true;
    f.close_at = now + engine_.settings().connect_timeout;
    look_soon();
    engine_.health().review(f.node);
}

void write_fences::server_is_at(routing::node_id node, std::string run_id) {
    lift_outdated();
    if (!run_id.empty()) nodes_.try_emplace(node);
    moved_to_ = node;
    moved_server_ = std::move(run_id);
    for (fence& f : all_) follow_server(f);
}

void write_fences::follow_server(fence& f) noexcept {
    if (moved_server_.empty() || f.client.run_id != moved_server_ || f.node == moved_to_) return;
    const routing::node_id before = f.node;
    place(f, moved_to_, f.now == state::asking ? state::closed : f.now);
    if (f.now == state::shared) wait_for_replies(f);
    engine_.health().review(before);
    engine_.health().review(f.node);
    engine_.order().wake_line(retry_queue::fence);
}

// The requests are routed at the end of the turn, since a connection may be on the stack.
void write_fences::lift(position f) noexcept {
    const routing::node_id node = f->node;
    const bool has_held = f->now != state::shared || f->is_watched;
    count(*f, false);
    shared_.erase(f->number);
    for (const routing::order_key slot : f->slots) by_slot_.erase(f->key_for(slot));
    if (const auto latest = by_connection_.find(f->key); latest != by_connection_.end() && latest->second == f)
        by_connection_.erase(latest);
    all_.erase(f);
    if (!has_held || engine_.closed()) return;
    engine_.health().review(node);
    wake_waiting();
}

void write_fences::lift_outdated() noexcept {
    for (auto next = shared_.begin(); next != shared_.end();) {
        if (const position f = next++->second; f->is_answered()) lift(f);
    }
    if (engine_.called_at() < next_sweep_) return;
    next_sweep_ = engine_.called_at() + between_sweeps;
    const auto old = engine_.called_at() - longest_fence;
    for (auto next = all_.begin(); next != all_.end();) {
        if (const auto f = next++; f->now == state::closed && f->close_at < old) lift(f);
    }
}

// --- connections that are open ---

bool write_fences::given_up(const request& r, giving_up why) noexcept try {
    connection& on = *r.wire.on;
    if (!is_write(r)) return on.has_one_user() && r.terms().like_shared && keeps_open(on);
    fence& f = add(on, r);
    if (!on.has_one_user() || !r.terms().like_shared) return false;  // the connection is closed next
    if (f.now != state::exclusive) f.last_passing = r.leases() != nullptr ? engine_.counters().commands : r.number();
    wait_for_replies(f);
    if (why == giving_up::expired) engine_.updater().want(io::clock::now());  // a silent node may have been replaced
    return true;
} catch (const std::bad_alloc&) {
    has_gap_ = true;
    warn(r.wire.on->node(), base::no_memory(executed::no));
    return false;
}

// The connection counts until it has answered everything.
bool write_fences::keeps_open(const connection& on) noexcept {
    const auto f = find(on);
    if (f == all_.end() || f->now != state::exclusive || f->is_answered()) return false;
    f->writes.add({}, on.next() - 1, on.oldest(), 0);
    return true;
}

bool write_fences::precede(const command_facts& command) const noexcept {
    const routing::order_key keys = routing::keys_reached_by(command);
    return has_gap_ || std::ranges::any_of(shared_, [&](const auto& each) {
               const fence& f = *each.second;
               return !f.is_answered() && f.writes.precede({&keys, 1}, f.on.open()->oldest());
           });
}

void write_fences::got_replies(const connection& on) noexcept {
    const auto f = find(on);
    if (f != all_.end() && f->is_watched) f->is_answered() ? lift(f) : wake_waiting();
}

void write_fences::answered(const connection& on) noexcept {
    if (const auto f = find(on); f != all_.end()) lift(f);
}

void write_fences::on_due(io::time_point now) {
    const auto is_due = [&](const fence& f) {
        if (!f.is_watched) return false;
        const bool is_over = f.now == state::exclusive && (now >= f.close_at || !engine_.router().is_primary(f.node));
        return f.is_answered() || (is_over && !f.on.open()->held() && !f.on.open()->is_read_directly());
    };
    std::vector<std::shared_ptr<connection>> overdue;  // The end of one may change other fences.
    for (auto next = all_.begin(); next != all_.end();) {
        const auto f = next++;
        if (is_due(*f)) f->is_answered() ? lift(f) : overdue.push_back(f->on.open());
    }
    for (const auto& on : overdue) {
        if (const auto f = find(*on); f != all_.end() && is_due(*f) && !f->is_answered())
            on->fail(base::brief_error(errc::timed_out, "a write that was given up had no reply"));
    }
    if (std::exchange(owes_wake_, false)) engine_.order().wake_line(retry_queue::fence);
    for (fence& f : all_) {
        if (!f.is_watched) continue;
        look_soon();
        const auto on = f.on.open();
        if (on && std::exchange(f.oldest, on->oldest()) != on->oldest()) engine_.order().wake_line(retry_queue::fence);
    }
    for (auto& [node, at] : nodes_) {
        if (at.is_busy && engine_.order().retries().holds_for(retry_queue::fence)) ask_next(node);
    }
    engine_.order().resume();
}

// --- connections that end ---

void write_fences::closing(connection& c, const connection_end& how) noexcept try {
    if (engine_.closed()) return;  // No request follows.
    if (const auto known = find(c); known != all_.end() && known->is_answered()) lift(known);
    c.for_each_in_flight([&](const request& r) {
        if (c.has_sent(r) && !how.block_has_ended && (is_write(r) || may_be_repeated_late(r))) add(c, r);
    });
    const auto f = find(c);
    if (f == all_.end()) return;
    place(*f, f->node, state::closed);
    f->is_watched = false;
    f->by_server = how.by_server;
    f->oldest = c.oldest();
    f->close_at = io::clock::now();
    wake_waiting();                 // The first of them has the server asked.
    if (f->client.id != 0) return;  // node_health reviews the node when the connection has ended.
    cannot_close(f, base::brief_error(errc::connection_lost, "the ID of the connection is unknown, as in RESP2"));
} catch (const std::bad_alloc&) {
    unclosed_anywhere_ = engine_.counters().commands;
    warn(c.node(), base::no_memory(executed::no));
}

// An end from the other side nearly always comes from the server, and so is no reason for a warning.
void write_fences::cannot_close(position f, const error& why) noexcept {
    if (!f->by_server) {
        nodes_.find(f->node)->second.unclosed = engine_.counters().commands;
        warn(f->node, why);
    }
    lift(f);
}

void write_fences::warn(routing::node_id node, const error& why) noexcept {
    if (!engine_.report().active() || std::exchange(has_warned_, true)) return;
    engine_.report().tell(
        &observer::happened,
        {.name = "late_write_possible", .level = log_level::warning, .node = &engine_.router().at(node), .why = &why});
}

bool write_fences::refuses_repeat(request& r, routing::node_id node) noexcept {
    if (!r.order.may_arrive) return false;
    const auto at = nodes_.find(node);
    if (r.number() > std::max(unclosed_anywhere_, at != nodes_.end() ? at->second.unclosed : 0)) return false;
    try {
        std::string why =
            "the connection was lost before the reply arrived; it is not repeated, since the first attempt may still "
            "reach the server";
        // A blocking command has none after a slice without an element.
        if (r.route.last_error) why += "; the last error was: " + r.route.last_error->text();
        engine_.fail(r, error{errc::connection_lost, why}, executed::unknown);
    } catch (const std::bad_alloc&) {
        engine_.no_memory(r, executed::unknown);
    }
    return true;
}

// --- later requests ---

bool write_fences::stands_at(routing::node_id node) const noexcept {
    const auto at = nodes_.find(node);
    return at != nodes_.end() && at->second.standing != 0;
}

bool write_fences::holds(const request& r, routing::node_id node) const noexcept try {
    if (!stands_at(node) && (shared_.empty() || r.terms().prefers_shared)) return false;
    const auto slots = slots_of(r);
    const auto holds_it = [&](const fence& f) { return f.node == node && holds(f, r, slots); };
    if (std::ranges::any_of(slots, [](routing::order_key slot) { return slot >= routing::no_slot; }))
        return is_concerned(r, true) && std::ranges::any_of(all_, holds_it);
    const std::uint64_t call = has_had_failure(r) ? UINT64_MAX : r.number();
    const auto is_fenced = [&](routing::order_key slot) {
        return std::any_of(by_slot_.lower_bound({node, slot, 0, 0}),
                           by_slot_.upper_bound({node, slot, call, UINT64_MAX}),
                           [&](const auto& each) { return holds_it(*each.second); });
    };
    return is_fenced(routing::every_slot) || std::ranges::any_of(slots, is_fenced);
} catch (const std::bad_alloc&) {
    return true;
}

bool write_fences::holds(const fence& f, const request& r, std::span<const routing::order_key> slots) noexcept {
    if (f.now == state::shared && (r.terms().prefers_shared || f.is_answered())) return false;
    if (f.now == state::exclusive && r.number() <= f.last_passing) return false;
    if (!is_concerned(r, f.now >= state::closed)) return false;
    const auto on = f.now < state::closed ? f.on.open() : nullptr;
    // It would wait for ever if writes for its slot keep failing.
    const bool passes_later_ones = f.now == state::shared || (f.only_blocks() && !has_had_failure(r));
    return f.writes.precede(slots, on ? on->oldest() : f.oldest, passes_later_ones ? r.number() : UINT64_MAX);
}

bool write_fences::looks_at(request& r, routing::node_id node) {
    if (!r.is_from_user()) return false;
    lift_outdated();
    // A session keeps its connection to the former address.
    if (r.session() != nullptr && moved_to_ != routing::no_node && holds(r, moved_to_)) node = moved_to_;
    if (holds(r, node)) {
        const auto slots = slots_of(r);
        r.route.attempt.not_sent();
        engine_.order().wait_in(retry_queue::fence, r, node);
        look_soon();
        for (const auto& [number, f] : shared_)
            f->is_watched = f->is_watched || (f->node == node && holds(*f, r, slots));
        ask_next(node);
        return true;
    }
    if (engine_.nodes().connected(node, false)) ask_next(node);  // so that requests can be plain again
    return refuses_repeat(r, node);
}

// One question covers all connections. The client has the server close all that it still lists, and reads one of the
// answers. When that fence is lifted, the requests that wait come back, and the next list shows the others.
void write_fences::ask_next(routing::node_id node) {
    const auto known = nodes_.find(node);
    if (known == nodes_.end() || known->second.closed == 0) return;
    at_node& at = known->second;
    if (at.query && at.query->under_way()) return;
    const auto is_closed = [node](const fence& f) { return f.node == node && f.now == state::closed; };
    std::vector<std::int64_t> clients;
    for (const fence& f : all_) {
        if (is_closed(f)) clients.push_back(f.client.id);
    }
    routing::query list = routing::about_connections(command_id::client_list, clients);
    // The shared connection may be slow, but a server at its limit of clients takes no other.
    list.has_own_connection = !at.has_failed || !engine_.nodes().answers(node);
    if (!at.query)
        at.query.emplace(engine_, node, routing::query{}, [this, node](const auto& answer) { told(node, answer); });
    at.is_busy = false;
    at.killed = 0;
    at.query->wire.on = nullptr;  // It may fail without a connection.
    for (fence& f : all_) {
        if (is_closed(f)) place(f, node, state::asking);
    }
    at.query->ask(std::move(list), io::clock::now() + engine_.settings().command_timeout);
}

void write_fences::told(routing::node_id node, const result<reply_view>& answer) {
    if (engine_.closed()) return;
    const routing::query_outcome outcome = routing::outcome_of(answer);
    at_node& at = nodes_.find(node)->second;
    const bool had_failed = at.has_failed;
    at.has_failed = !routing::has_reply(outcome);
    if (outcome != routing::query_outcome::busy && !at.has_failed) return conclude(node, answer);
    for (fence& f : all_) {
        if (f.node == node && f.now == state::asking) place(f, node, state::closed);
    }
    if (outcome == routing::query_outcome::busy) {
        at.is_busy = true;
        return look_soon();
    }
    // After a change of the password, only open connections work.
    if (outcome == routing::query_outcome::shut_out && !had_failed && engine_.nodes().answers(node))
        return ask_next(node);
    // The requests are retried as if they had not reached the node themselves, and the next attempt asks again.
    engine_.order().take_waiting_for(
        node, [](const order_entry& e) { return e.is_in(retry_queue::fence); },
        [&](request& r) { engine_.recovery().unsent(r, answer.error()); });
    engine_.order().wake_line(retry_queue::fence);
}

void write_fences::conclude(routing::node_id node, const result<reply_view>& answer) {
    at_node& at = nodes_.find(node)->second;
    const std::string run_id = answer ? at.query->answered_on().greeting().sure_run_id() : std::string{};
    const auto list = answer ? std::optional{topology::client_list{*answer}} : std::nullopt;
    std::vector<std::int64_t> to_close;
    for (auto next = all_.begin(); next != all_.end();) {
        const auto f = next++;
        if (f->node != node || f->now != state::asking) continue;
        using enum topology::listing;
        const auto found = !answer                                 ? doubtful
                           : at.killed == 0                        ? topology::find_client(*list, run_id, f->client)
                           : answer->kind() != value_kind::integer ? doubtful
                           : f->client.id == at.killed             ? absent
                                                                   : present;
        if (found == doubtful) {
            cannot_close(f, answer ? base::brief_error(errc::unexpected_reply, is_not_identified) : answer.error());
        } else if (found == absent) {
            lift(f);
        } else if (at.killed == 0) {
            to_close.push_back(f->client.id);
        } else {
            place(*f, node, state::closed);
        }
    }
    if (!to_close.empty()) return kill(at, to_close);
    // If their wake was postponed, no request asks about the remaining fences.
    if (at.closed != 0 && engine_.order().retries().holds_for(retry_queue::fence)) return ask_next(node);
    connection* const on = at.query->wire.on;
    if (on == nullptr || !on->is_for_probes() || !on->ready()) return;
    // The requests that have waited need a connection now, and the server may have room for only this one.
    on->renew();
    engine_.dialling_of(node).ended_idle();
}

// The shared connection may hold a second question back until it is replaced, and so gets only one.
void write_fences::kill(at_node& at, std::span<const std::int64_t> clients) {
    const auto deadline = io::clock::now() + engine_.settings().command_timeout;
    const auto query_for = [clients](std::size_t i) {
        return routing::about_connections(command_id::client_kill, clients.subspan(i, 1));
    };
    for (std::size_t i = 1; i < clients.size() && at.query->answered_on().exclusive(); ++i)
        engine_.queries().ask_beside(*at.query, query_for(i), deadline);
    routing::query first = query_for(0);
    at.killed = clients.front();
    at.query->ask_same_server(std::move(first), deadline);
}

}  // namespace valkeyxx::clients
