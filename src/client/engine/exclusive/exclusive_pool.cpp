#include "client/engine/exclusive/exclusive_pool.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/exclusive/call_leases.hpp"
#include "client/engine/order/request_traits.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

// At a node that is no longer in the topology. Further writes to a replaced primary are lost. But one that has only
// given its slots away answers what it has got, and sends blocked calls on; if it hangs, the check for silence notices.
bool may_await_replies(const engine& e, const connection& c) noexcept {
    if (e.layout() == detail::layout::one_server) return !c.is_for_probes();
    const bool has_successor = e.router().head_of(c.node()) != routing::no_node && !e.router().is_new_node(c.node());
    if (e.one_shard() || has_successor) return false;
    return e.router().has_merged(c.node()) || !c.blocks_unwatched();
}

// A probe must not use a connection that has died together with the one that it asks about.
constexpr auto probe_idle_timeout = protocol::liveness::longest_between_questions + std::chrono::seconds{1};

bool keeps_pause(const request& r) noexcept {
    return r.route.pinned == routing::no_node;
}

// nullptr: it needs a connection only until its reply.
connection_lease* lease_of(const request& r, routing::node_id node, bool reading) {
    if (r.session() != nullptr) return &r.session()->lease();
    return r.leases() != nullptr ? &r.leases()->lease_for(node, reading) : nullptr;
}

}  // namespace

exclusive_pool::node_pool& exclusive_pool::pool_of(routing::node_id node, bool reading) {
    return pools_[node_connections::place_of(node, reading)];
}

exclusive_pool::member* exclusive_pool::node_pool::find(const connection& c) noexcept {
    const auto found = members.find(c.number_in_pool());
    return found != members.end() ? &found->second : nullptr;
}

template <class Use>
void exclusive_pool::node_pool::for_each(Use use) {
    for (auto next = members.begin(); next != members.end();) {
        const auto on = next->second.on;
        use(*on);
        next = members.upper_bound(on->number_in_pool());
    }
}

void exclusive_pool::send(request& r, routing::node_id node, bool reading, bool asking) {
    if (r.lease_reason() == routing::lease_reason::probe) return send_probe(r, node, reading);
    connection_lease* const lease = lease_of(r, node, reading);
    if (lease != nullptr && lease->on) {
        if (r.session() != nullptr) {
            if (send_in_session(r, node, asking)) return;
        } else if (lease->on->ready() || lease->on->connecting()) {
            return lease->on->submit(r, asking);
        }
        give_back(*lease);
    }
    node_pool& h = pool_of(node, reading);
    r.route.asking = asking;
    if (h.queue.empty()) drop_ended(h);
    // Both decisions use the same time. If the pause ended between them, nothing would serve the queued request.
    const auto now = io::clock::now();
    if (member* const taken = h.queue.empty() ? take(h, r, node, reading, now) : nullptr) {
        start(r, h, *taken, asking);
    } else if (const auto& d = engine_.dialling_of(node); !d.under_way() && !d.may_dial(now, keeps_pause(r))) {
        engine_.recovery().unsent(r, error{d.why()});
    } else {
        enqueue(h, r, node, reading);
        if (lease != nullptr && r.session() == nullptr) ++lease->queued;
    }
}

// It waits neither for room nor behind other requests. A user's probe does not keep the pause after a failure either.
void exclusive_pool::send_probe(request& r, routing::node_id node, bool reading) {
    node_pool& h = pool_of(node, reading);
    const auto is_unused = [](const member& s) { return s.on->connecting() ? s.on->queued() == 0 : !s.is_taken(); };
    if (const auto found = std::ranges::find_if(h.probes, is_unused); found != h.probes.end()) {
        found->take();
        start(r, h, *found, false);
    } else if (const auto& d = engine_.dialling_of(node); r.is_from_user() || d.may_dial(io::clock::now(), false)) {
        start(r, h, add_member(h, node, reading, connection::purpose::probes), false);
    } else {
        engine_.recovery().unsent(r, error{d.why()});
    }
}

