#include "client/cache/joined_reads.hpp"

#include <algorithm>

#include "base/refused_login.hpp"
#include "client/cache/cache_front.hpp"
#include "client/engine/engine.hpp"
#include "routing/reads/key_reach.hpp"

namespace valkeyxx::clients {

auto joined_reads::name_of(const request& r) noexcept -> name {
    return {r.facts().route == key_route::slot ? r.facts().slot : routing::every_slot, r.bytes()};
}

// The commands of a pipeline must be sent in their order. A command with its own rule for retries must not wait for the
// retries of another. And one that waits here keeps its room in the client, which those in the shard's queue may need.
// One with on_replica() may wait for the check of the replicas, which the others do not need.
bool joined_reads::may_share(const request& r) const noexcept {
    if (r.has_caller() || r.facts().own_retries || r.own().apart() || engine_.apart().is_active()) return false;
    if (r.wants(demand::replica)) return false;
    const connection* const c = engine_.nodes().shared_connection(engine_.router().primary(r.facts().slot));
    if (c == nullptr) return true;
    const routing::node_status& node = engine_.router().status(c->node());
    const bool may_fail_at_once = engine_.settings().when_down == down_policy::fail
                                      ? !node.is_open()
                                      : engine_.is_synchronous() && node.is_down();
    return !may_fail_at_once && c->limit().waiting().empty() && (!c->ready() || c->tracks());
}

// They do not count for their shard. If that hangs, they must leave room for the other shards.
bool joined_reads::has_room_for(const request& r) const noexcept {
    const config& limits = engine_.settings();
    return waiting_ < limits.max_in_flight / 4 && waiting_bytes_ + r.bytes().size() <= limits.max_bytes_in_flight / 4;
}

bool joined_reads::joins(request& r) {
    if (!may_share(r)) return false;
    const name own = name_of(r);
    const auto found = groups_.lower_bound(own);
    if (found == groups_.end() || name{found->first} != own) {
        groups_.try_emplace(found, group_map::key_type{own})->second.first = &r;
        r.at_end.add(on_end::tell_cache);
        return false;
    }
    if (found->second.is_dissolving || !has_room_for(r)) return false;
    found->second.waiting.push_back(r);
    r.move_to(*this);
    ++waiting_;
    waiting_bytes_ += r.bytes().size();
    return true;
}

void joined_reads::ended(const request& first, const error* why) noexcept {
    const auto found = groups_.find(name_of(first));
    if (found == groups_.end() || found->second.first != &first) return;  // see before_write()
    group& g = found->second;
    if (g.waiting.empty()) {
        groups_.erase(found);
        return;
    }
    g.first = nullptr;
    g.was_given_up =
        why != nullptr && (*why == errc::timed_out || *why == errc::cancelled || base::awaits_other_credentials(*why));
    ended_.push_back(g);
}

void joined_reads::remove(group_map::iterator from, request& r) noexcept {
    group& g = from->second;
    g.waiting.erase(queue::s_iterator_to(r));
    r.move_to(request::place::nowhere);
    --waiting_;
    waiting_bytes_ -= r.bytes().size();
    if (g.first == nullptr && g.waiting.empty() && !g.is_dissolving) groups_.erase(from);
}

// A read that times out here gets the last error of the first read. Its timeout says as much about the connection as if
// it had been sent.
void joined_reads::give_up(engine& e, request& r, giving_up why) {
    const bool is_late = why == giving_up::expired;
    if (const request* const first = groups_.find(name_of(r))->second.first; first != nullptr && is_late) {
        r.route.last_error = first->route.last_error;
        connection* const on = first->in_flight_on();
        if (on != nullptr && !on->exclusive()) leave_connection(e, *on, r, why);
    }
    remove(r);
    end_unsent(e, r, why, is_late ? e.router().primary(r.facts().slot) : routing::no_node,
               routing::last_stage::behind_same_read);
}

// The others stay in the group while one goes on, since its end may give them up.
template <class Next>
void joined_reads::dissolve(group_map::iterator which, Next next) noexcept {
    group& g = which->second;
    g.unlink();
    g.first = nullptr;
    g.is_dissolving = true;
    while (!g.waiting.empty()) {
        request& r = g.waiting.front();
        remove(which, r);
        next(r);
    }
    groups_.erase(which);
}

void joined_reads::send(request& r) noexcept {
    engine_.cache()->missed(r.bytes(), io::clock::now());
    engine_.proceed(r, [&] { engine_.dispatcher().dispatch(r, request_order::origin::submitted); });
}

auto joined_reads::first_reached_by(const command_facts& write, bool for_group) noexcept -> group_map::iterator {
    const routing::key_reach reach = routing::reach_of_write(write, engine_.one_shard(), for_group);
    if (reach == routing::key_reach::nothing) return groups_.end();
    const auto first_from = [this](routing::order_key keys) {
        return std::find_if(groups_.lower_bound(name{keys, {}}), groups_.end(),
                            [](const auto& each) { return !each.second.is_dissolving; });
    };
    if (reach == routing::key_reach::everything || write.route != key_route::slot) return first_from(0);
    const auto of_slot = first_from(write.slot);
    return of_slot != groups_.end() && of_slot->first.first == write.slot ? of_slot : first_from(routing::every_slot);
}

bool joined_reads::is_reached_by(const command_facts& write) noexcept {
    return first_reached_by(write, false) != groups_.end();
}

void joined_reads::before_write(const request& write) noexcept {
    while (!empty()) {
        const auto next = first_reached_by(write.facts(), write.wants(demand::for_group));
        if (next == groups_.end()) return;
        dissolve(next, [this](request& r) { send(r); });
    }
}

// A reply is cached only when the replies to PTTL have followed it.
bool joined_reads::is_ready(const group& g) const noexcept {
    return !engine_.cache()->awaits_expiry(g.waiting.front().bytes());
}

bool joined_reads::can_resume() const noexcept {
    return !engine_.closed() &&
           std::any_of(ended_.begin(), ended_.end(), [this](const group& g) { return is_ready(g); });
}

void joined_reads::resume() noexcept {
    while (true) {
        const auto ready = std::find_if(ended_.begin(), ended_.end(), [this](const group& g) { return is_ready(g); });
        if (ready == ended_.end()) return;
        group& g = *ready;
        request& next = g.waiting.front();
        const auto place = groups_.find(name_of(next));
        if (g.was_given_up) {  // the node may be overloaded, so only one read takes its place
            g.unlink();
            g.first = &next;
            next.at_end.add(on_end::tell_cache);
            remove(place, next);
            send(next);
            continue;
        }
        dissolve(place, [this, has_news = !engine_.is_synchronous()](request& r) mutable {
            engine_.proceed(r, [&] {
                if (!has_news) cache_of(engine_).take_news(r.facts());
                has_news = true;
                if (!cache_of(engine_).answers(r)) send(r);
            });
        });
    }
}

void joined_reads::send_all() noexcept {
    while (!empty()) dissolve(groups_.begin(), [this](request& r) { send(r); });
}

void joined_reads::close(const error& why) noexcept {
    while (!empty()) dissolve(groups_.begin(), [&](request& r) { engine_.fail(r, why, executed::no); });
}

}  // namespace valkeyxx::clients
