// The part of the engine that serves the client-side cache: looks up replies before a command is sent, and drops
// outdated ones. Requires the engine's lock.
#pragma once

#include <cstdint>
#include <string_view>

#include "client/cache/joined_reads.hpp"
#include "client/connection/connection_events.hpp"
#include "client/connection/request.hpp"
#include "features/caching/open_writes.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/stats.hpp>

namespace valkeyxx::clients {

class cache_front final : public cache_events {
  public:
    explicit cache_front(engine& e) noexcept;

    // --- single commands, before they are tracked; these require a cache ---

    /// Whether the command has cached(), and no option that only a tracked request can check or follow.
    [[nodiscard]] static bool suits(const encoded_command& c) noexcept {
        const detail::call_options& own = c.options();
        return c.facts().how == handling::cached && c.facts().route == key_route::slot && c.memory() == nullptr &&
               (!own.for_this_call() ||
                (!own.has_no_time() && !own.has_reads() && own.replicas() == 0 && !own.apart()));
    }
    /// For a synchronous call that suits(): looks for invalidations if that is due, and then for the reply. The command
    /// has ended, unless this returns nullptr. The reply is good until the cache is used again.
    [[nodiscard]] const value* check_and_find(const encoded_command& c, io::time_point now) noexcept;
    /// In place of engine::submit(), for an asynchronous one without other options.
    void submit(request& r, io::time_point now) noexcept;

    // --- tracked reads ---

    /// For a command with cached(). True: the request has ended with a cached reply.
    [[nodiscard]] bool answers_request(request& r);
    /// The same for one that is known to be allowed.
    [[nodiscard]] bool answers(request& r);
    /// For a prepared request that has handling::cached, so it has missed. True: it waits for another one.
    [[nodiscard]] bool waits_for_same(request& r);
    [[nodiscard]] joined_reads& joined() noexcept { return joined_; }

    // --- writes ---

    /// A write must be tracked if joined reads precede it, or if the cache has to learn of its end.
    [[nodiscard]] bool needs_tracking(const command_facts& write) noexcept;
    /// A tracked write starts. This and the next ones require a cache.
    void begin_write(request& r);
    /// A plain write is tracked from now on.
    void go_on_with_write(request& r) noexcept;
    /// Drops the replies that a write is known to change. True: it may change other ones, too.
    bool overwrite(const command_facts& facts, std::string_view bytes) noexcept;
    /// For on_end::tell_cache.
    void ended(request& r, const error* why) noexcept;

    // --- events ---

    /// Processes invalidations that have arrived and concern this command (take_all_news(): any command). For a thread
    /// that is about to read the cache and does not run the event loop.
    void take_news(const command_facts& about);
    void take_all_news();
    bool invalidated(const connection& c, reply_view push) override;
    void probed(const connection& c, std::uint16_t slot, io::time_point asked, reply_view reply) override;
    [[nodiscard]] bool may_keep(routing::node_id node, std::uint16_t slot) const noexcept override;
    /// Requires a cache.
    void topology_edited(bool is_new);
    /// Tells the observer that the client cannot use config::cache.shared.
    void warn_of_own_cache() const noexcept;
    void close(const error& why) noexcept;

    /// Remove everything, the replies that depend on a key, or the reply to a command.
    void clear();
    void forget(std::string_view key);
    void forget(const encoded_command& c);

  private:
    [[nodiscard]] const value* find(std::string_view bytes, const command_facts& facts, io::time_point now);
    [[nodiscard]] const value* find_untracked(std::string_view bytes, const command_facts& facts, io::time_point now);
    // The single call of a thread has no order with the writes of other threads.
    [[nodiscard]] bool has_order(const request& r) const noexcept;
    void check_shared_cache(const shard_map& topology);
    [[nodiscard]] bool may_change_replies(const command_facts& write) const noexcept;
    bool overwrite(const request& r) noexcept;
    bool overwrite_by_words(const command_facts& facts, std::string_view bytes, std::string_view script = {});

    engine& engine_;
    joined_reads joined_;
    features::open_writes writes_;
};

[[nodiscard]] cache_front& cache_of(engine& e) noexcept;

}  // namespace valkeyxx::clients