bool exclusive_pool::send_in_session(request& r, routing::node_id node, bool asking) {
    const connection_lease& lease = r.session()->lease();
    connection& on = *lease.on;
    if (on.has_rested()) on.look_for_end();
    if (!r.session()->is_bound()) {
        if (on.node() != node || on.spent() || !on.ready()) return false;
        node_pool& h = pool_of(on);
        start(r, h, *h.find(on), asking);
    } else if (on.ready()) {
        if (!r.session()->in_multi()) on.ask_if_unchecked(engine_.called_at());
        on.submit(r, lease.asking && !r.session()->in_multi());  // ASKING before MULTI lasts until EXEC
    } else {
        engine_.fail(r, error{errc::connection_lost, "the session's connection was lost: begin a new session"},
                     executed::no);
    }
    return true;
}

void exclusive_pool::enqueue(node_pool& h, request& r, routing::node_id node, bool reading) {
    r.wire.on = nullptr;
    r.order.waits_for = node;
    r.position = node_connections::place_of(node, reading);
    if (engine_.report().active() && h.queue.empty() && is_full_for(r)) {
        const error why{errc::queue_full, "commands wait for a connection: " + limit_text()};
        engine_.report().tell(&observer::happened, {.name = "exclusive_connections_full",
                                                    .level = log_level::warning,
                                                    .node = &engine_.router().at(node),
                                                    .why = &why});
    }
    r.move_to(*this);
    r.waited.reason = wait_reason::connection;
    h.queue.push_back(r);
}

bool exclusive_pool::is_full_for(const request& r) const noexcept {
    const auto found = pools_.find(static_cast<std::size_t>(r.position));
    return found != pools_.end() && found->second.counted() >= engine_.settings().max_exclusive_connections;
}

std::string exclusive_pool::limit_text() const {
    return "blocking commands, sessions and calls apart use all " +
           std::to_string(engine_.settings().max_exclusive_connections) +
           " exclusive connections to the node (see config::max_exclusive_connections)";
}

// Drops free connections that the server has closed, up to the first one that is still open.
void exclusive_pool::drop_ended(node_pool& h, connection::purpose what) {
    for (const member* next = h.free(what); next != nullptr && next->on->has_rested(); next = h.free(what)) {
        const auto on = next->on;
        on->look_for_end();
        if (on->ready()) return;
    }
}

bool exclusive_pool::has_connection_for(const request& r, routing::node_id node, bool reading) {
    if (r.leases() != nullptr && r.leases()->lease_for(node, reading).on) return true;
    node_pool& h = pool_of(node, reading);
    return h.queue.empty() && (h.free() != nullptr || may_grow(h, r, node, io::clock::now()));
}

bool exclusive_pool::can_lend_to_side_channel(const request& r, routing::node_id node) noexcept {
    if (engine_.dialling_of(node).may_dial(io::clock::now(), keeps_pause(r))) return true;
    const auto found = pools_.find(node_connections::place_of(node, false));
    return found != pools_.end() && found->second.free(connection::purpose::side_channel) != nullptr;
}

std::shared_ptr<connection> exclusive_pool::lend_to_side_channel(routing::node_id node) {
    node_pool& h = pool_of(node, false);
    drop_ended(h, connection::purpose::side_channel);
    member* own = h.free(connection::purpose::side_channel);
    if (own == nullptr) {
        own = &add_member(h, node, false, connection::purpose::side_channel);
        own->reason = routing::lease_reason::confirmed;
    }
    own->on->ask_if_unchecked(engine_.called_at());
    own->take();
    h.ordered.push_back(*own);
    own->on->hold(true);
    return own->on;
}

// Only one that is just being closed is not ready.
exclusive_pool::member* exclusive_pool::node_pool::free(connection::purpose what) noexcept {
    member_set& all = free_for(what);
    const auto found = std::ranges::find_if(all, [](const member& s) { return s.on->ready(); });
    return found == all.end() ? nullptr : &*found;
}

bool exclusive_pool::may_grow(const node_pool& h, const request& r, routing::node_id node, io::time_point now) const {
    return h.counted() < engine_.settings().max_exclusive_connections &&
           engine_.dialling_of(node).may_dial(now, keeps_pause(r));
}

