// A client-side cache that several clients of the same servers use together.
//
//   auto cache = std::make_shared<vk::shared_cache>();
//   settings.cache.shared = cache;
//   vk::cluster one{settings}, another{settings};      // what one has read, the other finds
#pragma once

#include <memory>

#include <valkeyxx/cache.hpp>

namespace valkeyxx {

namespace clients {
class reply_cache;
struct shared_replies;
}  // namespace clients

/// A cache for `cache_options::shared`. All its clients must use the same servers, database and user. Thread-safe. See
/// docs/cache.md#share-a-cache-between-clients.
class shared_cache {
  public:
    /// The limits of the cache (`max_bytes`, `eviction` ...). Those in the configurations of its clients have no
    /// effect. Throws `exception` with `invalid_argument` if one is out of range.
    explicit shared_cache(const cache_options& limits = {});
    shared_cache(const shared_cache&) = delete;
    shared_cache& operator=(const shared_cache&) = delete;
    ~shared_cache();

    /// Of all clients together.
    [[nodiscard]] cache_stats statistics() const;

  private:
    friend class clients::reply_cache;

    std::unique_ptr<clients::shared_replies> replies_;
};

}  // namespace valkeyxx
