// The client-side cache as one client uses it: a cache of its own, or one that it shares with other clients.
//
// Everything but read() requires the engine's lock. A shared cache has a mutex besides, under which nothing else is
// locked.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "client/connection/cache_readers.hpp"
#include "features/caching/cache_rules.hpp"
#include "protocol/client_cache.hpp"
#include "routing/node_id.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/layout.hpp>

namespace valkeyxx::clients {

/// The data of a shared_cache.
struct shared_replies {
    explicit shared_replies(const cache_options& given) : limits{given} {}

    cache_options limits;
    std::mutex mutex;
    std::unique_ptr<protocol::client_cache> cache;  // made for the first client
    std::string servers;                            // the servers, database and user, which all clients have in common
    std::set<std::string> nodes;       // of their cluster or service, as one of them has last seen it; empty: unknown
    std::uint32_t joined = 0;          // clients so far
    std::uint32_t members = 0;         // clients at the moment
    const void* counted_by = nullptr;  // the client whose statistics have the size of the cache
    std::int64_t process = 0;
};

class reply_cache {
    // First, since their types are deduced. This one is for what may run beside client_cache::find_checked().
    template <class Use>
    decltype(auto) beside_readers(Use use) const {
        if (shared_ == nullptr) [[likely]]
            return use(*cache_);
        const std::lock_guard lock{shared_->mutex};
        return use(*cache_);
    }
    template <class Use>
    decltype(auto) with(Use use) {
        exclude_readers();
        return beside_readers(use);
    }

  public:
    using time_point = protocol::client_cache::time_point;
    using ticket = protocol::client_cache::ticket;

    /// Throws `exception` if the shared cache belongs to other servers, or to the parent of this process. Whether
    /// clients with several nodes have the same ones is not known before their topologies: see has_nodes().
    reply_cache(const config& settings, detail::layout servers);
    reply_cache(const reply_cache&) = delete;
    reply_cache& operator=(const reply_cache&) = delete;
    ~reply_cache();

    /// In layout::undecided, the cache is not shared. It stays the client's own if the shared cache belongs to other
    /// servers.
    void set_layout(const config& settings, detail::layout servers);

    [[nodiscard]] bool is_shared() const noexcept { return shared_ != nullptr; }
    /// The client has a topology with these nodes. From the first one on, it uses the shared cache. But if the other
    /// clients know none of these nodes, it gets a cache of its own instead, and this returns false. Requires
    /// is_shared().
    [[nodiscard]] bool has_nodes(std::set<std::string> names);

    struct hit {
        const value* reply = nullptr;  ///< good until the cache is used again; nullptr: there is none
        std::string_view key = {};     ///< with `ask`: one of its keys
        /// The node whose connection needs a new sign of life, so the caller sends it a request; `no_node`: none.
        routing::node_id ask = routing::no_node;
    };
    /// @param ttl  how old the reply may be
    hit find(std::string_view request, std::chrono::milliseconds ttl, time_point now) {
        return shared_ == nullptr ? hit_of(cache_->find(request, ttl, now)) : find_shared(request, ttl, now);
    }
    void missed(std::string_view request, time_point now) noexcept;
    [[nodiscard]] bool awaits_expiry(std::string_view request) const {
        return beside_readers([&](auto& c) { return c.awaits_expiry(request, source_of(0)); });
    }

    // For cache_options::check_interval.
    [[nodiscard]] bool needs_check(routing::node_id by, time_point now) const {
        return beside_readers([&](auto& c) { return c.needs_check(source_of(by), now); });
    }
    void checked(routing::node_id by, time_point until) {
        beside_readers([&](auto& c) { c.checked(source_of(by), until); });
    }
    /// Until the cache changes, this thread may read().
    void admit_reader() noexcept {
        if (readers_) readers_->admit();
    }
    void exclude_readers() noexcept {
        if (readers_) readers_->exclude();
    }
    /// Passes the reply to `use`, without the engine's lock. False: only find() can tell whether there is one.
    template <class Use>
    [[nodiscard]] bool read(std::string_view request, std::chrono::milliseconds ttl, Use use) noexcept {
        return readers_ && readers_->read([&] {
            const value* const reply = cache_->find_checked(request, ttl, time_point::clock::now());
            if (reply != nullptr) use(reply->view());
            return reply != nullptr;
        });
    }
    [[nodiscard]] std::uint64_t hits_of_readers() const noexcept { return readers_ ? readers_->hits() : 0; }