exclusive_pool::member* exclusive_pool::take(node_pool& from, const request& r, routing::node_id node, bool reading,
                                             io::time_point now) {
    if (member* const free = from.free()) {
        free->take();
        return free;
    }
    return may_grow(from, r, node, now) ? &add_member(from, node, reading, connection::purpose::calls) : nullptr;
}

exclusive_pool::member& exclusive_pool::add_member(node_pool& to, routing::node_id node, bool reading,
                                                   connection::purpose what) {
    auto on = engine_.nodes().new_exclusive(node, reading);
    on->keep_for(what, ++members_made_);
    member& made = to.members.try_emplace(to.members.end(), members_made_)->second;
    made.on = std::move(on);
    new_.push_back(made);
    if (what == connection::purpose::probes) to.probes.push_back(made);
    if (what != connection::purpose::calls) ++to.uncounted;
    if (node == held_ && !reading && !made.on->is_for_probes()) made.on->park();
    return made;
}

void exclusive_pool::start(request& r, node_pool& h, member& s, bool asking) {
    const auto on = s.on;  // The member may end here.
    connection& c = *on;
    s.reason = r.lease_reason();
    const bool may_have_order = r.leases() != nullptr || ordered_by(engine_, r) != routing::no_slot;
    if (may_have_order && !s.in_ordered.is_linked()) h.ordered.push_back(s);
    const bool has_missed_check =
        std::exchange(s.losses, h.losses) != h.losses && !c.is_for_probes() && c.has_written_all() && c.unused();
    try {
        if (connection_lease* const lease = lease_of(r, c.node(), c.reading())) {
            lease->on = on;
            lease->asking = asking;
            c.hold(true);
        }
        if (r.route.attempt.is_suspect() || has_missed_check) c.ask_first();
        c.ask_if_unchecked(io::clock::now());
        c.submit(r, asking);
    } catch (const std::bad_alloc&) {
        if (c.unused()) c.fail(base::brief_error(errc::client_closed, "there was no memory for its command"));
        throw;
    }
}

void exclusive_pool::remove(request& r) noexcept {
    auto& queue = pools_.find(static_cast<std::size_t>(r.position))->second.queue;
    queue.erase(queue.iterator_to(r));
    if (r.session() == nullptr && r.leases() != nullptr)
        r.leases()->left_queue(r.order.waits_for, r.position == node_connections::place_of(r.order.waits_for, true));
    r.move_to(request::place::nowhere);
}

void exclusive_pool::give_up(engine& e, request& r, giving_up why) {
    const bool is_full = why == giving_up::expired && is_full_for(r);
    remove(r);
    if (!is_full) return end_unsent(e, r, why);
    e.fail(r, error{errc::timed_out, "no connection within the deadline: " + limit_text()}, executed::no);
}

void exclusive_pool::give_back(connection_lease& lease, bool stays_open) noexcept {
    const auto on = std::exchange(lease.on, nullptr);
    if (!on) return;
    on->hold(false);
    if (!on->ready()) return;  // it was lost, or is still connecting and becomes idle later
    if (stays_open) return;
    if (on->spent()) {
        on->end_for_renewal();
        return;
    }
    if (lease.marked || !on->unused()) {
        on->fail(base::brief_error(errc::client_closed, "its session is over"));
        return;
    }
    try {
        if (lease.watching) on->tell(routing::query_of(routing::question::unwatch).bytes);
    } catch (const std::bad_alloc&) {
        on->fail(base::brief_error(errc::client_closed, "its session is over"));
        return;
    }
    if (on->unused()) idle(*on);
}

void exclusive_pool::hold(routing::node_id node) noexcept {
    held_ = node;
    const auto found = pools_.find(node_connections::place_of(node, false));
    if (found == pools_.end()) return;
    for (const auto& [number, s] : found->second.members) {
        if (!s.on->is_for_probes()) s.on->park();
    }
}

void exclusive_pool::release() {
    const auto found = pools_.find(node_connections::place_of(std::exchange(held_, routing::no_node), false));
    if (found != pools_.end()) found->second.for_each([](connection& c) { c.unpark(); });
}

