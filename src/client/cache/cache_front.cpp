#include "client/cache/cache_front.hpp"

#include <algorithm>
#include <chrono>
#include <new>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/engine/engine.hpp"
#include "command_core/library_calls.hpp"
#include "features/caching/changed_keys.hpp"
#include "features/caching/slot_status.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

cache_front::cache_front(engine& e) noexcept : engine_{e}, joined_{e} {
    e.set_cache_listener(*this);
}

[[gnu::always_inline]] inline const value* cache_front::find(std::string_view bytes, const command_facts& facts,
                                                             io::time_point now) {
    const auto found = engine_.cache()->find(bytes, std::chrono::milliseconds{facts.kept_for}, now);
    if (found.ask != routing::no_node) engine_.nodes().connection_to(found.ask).probe(found.key);
    return found.reply;
}

// A write that waits for room has not removed its replies yet. Other clients of a shared cache may have other rules.
[[gnu::always_inline]] inline const value* cache_front::find_untracked(std::string_view bytes,
                                                                       const command_facts& facts, io::time_point now) {
    if (!engine_.limits().has_room(1, bytes.size())) return nullptr;
    if (engine_.cache()->is_shared() && !engine_.cache()->allows(*facts.info, bytes)) return nullptr;
    const value* const reply = find(bytes, facts, now);
    if (reply == nullptr) return nullptr;
    ++engine_.counters().commands;
    if (engine_.report().wants_commands()) engine_.report().found_in_cache(facts, now);
    return reply;
}

const value* cache_front::check_and_find(const encoded_command& c, io::time_point now) noexcept try {
    reply_cache& cache = *engine_.cache();
    if (!cache.knows(c.facts().slot)) return nullptr;
    const routing::node_id node = engine_.router().primary(c.facts().slot);
    const auto interval = engine_.settings().cache.check_interval;
    if (interval.count() == 0 || cache.needs_check(node, now)) {
        if (connection* const on = engine_.nodes().shared_connection(node)) on->look();
        if (interval.count() != 0) cache.checked(node, now + interval);
    }
    const value* const reply = find_untracked(c.bytes(), c.facts(), now);
    // An observer needs the lock.
    if (reply != nullptr && !engine_.report().wants_commands()) cache.admit_reader();
    return reply;
} catch (const std::bad_alloc&) {
    return nullptr;
}

void cache_front::submit(request& r, io::time_point now) noexcept try {
    const value* const reply =
        writes_.reach(r.facts(), r.bytes()) ? nullptr : find_untracked(r.bytes(), r.facts(), now);
    if (reply == nullptr) return engine_.submit_tracked(r);
    engine_.turns().note_hit(now);
    r.take_cached(reply->view());
} catch (const std::bad_alloc&) {
    engine_.submit_tracked(r);
}

bool cache_front::answers_request(request& r) {
    if (engine_.cache() == nullptr && engine_.report().is_first(reporter::once::no_cache)) {
        engine_.report().warn("cache_not_enabled", errc::invalid_argument,
                              "cached() has no effect, since the client has no cache: add cache=yes to the URL, or set "
                              "config::cache.enabled");
    }
    const bool by_its_keys = !r.route.substitute && !r.wants(demand::own_target);
    if (engine_.cache() == nullptr || !by_its_keys) {
        r.facts().how = handling::ordinary;
        return false;
    }
    if (r.facts().route != key_route::slot && !engine_.one_shard())
        return false;  // it will be split by slot, or refused
    if (!engine_.cache()->allows(*r.facts().info, r.bytes())) {
        r.facts().how = handling::ordinary;
        return false;
    }
    return answers(r);
}

bool cache_front::has_order(const request& r) const noexcept {
    return r.has_caller() || !engine_.is_synchronous();
}

bool cache_front::answers(request& r) {
    r.order.follows_write = has_order(r) && writes_.reach(r.facts(), r.bytes());
    if (r.order.follows_write) return false;
    const value* const reply = find(r.bytes(), r.facts(), io::clock::now());
    if (reply == nullptr) return false;
    r.route.attempt.reset({});
    engine_.finished(r, nullptr);
    r.on_reply(reply->view());
    return true;
}

