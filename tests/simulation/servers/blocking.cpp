#include "servers/blocking.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include "servers/replies.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::blocking {
namespace {

using namespace std::chrono_literals;
using reason = blockage::reason;

void block(call& c, blockage why) {
    c.s.blocked = why;
    if (why.until != time_point::max()) c.w.time.at(why.until, [&n = c.n] { n.review(); });
}

// 0 means no limit.
template <class Unit>
time_point end_of(std::string_view limit) {
    const std::chrono::duration<double, Unit> time{std::stod(std::string{limit})};
    return time.count() == 0 ? time_point::max() : scheduler::now() + std::chrono::ceil<duration>(time);
}

void append_element(call& c, std::size_t key, std::string_view element) {
    c.n.write(key, c.n.read(key) + std::string{element} + ";");
}

// Nullopt: the list is empty. The command then waits, except LMOVE, LMPOP, or in a transaction.
std::optional<std::string> take_element(call& c) {
    const std::size_t key = c.keys[0];
    const std::string list = c.n.read(key);
    if (list.empty()) {
        if (c.in_transaction || !c.word(0).starts_with("B")) return std::nullopt;
        // Valkey 8.0.1 also keeps the end of the earlier wait if that was for a pause, which has none.
        const time_point until = c.s.was_blocked ? c.s.was_blocked->until : end_of<std::ratio<1>>(c.words.back());
        block(c, {.waits_for = reason::element, .until = until, .key = key});
        return std::nullopt;
    }
    const std::size_t end = list.find(';');
    c.n.write(key, list.substr(end + 1));
    executed(c, 0);
    return list.substr(0, end);
}

std::int64_t replicas_with(std::int64_t offset, const std::vector<std::int64_t>& acknowledged) {
    return std::ranges::count_if(acknowledged, [offset](std::int64_t each) { return each >= offset; });
}

void tell_count(call& c, std::int64_t replicas) {
    if (c.word(0) == "WAITAOF") {
        reply::array(c.out, 2);
        reply::integer(c.out, 1);
    }
    reply::integer(c.out, replicas);
}

// Replicas apply their stream when they are looked at. So the node looks, less and less often, while WAIT lasts.
void look_at_replicas(world& w, node& n, const std::weak_ptr<link>& waiting, duration after) {
    w.time.after(after, [&w, &n, waiting, after] {
        n.review();
        const auto l = waiting.lock();
        if (!l || !l->open_at_server() || !l->state().blocked) return;
        if (l->state().blocked->waits_for == reason::replicas) {
            look_at_replicas(w, n, waiting, std::min<duration>(2 * after, 50ms));
        }
    });
}

}  // namespace

std::vector<std::int64_t> acknowledged_offsets(world& w, const node& primary) {
    std::vector<std::int64_t> all;
    for (std::size_t i = 0; i < w.nodes.size(); ++i) {
        node& other = w.nodes.at(static_cast<int>(i));
        if (other.primary != primary.index() || !other.runs() || other.group != primary.group) continue;
        w.nodes.replicate(other);
        const bool follows = other.linked && !other.loading() && other.stream.now.id == primary.stream.now.id;
        if (follows) all.push_back(other.stream.now.offset);
    }
    return all;
}

void push(call& c) {
    append_element(c, c.keys[0], c.word(2));
    executed(c, 0);
    const std::string& list = c.n.read(c.keys[0]);
    reply::integer(c.out, std::count(list.begin(), list.end(), ';'));
}

void pop(call& c) {
    const auto element = take_element(c);
    if (c.s.blocked) return;
    if (!element) return reply::null_array(c.out, c.s.protocol);
    reply::array(c.out, 2);
    const bool is_lmpop = c.word(0) == "LMPOP";
    reply::bulk(c.out, c.word(is_lmpop ? 2 : 1));
    if (is_lmpop) reply::array(c.out, 1);
    reply::bulk(c.out, *element);
}

void move(call& c) {
    const auto element = take_element(c);
    if (c.s.blocked) return;
    if (!element) return reply::null(c.out, c.s.protocol);
    append_element(c, c.keys.back(), *element);
    reply::bulk(c.out, *element);
}

void wait(call& c) {
    if (!c.n.acts_as_primary()) {
        const bool for_disk = c.word(0) == "WAITAOF";
        return reply::error(
            c.out, "ERR " + std::string{c.word(0)} + " cannot be used with replica instances. Please also note that " +
                       (for_disk ? "" : "if a replica is configured to be writable (which is not the default) ") +
                       "writes to replicas are just local and are not propagated.");
    }
    const std::int64_t wanted = std::stoll(std::string{c.word(c.words.size() - 2)});
    const std::int64_t count = replicas_with(c.s.written_up_to, acknowledged_offsets(c.w, c.n));
    if (count >= wanted || c.in_transaction) return tell_count(c, count);
    block(c, {.waits_for = reason::replicas,
              .until = end_of<std::milli>(c.words.back()),
              .replicas = wanted,
              .offset = c.s.written_up_to});
    look_at_replicas(c.w, c.n, c.s.connection->weak_from_this(), 1ms);
}

void pause(call& c) {
    const bool ends = c.word(1) == "UNPAUSE";
    c.n.paused_until = ends ? scheduler::now() : std::max(c.n.paused_until, end_of<std::milli>(c.word(2)));
    c.w.time.at(c.n.paused_until, [&n = c.n] { n.review(); });
    reply::simple(c.out, "OK");
}

bool postpone(call& c, unsigned traits) {
    if ((traits & (writes | may_replicate)) == 0 || scheduler::now() >= c.n.paused_until) return false;
    block(c, {.waits_for = reason::pause});
    return true;
}

bool is_over(world& w, node& n, const server_session& s, std::optional<std::vector<std::int64_t>>& acknowledged) {
    const blockage& b = *s.blocked;
    if (b.waits_for == reason::pause) return scheduler::now() >= n.paused_until;
    if (scheduler::now() >= b.until || !n.acts_as_primary()) return true;
    if (b.waits_for == reason::replicas) {
        if (!acknowledged) acknowledged = acknowledged_offsets(w, n);
        return replicas_with(b.offset, *acknowledged) >= b.replicas;
    }
    if (!n.read(b.key).empty()) return true;
    if (w.settings.single) return false;
    const chunk_index chunk = w.keys.chunk_with(b.key);
    return n.cluster_down() || (n.sees.owner(chunk) != n.index() && !n.importing.contains(chunk));
}

bool ends_now(call& c) {
    const blockage& b = *c.s.was_blocked;
    if (b.waits_for == reason::pause) return false;
    if (!c.n.acts_as_primary()) {
        reply::error(c.out,
                     "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)");
        c.s.closes = true;
    } else if (b.waits_for == reason::replicas) {
        tell_count(c, replicas_with(b.offset, acknowledged_offsets(c.w, c.n)));
    } else if (scheduler::now() >= b.until && c.n.read(b.key).empty()) {
        reply::null_array(c.out, c.s.protocol);
    } else {
        return false;
    }
    return true;
}

}  // namespace valkeyxx::simulation::blocking
