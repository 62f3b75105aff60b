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
    /// Changes nothing if it throws.
    void add(request& r);
    /// Does nothing if the request is not there.
    void remove(const request& r) noexcept;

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