void exclusive_pool::route_queued_again(routing::node_id primary) noexcept {
    const auto found = pools_.find(node_connections::place_of(primary, false));
    if (found == pools_.end()) return;
    auto& queue = found->second.queue;
    for (auto left = queue.size(); left != 0 && !queue.empty(); --left) {
        request& r = queue.front();
        remove(r);
        engine_.proceed(r, [&] { engine_.recovery().start_again(r); });
    }
    serve_queue(found->second, primary, false);
}

void exclusive_pool::end(session_binding& session) noexcept {
    if (!engine_.inherited()) give_back(session.lease());
    session.end();
}

void exclusive_pool::idle(connection& c) noexcept {
    engine_.fences().answered(c);
    if (c.held() || c.has_had_last_reply()) return;
    c.catch_up();
    node_pool& h = pool_of(c);
    member* const found = h.find(c);
    if (found == nullptr) return;
    found->losses = h.losses;
    if (found->is_taken()) {
        found->in_ordered.unlink();
        h.free_for(c.kept_for()).insert(*found);
        (c.is_for_probes() ? idle_probes_ : idle_).push_back(*found);
        found->idle_since = io::clock::now();
        const auto until = end_of(*found);
        if ((!scheduled() || until < due()) && !engine_.closed()) engine_.timers().add(*this, until);
    }
    serve_queue(h, c.node(), c.reading());
}

io::time_point exclusive_pool::end_of(const member& idle) const noexcept {
    return idle.idle_since +
           (idle.on->is_for_probes() ? probe_idle_timeout : engine_.settings().exclusive_idle_timeout);
}

void exclusive_pool::close_idle(routing::node_id node) {
    using purpose = connection::purpose;
    for (const auto& [reading, what] :
         {std::pair{false, purpose::calls}, {false, purpose::side_channel}, {true, purpose::calls}}) {
        while (const member* const idle = pool_of(node, reading).free(what)) {
            const auto on = idle->on;
            on->fail(base::brief_error(errc::client_closed, "another connection to the node was dead"));
            if (on->ready()) break;  // a thread reads it, and closes it afterwards
        }
    }
}

// A server may close thousands of connections one after the other. All others are not asked for each of them.
void exclusive_pool::check_idle(routing::node_id node, bool reading) {
    node_pool& h = pool_of(node, reading);
    ++h.losses;
    const auto now = io::clock::now();
    if (now < h.next_check) return;
    h.next_check = now + engine_.settings().suspect_after;
    for (const member& s : h.free_for(connection::purpose::calls)) {
        if (s.on->has_written_all() && s.on->unused()) s.on->ask_first();
    }
}

exclusive_pool::member* exclusive_pool::least_needed(routing::node_id node, routing::shortage what) noexcept {
    if (routing::is_relieved_at_any_node(what)) {
        idle_list& all = idle_.empty() ? idle_probes_ : idle_;
        return all.empty() ? nullptr : &all.front();
    }
    for (const bool reading : {true, false}) {
        const auto found = pools_.find(node_connections::place_of(node, reading));
        if (found == pools_.end()) continue;
        for (member_set& free : found->second.free_by_purpose) {
            if (!free.empty()) return &*free.rbegin();  // Calls take the first.
        }
    }
    return nullptr;
}

bool exclusive_pool::make_room(routing::node_id node, routing::shortage what) noexcept {
    member* const spare = least_needed(node, what);
    if (spare == nullptr) return false;
    if (what == routing::shortage::clients && !pool_of(*spare->on).yields.take(io::clock::now())) return false;
    close_member(*spare, "the connection was idle, and another one needed its place");
    return true;
}

// If a thread reads the connection, it ends later.
void exclusive_pool::close_member(member& idle, const char* why) noexcept {
    idle.take();
    idle.on->fail(base::brief_error(errc::client_closed, why));
}

void exclusive_pool::on_due(io::time_point now) {
    for (idle_list* const all : {&idle_, &idle_probes_}) {
        while (!all->empty() && end_of(all->front()) <= now)
            close_member(all->front(), "the connection was idle for long");
    }
    auto next = io::time_point::max();
    for (const idle_list* const all : {&idle_, &idle_probes_}) {
        if (!all->empty()) next = std::min(next, end_of(all->front()));
    }
    if (next != io::time_point::max()) engine_.timers().add(*this, next);
}

