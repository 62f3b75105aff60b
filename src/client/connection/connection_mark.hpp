// Refers to a connection until that ends. A `connection` object connects again after its end, so a pointer to it does
// not say whether the server still has the same connection. Requires the engine's lock.
#pragma once

#include <cstdint>
#include <memory>

#include "client/connection/connection.hpp"

namespace valkeyxx::clients {

class connection_mark {
  public:
    connection_mark() = default;
    explicit connection_mark(connection& c) noexcept : on_{c.weak_from_this()}, generation_{c.generation()} {}

    /// nullptr: the connection has ended.
    [[nodiscard]] std::shared_ptr<connection> open() const noexcept {
        auto c = on_.lock();
        return c && c->generation() == generation_ ? c : nullptr;
    }
    [[nodiscard]] bool is(const connection& c) const noexcept { return open().get() == &c; }

  private:
    std::weak_ptr<connection> on_;
    std::uint64_t generation_ = 0;
};

}  // namespace valkeyxx::clients
