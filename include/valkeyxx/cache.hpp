// Client-side caching: the client answers repeated reads from memory.
//
//   vk::config c{.seeds = {{"127.0.0.1", 7000}}};
//   c.cache.enabled = true;
//   vk::cluster cluster{c};
//   auto name = cluster.execute(get("user:1").cached(30s));   // the next identical command may be answered from memory
//
// See docs/cache.md for its guarantees.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <valkeyxx/detail/requirements.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

class shared_cache;

/// Which replies are removed from a full cache.
enum class cache_eviction : std::uint8_t {
    least_recently_used,    ///< the one that was not used for the longest time
    least_frequently_used,  ///< of those that were not used for long, the one with the fewest uses
};

/// Options of the cache for commands with `.cached()`. An aggregate.
struct cache_options {
    /// Cache replies. Servers notify the client when keys change (`CLIENT TRACKING`, which requires RESP3). If this is
    /// off, `.cached()` has no effect.
    /// URL: cache=yes|no
    bool enabled = false;
    /// The maximum size of all cached replies, including their index. When it is exceeded, the client removes some.
    /// URL: cache_max_bytes
    std::size_t max_bytes = 67'108'864;
    /// The client does not cache replies that need more memory than this.
    /// URL: cache_max_entry_bytes
    std::size_t max_entry_bytes = 1'048'576;
    /// The maximum time for which a reply is cached, whatever `.cached()` says. At least 1 ms.
    /// URL: cache_longest_ttl
    time_span longest_ttl = std::chrono::hours{1};
    /// The longest time by which a cached reply can be out of date if its node stops responding. The client uses the
    /// cached replies of a connection only if that connection has answered a request that was sent within this time.
    /// After half of this time, a hit makes the client send such a request. In a cluster, this is also the longest time
    /// for which the absence of a key is cached, because servers do not report a new key while its slot is being moved.
    /// At least 2 ms.
    /// URL: cache_max_silence
    time_span max_silence = std::chrono::seconds{1};
    /// Which replies the client removes when the cache is full.
    /// URL: cache_eviction=least_recently_used|least_frequently_used
    cache_eviction eviction = cache_eviction::least_recently_used;
    /// Cache only replies to these commands, such as `GET`; `.cached()` has no effect on others. Empty: all that can be
    /// cached.
    /// URL: cache_commands=GET,HGETALL
    std::vector<std::string> commands = {};
    /// Do not cache replies to these commands.
    /// URL: cache_excluded_commands=GET,HGETALL
    std::vector<std::string> excluded_commands = {};
    /// Cache only commands whose keys all begin with one of these texts. Empty: any keys.
    /// URL: cache_key_prefixes=user:,item:
    std::vector<std::string> key_prefixes = {};
    /// Do not cache commands with a key that begins with one of these texts.
    /// URL: cache_excluded_key_prefixes=user:,item:
    std::vector<std::string> excluded_key_prefixes = {};
    /// A cache that several clients of the same servers use together, instead of one for each client. It has limits of
    /// its own, and is used even if `enabled` is off. See shared_cache.hpp.
    std::shared_ptr<shared_cache> shared = {};
    /// A synchronous client looks for notifications before it returns a cached reply, which takes a system call. With
    /// this interval it looks only that often, so a reply can be that much older. Threads then get cached replies
    /// without waiting for each other, and their decoders can run at the same time. 0: it looks each time.
    /// URL: cache_check_interval
    time_span check_interval = {};
};

/// Statistics of the cache, as of one moment.
struct cache_stats {
    std::uint64_t hits = 0;           ///< commands that were answered from the cache
    std::uint64_t misses = 0;         ///< cached commands that had to be sent
    std::size_t entries = 0;          ///< current number of cached replies
    std::size_t bytes = 0;            ///< their approximate size
    std::uint64_t stored = 0;         ///< replies that were added to the cache
    std::uint64_t raced = 0;          ///< replies that were not cached because their keys changed before they arrived
    std::uint64_t evictions = 0;      ///< entries that were removed to make room
    std::uint64_t expirations = 0;    ///< entries that had expired
    std::uint64_t invalidations = 0;  ///< entries whose keys have changed, according to a server
    std::uint64_t overwritten = 0;    ///< entries whose keys this client has written
    std::uint64_t removed = 0;        ///< entries that the program has removed
    std::uint64_t moved = 0;          ///< entries whose slots have moved to another node
    std::uint64_t flushes = 0;        ///< broken connections and flushed servers, whose entries were all removed
    std::uint64_t untracked = 0;      ///< misses that could not be cached because their server does not track keys
};

}  // namespace valkeyxx
