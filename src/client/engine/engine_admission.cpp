// Commands that exceed the limits. They wait for the limits of the client in `admission`, and for those of their shard
// in the shard_limit of its connection. In the latter they do not count as in progress, so a full shard does not block
// the others.
#include <algorithm>
#include <numeric>
#include <string>

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

bool engine::admits(request& r) {
    const bool waits = (config_.when_full == full_policy::wait || r.room.waits) && !closed_;
    if (waits && r.is_part()) return true;  // the whole command is admitted and waits for its parts
    if (!closed_ && admission_.waiting().empty() && admission_.takes(r.bytes().size())) return true;
    r.room.counted = false;
    if (!waits) {
        refuse(r);
        return false;
    }
    if (reporter_.wants_commands()) reporter_.started(r);
    r.move_to(request::place::awaiting_admission);
    admission_.enqueue(r);
    if (!r.has_own_clock()) timers_.add(r, r.deadline());
    return false;
}

void engine::admit_waiting() noexcept {
    if (!barriers_.empty()) pass_barriers();
    // Takes one request from each queue in turn. Requests that wait for a shard were admitted before, so they go first.
    for (bool moved = true; moved;) {
        moved = false;
        for (std::size_t i = 0; i < full_.size(); ++i) {
            connection& c = *full_[i];
            if (!shard_queue_moves(c)) continue;
            moved = true;
            take_from_shard_queue(c);
        }
        std::erase_if(full_, [](connection* c) { return c->limit().waiting().empty(); });
    }
    while (admission_.next_can_go()) {
        request& r = admission_.next();
        stop_waiting_for_admission(r);
        proceed(r, [&] { start(r); });
    }
}

void engine::stop_waiting_for_admission(request& r) noexcept {
    admission_.dequeue(r);
    timer_queue::remove(r);
    r.move_to(request::place::nowhere);
}

void engine::shard_is_full(request& r, connection& c) {
    if (c.limit().waiting().empty() && shard_takes(c, r)) {
        c.submit(r, false);
        return;
    }
    // A shard that answers will soon have room again.
    const bool waits = config_.when_full == full_policy::wait || (r.room.waits && !c.suspected());
    if (!waits || closed_) {
        fail(r, error{errc::queue_full, load_of(c)}, executed::no);
        return;
    }
    wait_for_room(r, c);
}

void engine::wait_for_room(request& r, connection& c) {
    admission_.leave(r.bytes().size());
    r.room.counted = false;
    r.route.attempt.reset(special_subject(r));  // it has not been sent
    r.wire.on = &c;
    r.move_to(request::place::awaiting_shard);
    c.limit().enqueue(r);
    if (std::find(full_.begin(), full_.end(), &c) == full_.end()) full_.push_back(&c);
}

bool engine::waits_for_room_behind_others(request& r) {
    if (r.route.attempt.sends() != 0 || !r.route.attempt.leads_to_primary() || r.route.confirmation != nullptr)
        return false;
    const routing::node_id node = router_.primary(r.route.attempt.slot());
    if (node == routing::no_node) return false;
    connection& c = connection_to(node);
    const auto& line = c.limit().waiting();
    if (line.empty() || line.front().number() > r.number()) return false;
    wait_for_room(r, c);
    return true;
}

bool engine::shard_takes(const connection& c, const request& r) const noexcept {
    return c.limit().takes(c.backlog() + waiting_.count_for(c.node()), r.bytes().size(), waiting_.bytes_for(c.node()));
}

bool engine::shard_queue_moves(connection& c) const noexcept {
    if (c.limit().waiting().empty()) return false;
    const request& r = c.limit().next();
    if (!r.is_part() && !admission_.takes(r.bytes().size())) return false;  // the whole command of a part is admitted
    const bool elsewhere =
        r.route.attempt.has_slot() && !r.route.attempt.reads() && router_.primary(r.route.attempt.slot()) != c.node();
    // The requests before it are redirected to the new node, too, and must not be overtaken.
    return elsewhere ? c.backlog() == 0 : shard_takes(c, r);
}

bool engine::any_shard_queue_moves() const noexcept {
    return std::any_of(full_.begin(), full_.end(), [this](connection* c) { return shard_queue_moves(*c); });
}

void engine::take_from_shard_queue(connection& c) noexcept {
    request& r = c.limit().next();
    leave_shard_queue(r);
    count(r);
    proceed(r, [&] {
        if (waiting_.blocks(r)) {
            wait_behind(r);
            return;
        }
        if (waits_for_siblings(r)) return;
        const routing::node_id node = r.route.attempt.start_quickly(router_);
        if (node == routing::no_node) {
            start_elsewhere(r);
        } else if (connection& to = connection_to(node); &to == &c || to.has_room(r)) {
            to.submit(r, false);
        } else {
            shard_is_full(r, to);
        }
    });
}

void engine::leave_shard_queue(request& r) noexcept {
    r.wire.on->limit().dequeue(r);
    r.move_to(request::place::nowhere);
}

std::size_t engine::waiting_for_room() const noexcept {
    return std::accumulate(full_.begin(), full_.end(), admission_.waiting().size(),
                           [](std::size_t sum, const connection* c) { return sum + c->limit().waiting().size(); });
}

std::string engine::load_of(const connection& c) const {
    return std::to_string(c.backlog() + waiting_.count_for(c.node())) + " commands of " +
           std::to_string(c.limit().bytes() + waiting_.bytes_for(c.node())) +
           " bytes are in progress for the shard of " + c.at().text() +
           " (see config::max_in_flight_per_shard and max_bytes_in_flight_per_shard)";
}

std::string engine::load() const {
    return std::to_string(admission_.commands()) + " commands of " + std::to_string(admission_.bytes()) +
           " bytes are in progress (see config::max_in_flight and max_bytes_in_flight)";
}

}  // namespace valkeyxx::clients