void exclusive_pool::lost(connection& c) noexcept {
    node_pool& h = pool_of(c);
    member* const found = h.find(c);
    if (found == nullptr) return;
    if (c.kept_for() != connection::purpose::calls) --h.uncounted;
    engine_.turns().retire(std::exchange(found->on, nullptr));
    h.members.erase(c.number_in_pool());
    if (!engine_.closed()) serve_queue(h, c.node(), c.reading());
}

void exclusive_pool::serve_queue(node_pool& h, routing::node_id node, bool reading) noexcept {
    for (bool served = true; served && !h.queue.empty();) {
        request& next = h.queue.front();
        engine_.proceed(next, [&] {
            member* const taken = take(h, next, node, reading, io::clock::now());
            served = taken != nullptr;
            if (!served) return;
            remove(next);
            call_leases* const whose = next.session() == nullptr ? next.leases() : nullptr;
            start(next, h, *taken, next.route.asking);
            if (whose != nullptr) serve_lease(h, whose, whose->lease_for(node, reading));
        });
    }
}

// The first request of the lease has just got its connection. The others follow in their order.
void exclusive_pool::serve_lease(node_pool& h, const call_leases* whose, connection_lease& lease) noexcept {
    if (!lease.on) return;
    boost::intrusive::list<request> own;
    const std::size_t most = std::exchange(lease.queued, 0);
    for (auto each = h.queue.begin(); each != h.queue.end() && own.size() < most;) {
        const auto here = each++;
        if (here->leases() == whose) own.splice(own.end(), h.queue, here);
    }
    const routing::node_id node = lease.on->node();
    const bool reading = lease.on->reading();
    while (!own.empty()) {
        request& r = own.front();
        own.pop_front();
        r.move_to(request::place::nowhere);
        engine_.proceed(r, [&] { send(r, node, reading, r.route.asking); });
    }
}

bool exclusive_pool::has_stranded_requests(routing::node_id node) const noexcept {
    for (const bool reading : {false, true}) {
        const auto found = pools_.find(node_connections::place_of(node, reading));
        if (found == pools_.end() || found->second.queue.empty()) continue;
        if (found->second.counted() < engine_.settings().max_exclusive_connections) return true;
    }
    return false;
}

void exclusive_pool::connect_over(routing::node_id node) noexcept {
    if (engine_.closed()) return;
    for (const bool reading : {false, true}) {
        const auto found = pools_.find(node_connections::place_of(node, reading));
        if (found == pools_.end()) continue;
        const auto& d = engine_.dialling_of(node);
        if (!d.failing()) found->second.yields.connected();
        if (found->second.queue.empty()) continue;
        if (d.failing() && d.too_early(io::clock::now())) {
            // While another attempt is under way, most would only return to the queue. So they are then sent back at
            // most once in `suspect_after`.
            const auto now = io::clock::now();
            if (d.under_way() && now < found->second.next_return) continue;
            found->second.next_return = now + engine_.settings().suspect_after;
            send_back(found->second, error{d.why()});
        } else {
            serve_queue(found->second, node, reading);
        }
    }
}

// Requests that return to the queue meanwhile stay there.
void exclusive_pool::send_back(node_pool& h, const error& why) {
    for (auto left = h.queue.size(); left != 0 && !h.queue.empty(); --left) {
        request& r = h.queue.front();
        remove(r);
        engine_.recovery().unsent(r, why);
    }
}

