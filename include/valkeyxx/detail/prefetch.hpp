// If many calls are in flight, their memory has left the processor's caches when they end. This loads it early.
// Internal.
#pragma once

#include <cstddef>
#include <cstdint>

#include <valkeyxx/detail/attributes.hpp>

namespace valkeyxx::detail {

/// Hints that the bytes from `From` to `To`, counted from `address`, will be written soon. Any address is harmless.
template <std::ptrdiff_t From, std::ptrdiff_t To>
[[VALKEYXX_ALWAYS_INLINE]] inline void prefetch_range([[maybe_unused]] std::uintptr_t address) noexcept {
#ifdef __GNUC__
    constexpr std::ptrdiff_t cache_line = 64;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): a pointer must stay within its object
    __builtin_prefetch(reinterpret_cast<const void*>(address + static_cast<std::uintptr_t>(From)), 1);
    if constexpr (From + cache_line < To) prefetch_range<From + cache_line, To>(address);
#endif
}

/// For prefetch_range(), also after the object is gone.
[[nodiscard]] inline std::uintptr_t address_number(const void* object) noexcept {
    return reinterpret_cast<std::uintptr_t>(object);
}

}  // namespace valkeyxx::detail
