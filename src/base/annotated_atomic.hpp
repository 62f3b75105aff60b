// An atomic variable by which threads pass other memory to each other: see race_detector.hpp. Counters and flags that
// stand for nothing else are a plain std::atomic.
#pragma once

#include <atomic>

#include "base/race_detector.hpp"

namespace valkeyxx::base {

/// As std::atomic.
template <class T>
class annotated_atomic {
  public:
    constexpr annotated_atomic() noexcept = default;
    constexpr explicit annotated_atomic(T first) noexcept : value_{first} {}

    [[nodiscard, gnu::always_inline]] T load(std::memory_order order = std::memory_order_seq_cst) const noexcept {
        return after(order, value_.load(order));
    }
    [[gnu::always_inline]] void store(T next, std::memory_order order = std::memory_order_seq_cst) noexcept {
        before(order);
        value_.store(next, order);
    }
    [[gnu::always_inline]] T exchange(T next, std::memory_order order = std::memory_order_seq_cst) noexcept {
        before(order);
        return after(order, value_.exchange(next, order));
    }
    [[gnu::always_inline]] bool compare_exchange_strong(T& expected, T next,
                                                        std::memory_order order = std::memory_order_seq_cst) noexcept {
        before(order);
        return after(order, value_.compare_exchange_strong(expected, next, order));
    }
    [[gnu::always_inline]] T fetch_sub(T less, std::memory_order order = std::memory_order_seq_cst) noexcept {
        before(order);
        return after(order, value_.fetch_sub(less, order));
    }

    /// For operations that pass nothing on.
    [[nodiscard]] std::atomic<T>& plain() noexcept { return value_; }

  private:
    [[gnu::always_inline]] void before(std::memory_order order) noexcept {
        if (order != std::memory_order_relaxed && order != std::memory_order_acquire) VALKEYXX_RELEASING(&value_);
    }
    // Only uses the address: another thread may have destroyed the variable by now.
    template <class Result>
    [[nodiscard, gnu::always_inline]] Result after(std::memory_order order, Result found) const noexcept {
        if (order != std::memory_order_relaxed && order != std::memory_order_release) VALKEYXX_ACQUIRED(&value_);
        return found;
    }

    mutable std::atomic<T> value_{};
};

}  // namespace valkeyxx::base
