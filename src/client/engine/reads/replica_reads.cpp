#include "client/engine/reads/replica_reads.hpp"

#include <algorithm>

#include "client/engine/engine.hpp"
#include "routing/reads/primary_rule.hpp"
#include "routing/reads/reader_ranking.hpp"
#include "routing/reads/replica_rule.hpp"

namespace valkeyxx::clients {
namespace {

using routing::read_reason;

constexpr std::chrono::milliseconds between_tracked_reads{500};

routing::own_writes::keys keys_written_by(const request& r) noexcept {
    return {.reach = r.order.writes, .slot = r.facts().slot};
}

routing::own_writes::keys keys_read_by(const command_facts& read) noexcept {
    return {.reach = routing::reach_of_read(read), .slot = read.slot};
}

// A command that blocks would keep reads at the primary for as long as it has nothing to do.
bool holds_up_reads(const request& r) noexcept {
    return r.facts().how != handling::blocks;
}

bool is_page_from_replica(const request& r) noexcept {
    return r.facts().info->id == command_id::scan && r.route.pinned != routing::no_node && r.session() == nullptr &&
           r.wants(demand::replica);
}

std::uint64_t& counter_of(read_stats& all, read_reason why) noexcept {
    switch (why) {
        case read_reason::replica:
            return all.replica;
        case read_reason::no_replica:
            return all.no_replica;
        case read_reason::staleness:
            return all.staleness;
        case read_reason::own_write:
            return all.own_write;
        case read_reason::unknown:
            return all.unknown;
        case read_reason::retry:
            return all.retry;
        case read_reason::none:
        case read_reason::preference:
            break;
    }
    return all.preference;
}

}  // namespace

replica_reads::replica_reads(engine& e)
    : engine_{e},
      writes_{e.settings().read_own_writes ? std::make_unique<routing::own_writes>() : nullptr},
      usual_bound_{e.settings().max_staleness.count() != 0 ? bound{e.settings().max_staleness} : std::nullopt},
      has_had_promises_{writes_ || usual_bound_} {}

// --- the client's own writes ---

void replica_reads::note_write(request& r) noexcept {
    if (r.at_end.has(on_end::tell_own_write)) return;
    r.order.writes = routing::reach_of_write(r.facts(), engine_.one_shard(), r.wants(demand::for_group));
    if (r.order.writes == routing::key_reach::nothing) return;
    r.at_end.add(on_end::tell_own_write);
    if (holds_up_reads(r)) writes_->begin(keys_written_by(r));
}

void replica_reads::forget_write(request& r) noexcept {
    if (r.at_end.take(on_end::tell_own_write) && holds_up_reads(r)) writes_->end(keys_written_by(r));
}

// A write that may have run counts like one that has.
void replica_reads::write_ended(const request& r, const error* why) noexcept {
    const auto keys = keys_written_by(r);
    if (why == nullptr || why->executed() != executed::no) {
        const routing::router& router = engine_.router();
        const auto now = io::clock::now();
        // They differ after ASK. A request with a substitute has no node of its own.
        const routing::node_id owner = router.primary(keys.slot);
        const routing::node_id last = r.route.attempt.at();
        writes_->written(keys, owner != routing::no_node ? router.reads_of(owner).address_hash : 0, now);
        if (last != routing::no_node && last != owner) writes_->written(keys, router.reads_of(last).address_hash, now);
    }
    if (holds_up_reads(r)) writes_->end(keys);
}

// --- reads ---

std::optional<std::chrono::milliseconds> replica_reads::bound_of(const request& r) const noexcept {
    if (r.own().bounded()) return std::chrono::milliseconds{r.facts().kept_for};
    return usual_bound_;
}

read_from replica_reads::policy_of(const request& r) const noexcept {
    const read_from configured = engine_.policy().reads;
    const read_from how = r.own().reads_or(r.own().bounded() ? routing::with_replicas(configured) : configured);
    return r.wants(demand::replica) ? routing::with_replicas(how) : how;
}

void replica_reads::begin_read(request& r) noexcept {
    r.route.read = read_reason::none;
    if (!r.facts().info->has(command_flags::readonly) || r.wants(demand::primary)) return;
    const bool has_node = r.wants(demand::own_target);  // or a session, which keeps the node of its first command
    const bool by_policy = policy_of(r) != read_from::primary && r.facts().how != handling::cached &&
                           (has_node || !r.facts().info->reads_at_primary());
    if (!by_policy && !r.wants(demand::replica)) return;
    const bool has_choice =
        r.route.pinned == routing::no_node && r.route.shard == routing::no_node && r.facts().route != key_route::any;
    r.route.read = has_choice && has_promise(r) ? reason_for_primary(r) : read_reason::replica;
    has_had_promises_ = has_had_promises_ || r.own().bounded();
    if (has_choice) r.at_end.add(on_end::tell_read);
}

// `replica`: there is none, whatever the replicas have. A read that stays at the primary for one of these reasons is an
// ordinary command, and keeps its order with the writes of its caller.
read_reason replica_reads::reason_for_primary(const request& r) const noexcept {
    // What a replica has reported holds only for the connection of the report.
    if (!r.terms().prefers_shared) return read_reason::preference;
    if (bound_of(r) == std::chrono::milliseconds{0}) return read_reason::staleness;
    return writes_ && writes_->is_writing(keys_read_by(r.facts())) ? read_reason::own_write : read_reason::replica;
}

void replica_reads::route(request& r) {
    routing::router& router = engine_.router();
    routing::attempt& tried = r.route.attempt;
    request_dispatcher& dispatcher = engine_.dispatcher();
    if (is_page_from_replica(r) && keeps_page(r)) return;
    const routing::node_id head = tried.has_slot() ? router.primary(tried.slot()) : routing::no_node;
    if (head != routing::no_node && waits_for_replicas(r, head, io::clock::now())) return;

    const routing::reader chosen = head != routing::no_node ? choose(r, io::clock::now()) : routing::reader{};
    if (chosen.node == routing::no_node) return dispatcher.perform(r, tried.start(router, engine_.policy()));
    r.route.read = chosen.reason;
    want_samples(head, bound_of(r), chosen.reason);
    dispatcher.perform(r, tried.start_at(chosen.node, chosen.reason == read_reason::replica));
}

// A page of a scan is for one node. If that may not be read, the scan goes on at another one.
bool replica_reads::keeps_page(request& r) {
    const routing::router& router = engine_.router();
    const routing::node_id replica = r.route.pinned;
    if (!router.is_replica(replica)) return false;
    if (waits_for_replicas(r, router.head_of(replica), io::clock::now())) return true;
    if (routing::may_be_read(router, replica)) return false;
    engine_.fail(r, error{errc::cannot_connect, "the replica may not have the data of its primary"}, executed::no);
    return true;
}

// Replicas are checked only for shards that the client reads from. So the first read waits until it is known which of
// them have data. It keeps most of its time, in case one of them does not answer.
bool replica_reads::waits_for_replicas(request& r, routing::node_id primary, io::time_point now) {
    const auto checked_by = engine_.updater().reads_from(primary, now);
    if (checked_by <= now) {
        if (primary >= plain_until_.size()) plain_until_.resize(engine_.router().known_nodes());
        plain_until_[primary] = now + between_tracked_reads;
    }
    const auto until = std::min(checked_by, r.deadline() - engine_.time_allowed(r) * 3 / 4);
    if (until <= now) return false;
    engine_.order().wait_until(r, until);
    r.waited.reason = wait_reason::connection;  // to a replica
    return true;
}

routing::reader replica_reads::choose(const request& r, io::time_point now) noexcept {
    routing::router& router = engine_.router();
    const std::uint16_t slot = r.route.attempt.slot();
    const routing::node_id head = router.primary(slot);
    if (head == routing::no_node || !r.route.attempt.has_promise()) {
        return routing::choose_reader(router, slot, policy_of(r));
    }
    return routing::choose_reader(router, slot, policy_of(r), promise_for(r.facts(), bound_of(r), head, now));
}

routing::read_promise replica_reads::promise_for(const command_facts& read, bound most, routing::node_id head,
                                                 io::time_point now) const noexcept {
    routing::read_promise promise{.now = now};
    if (most) promise.bound = now - *most;
    if (writes_)
        promise.own_write = writes_->last_write(keys_read_by(read), engine_.router().reads_of(head).address_hash);
    return promise;
}

void replica_reads::want_samples(routing::node_id head, bound most, read_reason why) noexcept {
    routing::sample_pace& pace = engine_.router().reads_of(head).pace;
    if (writes_ && (why == read_reason::own_write || why == read_reason::unknown)) {
        pace.missed_own_write();
    } else if (most) {
        pace.has_bound(*most);
    }
}

connection* replica_reads::connection_for_promise(const request& r, routing::node_id replica) {
    connection* const c = engine_.nodes().shared_connection(replica, true);
    if (c == nullptr) return nullptr;
    if (c->may_have_ended()) c->check_after_rest();
    return c->is_open_to(1, r.wire_size()) ? c : nullptr;
}

// A read leaves only one node in this way: it may be the read itself that takes so long.
void replica_reads::leave(connection& silent) {
    if (!silent.ready() || silent.exclusive()) return;
    const auto now = io::clock::now();
    const error why{errc::timed_out, "the node does not answer, so the read goes to another one"};
    silent.track_plain();
    for (request* const r : silent.tracked_in_flight()) {
        routing::attempt& tried = r->route.attempt;
        if (!tried.reads() || !tried.has_slot() || tried.has_left_silent_node() ||
            !engine_.recovery().may_go_elsewhere(*r))
            continue;
        const routing::node_id other = choose(*r, now).node;
        if (other == routing::no_node || !routing::can_answer_reads(engine_.router().status(other))) continue;
        engine_.report().retried(*r, why);
        ++engine_.counters().retries;
        tried.leaves_silent_node(silent.abandon(*r));
        r->move_to(request::place::nowhere);
        // Not sent from here, which could end the others in this list.
        engine_.proceed(*r, [&] { engine_.order().wait_until(*r, now); });
    }
}

void replica_reads::answered(const request& r) noexcept {
    const connection& by = *r.wire.on;
    const bool is_first = r.route.attempt.sends() == 1 && r.route.read != read_reason::replica;
    const read_reason why = by.reading() ? read_reason::replica : is_first ? r.route.read : read_reason::retry;
    ++counter_of(engine_.counters().reads, why);
    ++engine_.tally(by.node()).reads;  // which exists, since the node has a connection
}

// --- plain reads ---

routing::reader replica_reads::choose_plain(const command_facts& read) noexcept {
    routing::router& router = engine_.router();
    const routing::node_id head = router.primary(read.slot);
    if (head >= plain_until_.size() || plain_until_[head] <= engine_.called_at()) return {};
    const routing::reader chosen = writes_ || usual_bound_
                                       ? choose_plain_with_promise(read, head)
                                       : routing::choose_reader(router, read.slot, engine_.settings().reads);
    if (chosen.node == routing::no_node || router.status(chosen.node).is_open()) return chosen;
    routing::take_back_choice(router, read.slot, chosen.node);
    return {};
}

[[gnu::noinline]] routing::reader replica_reads::choose_plain_with_promise(const command_facts& read,
                                                                           routing::node_id head) noexcept {
    routing::router& router = engine_.router();
    const auto now = io::clock::now();
    const bool needs_sample = router.reads_of(head).pace.is_due(now, router.replicas_of(head).size() + 1);
    if (needs_sample || (writes_ && writes_->is_writing(keys_read_by(read)))) return {};
    return routing::choose_reader(router, read.slot, engine_.settings().reads,
                                  promise_for(read, usual_bound_, head, now));
}

void replica_reads::sent_plain(const command_facts& read, read_reason why) noexcept {
    if (why != read_reason::none) want_samples(engine_.router().primary(read.slot), usual_bound_, why);
}

void replica_reads::answered_plain(const unread_replies& offered, std::size_t count) noexcept {
    std::uint64_t& of_node = engine_.tally(offered.from).reads;
    if (offered.on.reading()) {
        engine_.counters().reads.replica += count;
        of_node += count;
        return;
    }
    for (const auto& entry : offered.due.first(count)) {
        if (entry.owner->route.read == read_reason::none) continue;
        ++counter_of(engine_.counters().reads, entry.owner->route.read);
        ++of_node;
    }
}

}  // namespace valkeyxx::clients
