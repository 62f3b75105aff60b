// How requests time out or are cancelled.
#include <new>
#include <string>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

bool engine::detach(request& r) noexcept {
    switch (r.where()) {
        case request::place::queued:
        case request::place::in_flight:
            return r.wire.on->abandon(r);
        case request::place::awaiting_connection:
            exclusive_.forget(r);
            return false;
        case request::place::waiting:
            waiting_.remove(r);
            return false;
        case request::place::awaiting_admission:
            stop_waiting_for_admission(r);
            return false;
        case request::place::awaiting_shard:
            leave_shard_queue(r);
            return false;
        case request::place::awaiting_topology:
            gate_.remove(r);
            return false;
        case request::place::plain:
        case request::place::scattered:
        case request::place::nowhere:
            return false;
    }
    return false;
}

void engine::give_up(request& r, giving_up why) noexcept {
    if (inherited_) {
        expire_inherited(r);
        return;
    }
    if (r.where() == request::place::plain) r.wire.on->track_plain();
    bool may_have_run = false;
    try {
        give_up(r, why, may_have_run);
    } catch (const std::bad_alloc&) {
        may_have_run = detach(r) || may_have_run;
        r.move_to(request::place::nowhere);
        const auto code = why == giving_up::cancelled ? errc::cancelled : errc::timed_out;
        fail(r, error{{.code = code}}, may_have_run ? executed::unknown : executed::no);
    }
}

void engine::give_up(request& r, giving_up why, bool& may_have_run) {
    if (r.where() == request::place::scattered) {
        r.route.substitute->give_up(why);
        return;
    }
    const bool cancelled = why == giving_up::cancelled;
    const auto no_room = [cancelled](const std::string& crowd) {
        const auto* const what = cancelled ? "cancelled while it waited for room: " : "no room within the deadline: ";
        return error{cancelled ? errc::cancelled : errc::timed_out, what + crowd};
    };
    if (r.where() == request::place::awaiting_admission) {
        error why_not = no_room(load()).with(r.name(), {}, 0, executed::no);
        stop_waiting_for_admission(r);
        turn_away(r, std::move(why_not));
        return;
    }
    if (r.where() == request::place::awaiting_shard) {
        const error why_not = no_room(load_of(*r.wire.on));
        leave_shard_queue(r);
        fail(r, why_not, executed::no);
        return;
    }
    if (!cancelled && r.where() == request::place::awaiting_topology) {
        const error why_not = gate_.expired();
        gate_.remove(r);
        fail(r, why_not, executed::no);
        return;
    }
    if (!cancelled && r.where() == request::place::awaiting_connection && exclusive_.is_full_for(r)) {
        const error why_not{errc::timed_out, "no connection within the deadline: " + exclusive_.limit_text()};
        exclusive_.forget(r);
        fail(r, why_not, executed::no);
        return;
    }
    const bool queued = r.where() == request::place::queued;
    const bool written = r.where() == request::place::in_flight;
    const bool delayed = written && r.wire.on->delays_write();
    may_have_run = detach(r);
    r.move_to(request::place::nowhere);
    if (may_have_run && !cancelled) timed_out_on_its_way(r);
    if (written) forsake(*r.wire.on, r, why);
    if (queued && !cancelled && r.room.counted) {
        const auto doubtful = doubtful_from(r);
        // If there is a connection, the request has waited for another reply, such as that of MULTI.
        r.wire.on->doubt(connection::doubt_by::command, doubtful);
        // Else the node may be at another address now.
        if (doubtful <= io::clock::now()) updater_->want(io::clock::now());
    }
    if (cancelled) {
        fail(r, error{errc::cancelled, "cancelled"}, may_have_run ? executed::unknown : executed::no);
        return;
    }
    if (!may_have_run && router_.ready() && r.route.attempt.has_slot() &&
        router_.primary(r.route.attempt.slot()) == routing::no_node) {
        const std::string slot = std::to_string(r.route.attempt.slot());
        fail(r, error{errc::slot_not_served, "no node serves slot " + slot}, executed::no);
        return;
    }
    const executed ran = may_have_run ? executed::unknown : executed::no;
    // Sentinels may find the primary down that the topology names.
    const bool no_primary = !router_.ready() || (of_service() && !may_have_run);
    // Not for the client's own commands: that problem consists of their errors.
    const std::string no_map = no_primary && r.room.counted ? updater_->problem() : std::string{};
    if (!no_map.empty() && servers_ == detail::layout::cluster) {
        fail(r, error{errc::no_topology, no_map}, ran);
        return;
    }
    std::string text = queued                     ? "no connection"
                       : delayed && !may_have_run ? "the node did not answer earlier commands"
                       : written && !may_have_run ? "the connection accepted no more data"
                                                  : "no reply";
    text += " within the deadline";
    if (r.route.last_error) text += "; the last error was: " + r.route.last_error->text();
    if (!no_map.empty()) text += "; " + no_map;
    fail(r, error{errc::timed_out, std::move(text)}, ran);
}

void engine::expire(request& r) noexcept {
    give_up(r, giving_up::expired);
}

// If the request was sent, its reply may still arrive. An exclusive connection is closed, so that the server does not
// take an element from a list (BLPOP) that is then lost. On a shared connection, the reply is discarded.
void engine::forsake(connection& on, const request& r, giving_up why) {
    // The other requests of its call go on there, and the replica_wait closes the connection after them.
    if (r.route.confirmation != nullptr && r.order.caller != nullptr && r.facts().how != handling::blocks &&
        on.exclusive()) {
        if (why == giving_up::expired) updater_->want(io::clock::now());
        return;
    }
    if (why == giving_up::cancelled) {
        // The caller wanted this, so it says nothing about the node.
        if (on.exclusive()) on.fail(base::brief_error(errc::client_closed, "its command was cancelled"));
        return;
    }
    const auto doubtful = doubtful_from(r);
    if (on.exclusive()) {
        on.fail(base::brief_error(errc::timed_out, "a command had no reply within its deadline"));
    } else {
        on.doubt(r.room.counted ? connection::doubt_by::command : connection::doubt_by::question, doubtful);
    }
    // A silent node may have been replaced. (A command of the client's own is followed by another one anyway.)
    const auto now = io::clock::now();
    if (r.room.counted && doubtful <= now) updater_->want(now);
}

bool engine::unnoticed(const request& r) const noexcept {
    const bool reads = r.facts().info->has(command_flags::readonly);
    switch (r.where()) {
        case request::place::plain:
        case request::place::in_flight:
            return reads && r.route.session == nullptr;  // the session would lose its connection
        case request::place::nowhere:
            return reads;  // it has ended
        case request::place::awaiting_admission:
        case request::place::awaiting_shard:
        case request::place::awaiting_topology:
            return true;
        case request::place::scattered:
            return reads || r.route.substitute->unnoticed();
        case request::place::queued:
        case request::place::awaiting_connection:
        case request::place::waiting:
            return reads || !r.route.attempt.may_have_run();
    }
    return false;
}

void request::on_due(io::time_point /*now*/) noexcept {
    engine_->expire(*this);
}

}  // namespace valkeyxx::clients
