// Some requests in progress, indexed by each slot that their keys have.
#pragma once

#include <cstdint>
#include <map>
#include <unordered_map>
#include <utility>
#include <vector>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

class requests_by_slot {
  public:
    [[nodiscard]] bool empty() const noexcept { return entries_.empty(); }
    [[nodiscard]] bool contains(const request& r) const noexcept { return entries_.contains(&r); }
    /// Changes nothing if it throws.
    void add(request& r, routing::order_key keys);
    /// Returns whether the request was there.
    bool remove(const request& r) noexcept;
    void clear() noexcept;

    /// The first one that was submitted before `r` and may have a slot in common with it; or nullptr.
    [[nodiscard]] request* first_before(const request& r) const noexcept;

  private:
    using index = std::multimap<std::pair<routing::order_key, std::uint64_t>, request*>;
    // Each request is also listed under this key.
    static constexpr routing::order_key all = routing::no_slot;

    [[nodiscard]] request* first_under(routing::order_key key, const request& before) const noexcept;

    index index_;
    std::unordered_map<const request*, std::vector<index::iterator>> entries_;
};

}  // namespace valkeyxx::clients
