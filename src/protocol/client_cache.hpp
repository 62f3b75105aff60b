// The client-side cache. Replies are found by the whole request, and dropped by key, by slot, or by the connection on
// which they were read.
//
//   client_cache cache{limits};
//   if (auto hit = cache.find(request, 30s, now)) use(*hit->reply);
//   else {
//       cache.missed(request, now);
//       ticket t = cache.begin({.request = request, .keys = keys, .ttl = 30s, .by = node}, now);  // before it is sent
//       ...                                              // cache.invalidate(key) whenever the server reports it
//       cache.answered(t, reply);                        // the reply itself,
//       cache.expires(t, pttl_reply);                    // then one reply to PTTL for each key: now it is kept
//   }
//
// An invalidation between begin() and the last reply makes the ticket void: the late reply is not cached. A reply is
// stored with the time of its request, since its value was current at that time or later.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <boost/intrusive/list.hpp>
#include <boost/unordered/unordered_flat_map.hpp>

#include <valkeyxx/cache.hpp>
#include <valkeyxx/slot.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::protocol {

class client_cache {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using duration = std::chrono::steady_clock::duration;
    /// What was read by: there is one tracked connection to each node, and it is called by the node's number. The upper
    /// half is that of the client, if several share the cache.
    using source = std::uint64_t;
    /// A reply that is still awaited; 0: none.
    using ticket = std::uint64_t;

    /// @param slots_move  true for a cluster: if an absent key is created on another node, the client is not notified
    client_cache(const cache_options& limits, bool slots_move);
    /// The server has turned out to be a node of a cluster.
    void let_slots_move() noexcept { slots_move_ = true; }
    ~client_cache();
    client_cache(const client_cache&) = delete;
    client_cache& operator=(const client_cache&) = delete;

    struct hit {
        const value* reply;  ///< valid until the cache is changed
        source from;
        std::string_view key;  ///< with `ask`: one of its keys
        bool ask;              ///< its connection has been silent for long: ask it something now; said only once, and
                               ///< only to the client whose connection it is
    };
    /// Counts a hit.
    /// @param ttl    how old the reply may be, whoever has asked for it
    /// @param asker  any source of the client that asks
    std::optional<hit> find(std::string_view request, duration ttl, time_point now, source asker = 0) noexcept;
    /// The request is sent. Counts a miss, and drops its reply if that has expired.
    void missed(std::string_view request, time_point now) noexcept;
    /// The reply that find() would return, if its connection does not need a check; otherwise nullptr. Counts no hit.
    /// Many threads may call this at once, beside one that calls find(), checked() or const functions.
    [[nodiscard]] const value* find_checked(std::string_view request, duration ttl, time_point now) const noexcept;
    /// What has arrived on the connection was processed. It needs no check until this time, unless it is silent.
    void checked(source by, time_point until) noexcept;
    [[nodiscard]] bool needs_check(source by, time_point now) const noexcept;

    struct question {
        std::string_view request;
        std::span<const std::string_view> keys;  ///< at least one
        std::chrono::milliseconds ttl;
        source by;
    };
    /// Call this before the request is sent. Returns 0 if its reply will not be kept: the request is too large, the
    /// same request is already awaited, or all that are awaited take more than a quarter of `max_bytes`.
    ticket begin(const question& q, time_point now);
    /// The reply to the request. Errors are not kept.
    void answered(ticket t, reply_view reply);
    /// The reply to PTTL for one of the keys. After one such reply for each key, the entry is kept.
    void expires(ticket t, reply_view reply);
    /// Whether the client of `asker` has the reply to the request, but not yet all replies to PTTL.
    [[nodiscard]] bool awaits_expiry(std::string_view request, source asker) const noexcept;
    /// The reply will not be kept.
    void give_up(ticket t);

    /// The server reports that the key has changed.
    void invalidate(std::string_view key);
    /// The server reports that all its keys have changed.
    void flush(source by);
    /// This client changes or has changed the key.
    void overwrite(std::string_view key);
    void overwrite_slot(std::uint16_t slot);
    void overwrite_all();
    /// A write of this client has ended whose keys only invalidations name. The replies of each connection are not used
    /// until confirmed() shows that these have arrived.
    /// @param ran_on  the connection of the write: there, any later reply shows that
    void await_invalidations(time_point now, source ran_on) noexcept;
    /// A key of a reply of this connection; nullopt: it has none.
    [[nodiscard]] std::optional<std::string> some_key_of(source by) const;
    /// The user removes everything, or what depends on a key, or the reply to one request.
    void clear() noexcept;
    void forget_key(std::string_view key) noexcept;
    void forget_request(std::string_view request) noexcept;
    /// Whether no reply is kept or awaited.
    [[nodiscard]] bool empty() const noexcept { return entries_.empty(); }
    /// Whether any reply for the slot is kept or awaited.
    [[nodiscard]] bool knows(std::uint16_t slot) const noexcept { return !(*slots_)[slot].empty(); }
    [[nodiscard]] bool knows_key(std::string_view key) const noexcept { return groups_.contains(key); }