    /// Whether the configuration allows the reply to be cached.
    [[nodiscard]] bool allows(const listed_command& command, std::string_view request) const {
        return rules_.allow(command, request);
    }

    struct question {
        std::string_view request;
        std::span<const std::string_view> keys;
        std::chrono::milliseconds ttl;
        routing::node_id by;
    };
    ticket begin(const question& q, time_point now) {
        if (!admitted_) return 0;
        return with([&](auto& c) {
            return c.begin({.request = q.request, .keys = q.keys, .ttl = q.ttl, .by = source_of(q.by)}, now);
        });
    }
    void answered(ticket t, reply_view reply) {
        with([&](auto& c) { c.answered(t, reply); });
    }
    void expires(ticket t, reply_view reply) {
        with([&](auto& c) { c.expires(t, reply); });
    }
    void give_up(ticket t) {
        with([=](auto& c) { c.give_up(t); });
    }

    void invalidate(std::string_view key) {
        with([&](auto& c) { c.invalidate(key); });
    }
    void flush(routing::node_id by) {
        with([&](auto& c) { c.flush(source_of(by)); });
    }
    void overwrite(std::string_view key) {
        if (shared_ != nullptr || cache_->knows_key(key)) with([&](auto& c) { c.overwrite(key); });
    }
    void overwrite_slot(std::uint16_t slot) {
        with([&](auto& c) { c.overwrite_slot(slot); });
    }
    void overwrite_all() {
        with([](auto& c) { c.overwrite_all(); });
    }
    /// @param ran_on  the node on whose tracked connection the write was answered; otherwise `no_node`
    void await_invalidations(time_point now, routing::node_id ran_on) {
        with([&](auto& c) { c.await_invalidations(now, source_of(ran_on)); });
    }
    [[nodiscard]] std::optional<std::string> some_key_of(routing::node_id by) const {
        return beside_readers([&](auto& c) { return c.some_key_of(source_of(by)); });
    }
    [[nodiscard]] bool empty() const {
        return beside_readers([](auto& c) { return c.empty(); });
    }
    [[nodiscard]] bool knows(std::uint16_t slot) const {
        return beside_readers([=](auto& c) { return c.knows(slot); });
    }
    void lost(routing::node_id by) {
        with([&](auto& c) { c.lost(source_of(by)); });
    }
    void confirmed(routing::node_id by, time_point asked) {
        with([&](auto& c) { c.confirmed(source_of(by), asked); });
    }
    /// @param owner  who serves a slot
    void owners_changed(const std::function<routing::node_id(std::uint16_t)>& owner);

    // Requested by the user.
    void clear() {
        with([](auto& c) { c.clear(); });
    }
    void forget_key(std::string_view key) {
        with([&](auto& c) { c.forget_key(key); });
    }
    void forget_request(std::string_view request) {
        with([&](auto& c) { c.forget_request(request); });
    }

    void note_untracked() noexcept { ++own_stats_.untracked; }
    /// Of a shared cache: this client's hits and misses, and its size with one of the clients, so that sums are right.
    [[nodiscard]] cache_stats statistics() const;

  private:
    [[nodiscard]] static hit hit_of(const std::optional<protocol::client_cache::hit>& found) noexcept {
        if (!found) return {};
        if (!found->ask) return {.reply = found->reply};
        return {.reply = found->reply, .key = found->key, .ask = static_cast<routing::node_id>(found->from)};
    }
    hit find_shared(std::string_view request, std::chrono::milliseconds ttl, time_point now);
    void use_own(const cache_options& limits);
    [[nodiscard]] bool join_shared(const config& settings, detail::layout servers);
    void leave_shared() noexcept;
    [[nodiscard]] protocol::client_cache::source source_of(routing::node_id node) const noexcept {
        return protocol::client_cache::source{client_} << 32U | node;
    }

    features::cache_rules rules_;
    std::shared_ptr<shared_cache> keep_;  // while we use it
    shared_replies* shared_ = nullptr;    // nullptr: the cache is ours
    std::unique_ptr<protocol::client_cache> own_;
    protocol::client_cache* cache_ = nullptr;
    std::unique_ptr<cache_readers> readers_;  // with a check_interval, unless the cache is shared
    std::uint32_t client_ = 0;                // its number among those that share
    bool slots_move_;
    bool admitted_ = true;  // false: it is not known yet whether the shared cache is for the same servers
    cache_stats own_stats_;
    value found_;  // copies of what was found in a shared cache
    std::string found_key_;
};

}  // namespace valkeyxx::clients
