// The keys of the tracked writes in progress. Such a write may still wait in the client, while the reply to an earlier
// read enters the cache. So the cache does not answer later reads of these keys. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <span>
#include <unordered_map>
#include <vector>

#include "client/connection/request.hpp"
#include "routing/retry/order_key.hpp"

namespace valkeyxx::clients {

class open_writes {
  public:
    /// Changes nothing if it throws.
    void add(const request& write, bool one_shard);
    /// Does nothing if the request is not there.
    void remove(const request& write) noexcept;

    /// Whether one of them may change a key of the read.
    [[nodiscard]] bool reach(const request& read) const { return !keys_of_.empty() && has_key_of(read); }

  private:
    [[nodiscard]] bool has_key_of(const request& read) const;
    void uncount(std::span<const routing::key_id> keys) noexcept;

    // For a write that does not name its keys: its order_key.
    std::unordered_map<const request*, std::vector<routing::key_id>> keys_of_;
    std::unordered_map<routing::key_id, std::size_t> counts_;
};

}  // namespace valkeyxx::clients