    /// The connection was lost.
    void lost(source by);
    /// The connection has answered a request that was sent at `asked`.
    void confirmed(source by, time_point asked);
    /// Slots may be served by others: drops what the client of these owners has read from somebody else than
    /// `owner(slot)`.
    void owners_changed(const std::function<source(std::uint16_t)>& owner);

    [[nodiscard]] cache_stats statistics() const noexcept;

  private:
    // For short texts, std::hash takes twice the instructions. The table mixes the bits further.
    struct text_hash {
        std::size_t operator()(std::string_view text) const noexcept {
            if (text.size() < 8) return std::hash<std::string_view>{}(text);
            std::uint64_t hash = text.size();
            const auto add = [&hash](const char* at) {
                std::uint64_t word = 0;
                std::memcpy(&word, at, 8);
                hash = (hash ^ word) * 0x9E3779B97F4A7C15ULL;
                hash = (hash ^ hash >> 32U) * 0x9E3779B97F4A7C15ULL;
            };
            const char* const last = text.data() + text.size() - 8;
            for (const char* at = text.data(); at < last; at += 8) add(at);
            add(last);
            return hash;
        }
    };

    struct entry;
    struct group;
    struct peer;

    // Links an entry to one of its keys.
    struct link : boost::intrusive::list_base_hook<> {
        entry* of = nullptr;
        group* at = nullptr;
    };
    using link_list = boost::intrusive::list<link, boost::intrusive::constant_time_size<false>>;
    using hook = boost::intrusive::list_member_hook<>;

    struct entry {
        entry() = default;
        std::string request;
        value reply;
        std::vector<link> keys;
        source by = 0;
        peer* of = nullptr;  // that source
        ticket id = 0;       // while the reply is awaited
        time_point asked{};
        time_point until{};
        std::size_t bytes = 0;
        std::size_t replies_due = 0;
        bool has_reply = false;
        std::uint32_t uses = 0;
        // By find_checked(), and not yet part of `uses` and of the order of use. Threads may lose each other's counts.
        std::atomic<std::uint8_t> new_uses = 0;
        hook in_use;     // in the list of kept replies, the most recently used one first
        hook of_source;  // in the list of its connection
    };
    using use_list = boost::intrusive::list<entry, boost::intrusive::constant_time_size<false>,
                                            boost::intrusive::member_hook<entry, hook, &entry::in_use>>;
    using source_list = boost::intrusive::list<entry, boost::intrusive::constant_time_size<false>,
                                               boost::intrusive::member_hook<entry, hook, &entry::of_source>>;

    // All entries with one key.
    struct group {
        std::string key;
        link_list entries;
        hook of_slot;
    };
    using slot_list = boost::intrusive::list<group, boost::intrusive::constant_time_size<false>,
                                             boost::intrusive::member_hook<group, hook, &group::of_slot>>;

    // A connection.
    struct peer {
        source_list entries;
        time_point sure{};                           // all changes up to this time have been reported
        time_point counts_from = time_point::min();  // answers to earlier requests confirm nothing
        std::atomic<time_point> checked_until{};
        bool asked = false;
    };

    [[nodiscard]] entry* valid(std::string_view request, duration ttl, time_point now) const noexcept;
    [[nodiscard]] bool needs_check(const peer& by, time_point now) const noexcept;
    void take_over_uses() noexcept;
    entry* waited_for(ticket t) noexcept;
    group& group_of(std::string_view key);
    void keep(entry& e);
    void leave_groups(entry& e) noexcept;
    void drop(entry& e) noexcept;
    void drop(entry& e, std::uint64_t& counted_as) noexcept;
    void drop_key(std::string_view key, std::uint64_t& counted_as) noexcept;
    [[nodiscard]] entry& next_to_go() noexcept;
    [[nodiscard]] static bool kept(const entry& e) noexcept { return e.id == 0; }

    cache_options limits_;
    bool slots_move_;
    boost::unordered_flat_map<std::string_view, std::unique_ptr<entry>, text_hash> entries_;
    boost::unordered_flat_map<std::string_view, std::unique_ptr<group>, text_hash> groups_;
    boost::unordered_flat_map<ticket, entry*> waited_for_;
    std::unordered_map<source, peer> peers_;  // its elements do not move
    std::unique_ptr<std::array<slot_list, slot_count>> slots_;
    // By slot: the only source of its client that has entries there, since owners_changed() has checked them.
    std::vector<source> sole_sources_;
    use_list in_use_;
    ticket last_ticket_ = 0;
    std::size_t bytes_ = 0;          // of kept entries
    std::size_t awaited_bytes_ = 0;  // of the others, which do not count towards `max_bytes`
    cache_stats stats_;
};

}  // namespace valkeyxx::protocol
