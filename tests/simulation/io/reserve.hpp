// Memory does not run out in the simulation, so there is no reserve.
#pragma once

#include <cstddef>
#include <new>

namespace valkeyxx::io {

class reserve {
  public:
    static constexpr std::size_t for_results = 0;

    static void* take(std::size_t /*size*/, std::size_t /*most*/) { throw std::bad_alloc{}; }
    static void give_back(void* /*block*/) noexcept {}
    [[nodiscard]] static bool owns(const void* /*memory*/) noexcept { return false; }
};

}  // namespace valkeyxx::io
