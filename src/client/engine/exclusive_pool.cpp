#include "client/engine/exclusive_pool.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {
namespace {

constexpr std::string_view unwatch_bytes = "*1\r\n$7\r\nUNWATCH\r\n";
constexpr std::size_t kept_idle = 8;  // connections in each pool

}  // namespace

exclusive_pool::node_pool& exclusive_pool::pool_of(routing::node_id node, bool reading) {
    return pools_[engine::place_of(node, reading)];
}

std::vector<exclusive_pool::member>::iterator exclusive_pool::node_pool::find(const connection& c) {
    return std::find_if(members.begin(), members.end(), [&c](const member& s) { return s.on.get() == &c; });
}

void exclusive_pool::send(request& r, routing::node_id node, bool reading, bool asking) {
    session_binding* const session = r.session_;
    if (session != nullptr && session->on_ && session->on_->has_rested()) session->on_->look_for_end();
    if (session != nullptr && session->state_ == session_binding::state::bound) {
        if (session->on_->ready()) {
            session->on_->submit(r, session->asking_);
        } else {
            engine_.fail(r, error{errc::connection_lost, "the session's connection was lost: begin a new session"},
                         executed::no);
        }
        return;
    }
    if (session != nullptr) {
        if (session->on_ && (session->on_->node() != node || session->on_->spent())) leave(*session);
        if (session->on_ && session->on_->ready()) {
            start(r, session->on_, asking);
            return;
        }
        leave(*session);
    }
    node_pool& h = pool_of(node, reading);
    r.asking_ = asking;
    if (h.queue.empty()) drop_ended(h);
    if (auto on = h.queue.empty() ? take(h, r, node, reading) : nullptr) {
        start(r, std::move(on), asking);
    } else if (const auto& d = engine_.connect_state_of(node).dialling;
               d.failing() && !d.under_way() && !may_dial(r, node)) {
        engine_.unsent(r, error{d.why()});  // too early to reconnect
    } else {
        r.place_ = request::place::awaiting_connection;
        r.on_ = nullptr;
        r.waits_for_ = node;
        r.waits_in_ = reading ? 1 : 0;
        h.queue.push_back(r);
    }
}

// Drops free connections that the server has closed, up to the first one that is still open.
void exclusive_pool::drop_ended(node_pool& h) {
    for (const member* next = h.free(); next != nullptr && next->on->has_rested(); next = h.free()) {
        const auto on = next->on;
        on->look_for_end();
        if (on->ready()) return;
    }
}

bool exclusive_pool::has_connection_for(const request& r, routing::node_id node, bool reading) {
    node_pool& h = pool_of(node, reading);
    return h.queue.empty() && (h.free() != nullptr || may_grow(h, r, node));
}

exclusive_pool::member* exclusive_pool::node_pool::free() noexcept {
    const auto found =
        std::find_if(members.begin(), members.end(), [](const member& s) { return !s.taken && s.on->ready(); });
    return found == members.end() ? nullptr : &*found;
}

bool exclusive_pool::may_grow(const node_pool& h, const request& r, routing::node_id node) const {
    return h.members.size() < engine_.settings().max_exclusive_connections && may_dial(r, node);
}

// While a node does not answer, only one connection at a time is opened to it. The other requests wait for the result.
bool exclusive_pool::may_dial(const request& r, routing::node_id node) const {
    const auto& d = engine_.connect_state_of(node).dialling;
    if (!d.failing()) return true;
    return !d.under_way() && (r.pinned_ != routing::no_node || !d.too_early(io::clock::now()));
}

std::shared_ptr<connection> exclusive_pool::take(node_pool& from, const request& r, routing::node_id node,
                                                 bool reading) {
    if (member* const free = from.free()) {
        free->taken = true;
        return free->on;
    }
    if (!may_grow(from, r, node)) return nullptr;
    from.members.push_back({.on = engine_.new_exclusive(node, reading), .taken = true});
    return from.members.back().on;
}

void exclusive_pool::start(request& r, std::shared_ptr<connection> on, bool asking) {
    connection& c = *on;
    engine_.renew_blocking_time(r);
    if (r.session_ != nullptr) {
        r.session_->on_ = std::move(on);
        r.session_->asking_ = asking;
        c.hold(true);
    }
    try {
        if (r.attempt_.is_suspect()) c.ask_first();
        c.submit(r, asking);
    } catch (const std::bad_alloc&) {
        if (c.unused()) c.fail(base::brief_error(errc::client_closed, "there was no memory for its command"));
        throw;
    }
}

void exclusive_pool::forget(request& r) noexcept {
    node_pool& h = pool_of(r.waits_for_, r.waits_in_ != 0);
    h.queue.erase(h.queue.iterator_to(r));
}

