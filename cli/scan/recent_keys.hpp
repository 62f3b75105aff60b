// Remembers keys that a scan of a single server has already returned.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>
#include <unordered_set>
#include <utility>

namespace valkeyxx::cli {

/// A server's SCAN returns a key again only if its hash table has shrunk meanwhile. Such keys come from buckets that
/// were merged with the current one, and were returned recently. So it is enough to remember the latest keys, until the
/// scan starts again.
class recent_keys {
  public:
    /// @param enough  how many keys to remember at least
    explicit recent_keys(std::size_t enough = 262'144) : enough_{enough} {}

    /// Returns false if the key was there.
    bool add(std::string_view key) {
        const auto mark = std::hash<std::string_view>{}(key);
        if (older_.contains(mark) || !latest_.insert(mark).second) return false;
        if (latest_.size() == enough_) {
            older_ = std::move(latest_);
            latest_ = {};
        }
        return true;
    }

  private:
    std::size_t enough_;
    std::unordered_set<std::size_t> latest_{};
    std::unordered_set<std::size_t> older_{};
};

}  // namespace valkeyxx::cli
