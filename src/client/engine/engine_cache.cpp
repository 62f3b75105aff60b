// The part of the engine that serves the client-side cache: looks up replies before a command is sent, and drops
// outdated ones. See also connection_cache.cpp.
#include "client/engine/engine.hpp"

#include <algorithm>
#include <chrono>
#include <new>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "command/keys.hpp"
#include "routing/caching/slot_status.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

bool engine::ended_by_cache(request& r) {
    if (r.facts().how == handling::uncacheable) {
        const auto* const why = r.facts().kept_for.is_zero()
                                    ? "the time for which to cache its reply is zero"
                                    : "its reply cannot be cached: the command changes its keys, or its reply "
                                      "depends on more than their values";
        r.route.substitute.reset();
        r.route.session = nullptr;
        r.route.attempt.reset({});
        fail(r, error{errc::invalid_argument, why}, executed::no);
        return true;
    }
    const bool by_its_keys = !r.route.substitute && r.uses_shared_connection() && r.route.pinned == routing::no_node &&
                             r.route.shard == routing::no_node;
    if (!cache_ || !by_its_keys) {
        r.facts().how = handling::ordinary;
        return false;
    }
    if (r.facts().route != key_route::slot && !one_shard()) return false;  // it will be split by slot, or refused
    if (!cache_->allows(*r.facts().info, r.bytes())) {
        r.facts().how = handling::ordinary;
        return false;
    }
    const auto ttl = static_cast<std::chrono::milliseconds>(r.facts().kept_for);
    const auto found = cache_->find(r.bytes(), ttl, io::clock::now());
    if (!found) return false;
    if (found->ask != routing::no_node) connection_to(found->ask).probe(found->key);
    r.route.attempt.reset({});
    finished(r, nullptr);
    r.on_reply(found->reply);
    return true;
}

// Discards cached replies that a write of this client changes: when the write starts, and again when it ends. So later
// reads do not get the old value. The server's invalidation comes too late for this: after the reply, or on another
// connection.
void engine::overwrite(const request& r) {
    if (r.wants(demand::for_group)) {  // it has the bytes of the first command only
        cache_->overwrite_slot(r.facts().slot);
        return;
    }
    const bool by_slot = r.facts().route == key_route::slot && !one_shard();
    if (by_slot && !cache_->knows(r.facts().slot)) return;
    // The keys of a transaction are in its commands, and a script may write others than it declares. But with the route
    // `any`, a script has no keys or a target: then those that it declares are looked up.
    const bool is_routed_script = r.facts().how == handling::script && r.facts().route != key_route::any;
    if (r.facts().how == handling::transaction || is_routed_script) {
        if (by_slot) {
            cache_->overwrite_slot(r.facts().slot);
        } else {
            cache_->overwrite_all();
        }
        return;
    }
    const listed_command& info = *r.facts().info;
    if (&info == &info_of(command_id::raw)) {
        cache_->overwrite_slot(r.facts().slot);  // a module's command: its first argument is probably its key
        return;
    }
    const auto words = routing::words_of(r.bytes());
    std::vector<std::uint32_t> positions;
    if (find_keys(info, words, positions) == key_search::found) {
        for (const auto at : positions) cache_->overwrite(words[at]);
    } else if (by_slot) {
        cache_->overwrite_slot(r.facts().slot);
    } else if (info.has(command_flags::write) || info.id == command_id::exec) {
        cache_->overwrite_all();  // FLUSHALL, SWAPDB, and the commands of a session between MULTI and EXEC
    }
}

// Called at the end of a request, which must not fail.
void engine::keys_changed(request& r) noexcept {
    r.at_end.remove(on_end::tell_cache);
    try {
        overwrite(r);
    } catch (const std::bad_alloc&) {
        cache_->overwrite_all();  // there is no memory to find the keys
    }
}

// Handles the push `>2 invalidate [key ...]`. Null instead of the keys means all keys.
bool engine::invalidated(const connection& c, reply_view push) {
    if (!cache_ || push.size() != 2 || push[0].text() != "invalidate") return false;
    const reply_view keys = push[1];
    if (keys.is_null()) {
        cache_->flush(c.node());
    } else {
        for (const reply_view key : keys) cache_->invalidate(key.text());
    }
    return true;
}

void engine::clear_cache() {
    if (cache_) cache_->clear();
}

void engine::forget_cached(std::string_view key) {
    if (cache_) cache_->forget_key(key);
}

void engine::forget_cached(const encoded_command& c) {
    if (!cache_) return;
    if (one_shard() || routing::spread_of(c.facts()) != routing::spread::slots) {
        cache_->forget_request(c.bytes());
        return;
    }
    for (const auto& part : routing::split_by_slot(c.bytes(), c.facts())) cache_->forget_request(part.bytes);
}

void engine::owners_changed() {
    cache_->owners_changed([this](std::uint16_t slot) { return router_.primary(slot); });
}

// The configuration does not tell whether the clients of a shared cache use the same cluster or service. The nodes do.
void engine::check_shared_cache() {
    if (servers_ == detail::layout::one_server) return;
    std::set<std::string> names;
    // Both, since sentinels do not know run IDs at first, and these change with each restart.
    const auto add = [&names](const node_info& node) {
        if (!node.id.empty()) names.insert(node.id);
        names.insert(node.address.text());
    };
    for (const shard_info& shard : current_map()->shards()) {
        add(shard.primary);
        std::for_each(shard.replicas.begin(), shard.replicas.end(), add);
    }
    if (names.empty() || cache_->has_nodes(std::move(names)) || !reporter_.active()) return;
    const error why{errc::invalid_argument,
                    "config::cache.shared is used by clients of other servers, so this client has a cache of its own"};
    reporter_.tell(&observer::happened, {.name = "cache_not_shared", .level = log_level::warning, .why = &why});
}

void engine::take_news(const command_facts& about) {
    if (about.route != key_route::slot) {  // it will be split by slot
        take_all_news();
        return;
    }
    if (!cache_ || !cache_->knows(about.slot)) return;
    const routing::node_id node = router_.primary(about.slot);
    if (node != routing::no_node && connected(node, false)) connection_to(node).look();
}

void engine::take_all_news() {
    if (!cache_) return;
    // By index, since handling a lost connection may create others.
    for (std::size_t i = 0; i < connections_.size(); ++i) {
        const auto c = connections_[i];
        if (c && c->tracks()) c->look();
    }
}

void engine::probed(const connection& c, std::uint16_t slot, io::time_point asked, reply_view reply) {
    switch (routing::slot_status_of(reply)) {
        case routing::slot_status::serves:
            break;
        case routing::slot_status::slot_leaves:
            cache_->overwrite_slot(slot);
            want_map(c.node());
            break;
        case routing::slot_status::cut_off:
            cache_->flush(c.node());
            want_map(routing::no_node);
            return;
    }
    cache_->confirmed(c.node(), asked);
}

}  // namespace valkeyxx::clients