void exclusive_pool::leave(session_binding& session) noexcept {
    const auto on = std::exchange(session.on_, nullptr);
    if (!on) return;
    on->hold(false);
    if (!on->ready()) return;  // it was lost, or is still connecting and becomes idle later
    if (on->spent()) {
        on->end_for_renewal();
        return;
    }
    if (session.marked_ || !on->unused()) {
        on->fail(base::brief_error(errc::client_closed, "its session is over"));
        return;
    }
    try {
        if (session.watching_) on->tell(unwatch_bytes);
    } catch (const std::bad_alloc&) {
        on->fail(base::brief_error(errc::client_closed, "its session is over"));
        return;
    }
    if (on->unused()) idle(*on);
}

void exclusive_pool::end(session_binding& session) noexcept {
    if (!engine_.inherited()) leave(session);
    session.state_ = session_binding::state::ended;
}

void exclusive_pool::idle(connection& c) noexcept {
    if (c.held() || c.has_had_last_reply()) return;
    c.catch_up();
    node_pool& h = pool_of(c);
    const auto found = h.find(c);
    if (found == h.members.end()) return;
    found->taken = false;
    serve_queue(h, c.node(), c.reading());
    const auto free = std::count_if(h.members.begin(), h.members.end(), [](const member& s) { return !s.taken; });
    if (std::cmp_greater(free, kept_idle))
        c.fail(base::brief_error(errc::client_closed, "there are enough idle connections"));
}

void exclusive_pool::lost(connection& c) noexcept {
    node_pool& h = pool_of(c);
    const auto found = h.find(c);
    if (found == h.members.end()) return;
    engine_.retire(std::exchange(found->on, nullptr));
    h.members.erase(found);
    if (!engine_.closed()) serve_queue(h, c.node(), c.reading());
}

void exclusive_pool::serve_queue(node_pool& h, routing::node_id node, bool reading) noexcept {
    for (bool served = true; served && !h.queue.empty();) {
        request& next = h.queue.front();
        engine_.proceed(next, [&] {
            auto on = take(h, next, node, reading);
            served = on != nullptr;
            if (!served) return;
            h.queue.pop_front();
            next.place_ = request::place::nowhere;
            start(next, std::move(on), next.asking_);
        });
    }
}

bool exclusive_pool::has_stranded_requests(routing::node_id node) const noexcept {
    for (const bool reading : {false, true}) {
        const auto found = pools_.find(engine::place_of(node, reading));
        if (found == pools_.end() || found->second.queue.empty()) continue;
        if (found->second.members.size() < engine_.settings().max_exclusive_connections) return true;
    }
    return false;
}

void exclusive_pool::connect_over(routing::node_id node) noexcept {
    if (engine_.closed()) return;
    for (const bool reading : {false, true}) {
        const auto found = pools_.find(engine::place_of(node, reading));
        if (found == pools_.end() || found->second.queue.empty()) continue;
        const auto& d = engine_.connect_state_of(node).dialling;
        if (d.failing() && d.too_early(io::clock::now())) {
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
        h.queue.pop_front();
        r.place_ = request::place::nowhere;
        engine_.unsent(r, why);
    }
}

void exclusive_pool::close_unneeded() {
    std::vector<std::shared_ptr<connection>> unneeded;
    for (auto& [place, h] : pools_) {
        for (const member& s : h.members) {
            // The sentinels have replaced this primary: further writes to it are lost. In a cluster, a command may
            // block on a node that hangs and was replaced. Nothing else would show that it waits in vain.
            const bool replaced = !s.on->reading() && (engine_.of_service() || !s.on->held());
            if ((!s.taken || replaced) && !engine_.needed(*s.on)) unneeded.push_back(s.on);
        }
    }
    for (const auto& c : unneeded) c->fail(error{errc::client_closed, "the node has left the cluster or was replaced"});
}

void exclusive_pool::collect(std::vector<std::shared_ptr<connection>>& into) const {
    for (const auto& [place, h] : pools_) {
        for (const member& s : h.members) into.push_back(s.on);
    }
}

void exclusive_pool::close(const error& why) {
    for (auto& [place, h] : pools_) {
        while (!h.queue.empty()) {
            request& r = h.queue.front();
            h.queue.pop_front();
            engine_.fail(r, why, executed::no);
        }
        for (auto left = h.members.size(); left-- != 0;) {
            if (left >= h.members.size()) continue;
            const auto on = h.members[left].on;
            on->fail(why);  // this removes it from `members`
        }
    }
}

}  // namespace valkeyxx::clients