// Requests that wait for a connection follow their slots to other nodes.
void exclusive_pool::send_back_moved() {
    const error why{errc::client_closed, "another node serves the slot now"};
    for (const auto& c : connecting()) {
        if (c->connecting() && c->has_queued_for_other_node()) c->give_back(why);
    }
    const auto has_moved = [this](const request& r) {
        return r.is_for_other_node(engine_.router(), r.order.waits_for);
    };
    std::vector<node_pool*> with_queue;
    for (auto& [place, h] : pools_) {
        if (!h.queue.empty()) with_queue.push_back(&h);
    }
    for (node_pool* const h : with_queue) {
        // They go to the front first, since the end of one request may end others anywhere in the queue.
        boost::intrusive::list<request> moved;
        h->queue.remove_and_dispose_if(has_moved, [&moved](request* r) { moved.push_back(*r); });
        h->queue.splice(h->queue.begin(), moved);
        while (!h->queue.empty() && has_moved(h->queue.front())) {
            request& r = h->queue.front();
            remove(r);
            engine_.recovery().unsent(r, why);
        }
    }
}

void exclusive_pool::close_unneeded() {
    const error why{errc::client_closed, "the node has left the cluster or was replaced"};
    // First the queues: otherwise the end of a connection would open another one for them.
    std::vector<node_pool*> left;
    for (auto& [place, h] : pools_) {
        if (!h.queue.empty() && !h.members.empty() && !engine_.nodes().needed(*h.members.begin()->second.on))
            left.push_back(&h);
    }
    for (node_pool* const h : left) send_back(*h, why);
    send_back_moved();

    std::vector<std::shared_ptr<connection>> unneeded;
    for (auto& [place, h] : pools_) {
        for (const auto& [number, s] : h.members) {
            const bool may_stay = !engine_.uses_sentinel() && s.on->held() && !routing::terms_of(s.reason).like_shared;
            const bool replaced = !s.on->reading() && !may_stay && !may_await_replies(engine_, *s.on);
            if (((!s.is_taken() || replaced) && !engine_.nodes().needed(*s.on)) || s.on->waits_in_vain())
                unneeded.push_back(s.on);
        }
    }
    for (const auto& c : unneeded) {
        if (c->is_for_probes() && !engine_.one_shard() && !c->unused()) continue;  // It has a time limit.
        if (c->is_for_probes() || engine_.health().gives_up(*c)) c->fail(why);
    }
}

const connection* exclusive_pool::find(routing::node_id node,
                                       const std::function<bool(const connection&)>& fits) const {
    for (const bool reading : {false, true}) {
        const auto found = pools_.find(node_connections::place_of(node, reading));
        if (found == pools_.end()) continue;
        for (const auto& [number, s] : found->second.members) {
            if (fits(*s.on)) return s.on.get();
        }
    }
    return nullptr;
}

std::vector<std::shared_ptr<connection>> exclusive_pool::for_probes(routing::node_id node) {
    std::vector<std::shared_ptr<connection>> all;
    for (const bool reading : {false, true}) {
        for (const member& s : pool_of(node, reading).probes) all.push_back(s.on);
    }
    return all;
}

// One that has been ready never connects again.
std::vector<std::shared_ptr<connection>> exclusive_pool::connecting() {
    new_.remove_if([](const member& s) { return s.on->ready(); });
    std::vector<std::shared_ptr<connection>> all;
    for (const member& s : new_) all.push_back(s.on);
    return all;
}

void exclusive_pool::close(const error& why) {
    timer_queue::remove(*this);
    for (auto& [place, h] : pools_) {
        while (!h.queue.empty()) {
            request& r = h.queue.front();
            h.queue.pop_front();
            engine_.fail(r, why, executed::no);
        }
    }
    for (auto& [place, h] : pools_) {
        h.for_each([&why](connection& c) {
            if (!c.ending().begin(why)) c.fail(why);
        });
    }
}

bool exclusive_pool::has_ending_pops() const noexcept {
    return std::ranges::any_of(pools_, [](const auto& of_node) {
        return std::ranges::any_of(of_node.second.members,
                                   [](const auto& s) { return s.second.on->ending().has_begun(); });
    });
}

void exclusive_pool::look_at_pops() noexcept {
    for (auto& [place, h] : pools_) h.for_each([](connection& c) { c.ending().look(io::clock::now()); });
}

void exclusive_pool::abandon_pops() noexcept {
    look_at_pops();
    for (auto& [place, h] : pools_) h.for_each([](connection& c) { c.ending().finish(); });
}

}  // namespace valkeyxx::clients