bool cache_front::waits_for_same(request& r) {
    if (r.facts().route != key_route::slot && !engine_.one_shard()) return false;  // its parts come here
    if (joined_.joins(r)) return true;
    engine_.cache()->missed(r.bytes(), io::clock::now());
    return false;
}

bool cache_front::may_change_replies(const command_facts& write) const noexcept {
    const reply_cache& cache = *engine_.cache();
    if (write.route == key_route::slot && !engine_.one_shard()) return cache.knows(write.slot);
    return !cache.empty() && !routing::goes_to_publisher(write);
}

// In a cluster, a script stays in its slot, whose replies are dropped when it starts.
bool cache_front::needs_tracking(const command_facts& write) noexcept {
    return (!joined_.empty() && joined_.is_reached_by(write)) ||
           (is_users_script(*write.info) && engine_.one_shard() && may_change_replies(write));
}

// Cached replies that a write of this client changes are discarded when the write starts, and again when it ends. So
// later reads do not get the old value. The server's invalidation comes too late for this: after the reply, or on
// another connection.
void cache_front::begin_write(request& r) {
    if (has_order(r) && r.wants(demand::for_group)) {
        std::vector<std::string_view> commands;
        while (!r.grouped(commands.size()).empty()) commands.push_back(r.grouped(commands.size()));
        writes_.add_group(&r, commands);
    } else if (has_order(r)) {
        writes_.add(&r, r.facts(), r.bytes(), engine_.one_shard());
    }
    joined_.before_write(r);
    r.order.has_unnamed_keys = overwrite(r);
    r.at_end.add(on_end::tell_cache);
}

// A script may be sent again after later reads have run. Only those of its declared keys would then be repeated.
void cache_front::go_on_with_write(request& r) noexcept try {
    r.at_end.add(on_end::tell_cache);
    if (has_order(r) && is_users_script(*r.facts().info)) writes_.add(&r, r.facts(), r.bytes(), engine_.one_shard());
} catch (const std::bad_alloc&) {
    engine_.cache()->overwrite_all();
}

void cache_front::ended(request& r, const error* why) noexcept {
    if (r.facts().how == handling::cached) return joined_.ended(r, why);
    writes_.remove(&r);
    r.order.has_unnamed_keys = false;
    if (!overwrite(r)) return;
    const bool has_tracked_reply = why == nullptr && r.where() == request::place::in_flight && r.wire.on->tracks();
    engine_.cache()->await_invalidations(io::clock::now(), has_tracked_reply ? r.wire.on->node() : routing::no_node);
}

bool cache_front::overwrite(const request& r) noexcept try {
    if (engine_.cache()->empty()) return false;
    if (!r.wants(demand::for_group)) {
        const bool has_script = r.memory() != nullptr && r.memory()->script;
        return has_script ? overwrite_by_words(r.facts(), r.bytes(), r.memory()->script.text())
                          : overwrite(r.facts(), r.bytes());
    }
    for (std::size_t nth = 0; !r.grouped(nth).empty(); ++nth) {
        overwrite_by_words({.info = &entry_of(routing::words_of(r.grouped(nth)))}, r.grouped(nth));
    }
    return false;  // a group has no script of the user
} catch (const std::bad_alloc&) {
    engine_.cache()->overwrite_all();  // there is no memory to find the keys
    return false;
}

bool cache_front::overwrite(const command_facts& facts, std::string_view bytes) noexcept try {
    if (detail::is_plain(facts, {}) && facts.info->has(command_flags::write)) {
        if (!engine_.cache()->knows(facts.slot)) return false;
        if (const auto key = routing::only_key_of(*facts.info, bytes)) {
            engine_.cache()->overwrite(*key);
            return false;
        }
    }
    return overwrite_by_words(facts, bytes);
} catch (const std::bad_alloc&) {
    engine_.cache()->overwrite_all();
    return false;
}

[[gnu::noinline]] bool cache_front::overwrite_by_words(const command_facts& facts, std::string_view bytes,
                                                       std::string_view script) {
    reply_cache& cache = *engine_.cache();
    if (!may_change_replies(facts)) return false;
    const features::changed_keys changed = features::changes_of(facts, bytes, engine_.one_shard(), script);
    for (const std::string_view key : changed.keys) cache.overwrite(key);
    if (changed.slot) cache.overwrite_slot(*changed.slot);
    if (changed.all) cache.overwrite_all();
    return changed.unnamed;
}

