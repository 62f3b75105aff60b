// Some requests in progress, indexed by each of their keys, and by the slots of these.
#pragma once

#include <cstdint>
#include <map>
#include <unordered_map>
#include <utility>
#include <vector>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

/// As routing::keys_named_by(); for a wrapped request, those of its command.
[[nodiscard]] std::vector<routing::key_id> named_keys_of(const request& r);

class requests_by_slot {
  public:
    [[nodiscard]] bool empty() const noexcept { return index_.empty(); }
    /// Changes nothing if it throws.
    void add(request& r);
    /// Does nothing if the request is not there.
    void remove(const request& r) noexcept;

    enum class sharing : std::uint8_t { slot, key };
    /// The first one that was submitted before `r` and may have this in common with it; or nullptr. A request that does
    /// not name its keys may have any of its slots.
    [[nodiscard]] request* first_before(const request& r, sharing what) const noexcept;

  private:
    // By an order_key, a key_id or unnamed_in(), and by number.
    using index = std::multimap<std::pair<routing::key_id, std::uint64_t>, request*>;
    // Each request is also listed under this key.
    static constexpr routing::key_id all = routing::no_slot;

    [[nodiscard]] request* first_under(routing::key_id key, const request& before) const noexcept;

    index index_;
    std::unordered_map<const request*, std::vector<index::iterator>> entries_;
};

}  // namespace valkeyxx::clients
