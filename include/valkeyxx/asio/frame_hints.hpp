// The likely addresses of the frames of a coroutine that awaits a call; part of <valkeyxx/asio.hpp>.
#pragma once

#include <cstdint>

#include <valkeyxx/detail/prefetch.hpp>

namespace valkeyxx::detail {

/// Asio resumes a coroutine through three frames, each of which points to the next, so their cache misses do not
/// overlap. The addresses here are only prefetched: a wrong guess costs time, and nothing else. The ranges fit the
/// frames of Boost 1.81 with GCC 12.
struct frame_hints {
    std::uintptr_t entry = 0;      ///< the promise of co_spawn()
    std::uintptr_t operation = 0;  ///< the argument in the frame of use_awaitable
    std::uintptr_t caller = 0;     ///< the argument of execute(), in the frame of the user's coroutine

    [[VALKEYXX_ALWAYS_INLINE]] void prefetch() const noexcept {
        if (caller == 0) return;
        if (entry != 0) prefetch_range<32, 192>(entry);
        prefetch_range<-160, 256>(operation);
        prefetch_range<-256, 192>(caller);
    }
};

/// For frame_hints::entry; 0 if the handler does not tell it.
template <class Handler>
[[nodiscard]] std::uintptr_t entry_frame_of([[maybe_unused]] Handler& handler) noexcept {
    if constexpr (requires {
                      typename Handler::awaitable_type;
                      detail::address_number(handler.entry_point());
                  }) {
        return detail::address_number(handler.entry_point());
    } else {
        return 0;
    }
}

}  // namespace valkeyxx::detail
