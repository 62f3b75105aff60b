// Memory for a result on its way to the executor of its handler; part of <valkeyxx/asio.hpp>.
#pragma once

#include <cstddef>
#include <memory>

#include <valkeyxx/detail/call_memory.hpp>
#include <valkeyxx/detail/handler_memory.hpp>

namespace valkeyxx::detail {

/// Uses the allocator of the handler. If that fails, it uses a small reserve, since the result would be lost.
template <class T, class OfHandler>
class result_allocator {
  public:
    using value_type = T;

    explicit result_allocator(const OfHandler& inner) noexcept : inner_(inner) {}
    template <class Other>
    explicit(false) result_allocator(const result_allocator<Other, OfHandler>& same) noexcept : inner_(same.inner()) {}

    [[nodiscard]] const OfHandler& inner() const noexcept { return inner_; }

    [[nodiscard]] T* allocate(std::size_t n) {
        if constexpr (own_alignment()) {
            return rebound().allocate(n);
        } else if constexpr (is_standard_allocator<OfHandler>) {
            return static_cast<T*>(allocate_result(n * sizeof(T)));
        } else {
            try {
                return rebound().allocate(n);
            } catch (...) {
                return static_cast<T*>(take_reserve(n * sizeof(T)));
            }
        }
    }
    void deallocate(T* memory, std::size_t n) noexcept {
        if constexpr (is_standard_allocator<OfHandler> && !own_alignment()) {
            free_result(memory, n * sizeof(T));
        } else if (!return_to_reserve(memory)) {
            rebound().deallocate(memory, n);
        }
    }

    friend bool operator==(const result_allocator& a, const result_allocator& b) noexcept {
        return a.inner_ == b.inner_;
    }

  private:
    static constexpr bool own_alignment() { return alignof(T) > alignof(std::max_align_t); }  // as the handler has
    [[nodiscard]] auto rebound() const noexcept { return allocator_rebound<T, OfHandler>(inner_); }

    [[no_unique_address]] OfHandler inner_;
};

}  // namespace valkeyxx::detail