// Handles the push `>2 invalidate [key ...]`. Null instead of the keys means all keys.
bool cache_front::invalidated(const connection& c, reply_view push) {
    if (engine_.cache() == nullptr || push.size() != 2 || push[0].text() != "invalidate") return false;
    const reply_view keys = push[1];
    if (keys.is_null()) {
        engine_.cache()->flush(c.node());
    } else {
        for (const reply_view key : keys) engine_.cache()->invalidate(key.text());
    }
    return true;
}

void cache_front::clear() {
    if (engine_.cache() != nullptr) engine_.cache()->clear();
}

void cache_front::forget(std::string_view key) {
    if (engine_.cache() != nullptr) engine_.cache()->forget_key(key);
}

void cache_front::forget(const encoded_command& c) {
    if (engine_.cache() == nullptr) return;
    if (engine_.one_shard() || routing::spread_of(c.facts()) != routing::spread::slots) {
        engine_.cache()->forget_request(c.bytes());
        return;
    }
    const routing::split_command split = routing::split_by_slot(c.bytes(), c.facts());
    for (const auto& part : split.fragments) engine_.cache()->forget_request(part.bytes);
}

void cache_front::topology_edited(bool is_new) {
    engine_.cache()->owners_changed([this](std::uint16_t slot) { return engine_.router().primary(slot); });
    if (is_new && engine_.cache()->is_shared() && engine_.layout() != detail::layout::one_server)
        check_shared_cache(*engine_.topology().current());
}

// The configuration does not tell whether the clients of a shared cache use the same cluster or service. The nodes do.
void cache_front::check_shared_cache(const shard_map& topology) {
    std::set<std::string> names;
    // Both, since sentinels do not know run IDs at first, and these change with each restart.
    const auto add = [&names](const node_info& node) {
        if (!node.id.empty()) names.insert(node.id);
        names.insert(node.address.text());
    };
    for (const shard_info& shard : topology.shards()) {
        add(shard.primary);
        std::for_each(shard.replicas.begin(), shard.replicas.end(), add);
    }
    if (!names.empty() && !engine_.cache()->has_nodes(std::move(names))) warn_of_own_cache();
}

void cache_front::warn_of_own_cache() const noexcept {
    engine_.report().warn(
        "cache_not_shared", errc::invalid_argument,
        "config::cache.shared is used by clients with other servers, another database or another user, so this client "
        "has a cache of its own");
}

void cache_front::take_news(const command_facts& about) {
    if (about.route != key_route::slot) {  // it will be split by slot
        take_all_news();
        return;
    }
    if (engine_.cache() == nullptr || !engine_.cache()->knows(about.slot)) return;
    const routing::node_id node = engine_.router().primary(about.slot);
    if (node != routing::no_node && engine_.nodes().connected(node, false)) engine_.nodes().connection_to(node).look();
}

void cache_front::take_all_news() {
    if (engine_.cache() != nullptr) engine_.nodes().look_at_tracked();
}

void cache_front::close(const error& why) noexcept {
    if (engine_.cache() == nullptr) return;
    engine_.cache()->exclude_readers();
    joined_.close(why);
}

bool cache_front::may_keep(routing::node_id node, std::uint16_t slot) const noexcept {
    return engine_.cache() != nullptr && engine_.router().primary(slot) == node;
}

void cache_front::probed(const connection& c, std::uint16_t slot, io::time_point asked, reply_view reply) {
    switch (features::slot_status_of(reply)) {
        case features::slot_status::serves:
            break;
        case features::slot_status::slot_leaves:
            engine_.cache()->overwrite_slot(slot);
            engine_.updater().want(io::clock::now(), c.node());
            break;
        case features::slot_status::cut_off:
            engine_.cache()->flush(c.node());
            engine_.updater().want(io::clock::now());
            return;
    }
    engine_.cache()->confirmed(c.node(), asked);
}

}  // namespace valkeyxx::clients
