// A lock-free list by which threads pass requests to the thread that does the I/O. That thread takes the whole list at
// once.
#pragma once

#include <atomic>
#include <cstdint>
#include <utility>

#include "base/annotated_atomic.hpp"

namespace valkeyxx::clients {

/// Something to start under the engine's lock. It belongs to the thread that passes it on, and exists until that thread
/// is notified of the end.
struct queued_call {
    void (*begin)(queued_call& self);
    queued_call* next = nullptr;
};

class call_queue {
  public:
    enum class taken : std::uint8_t { no, yes, first };

    /// `first`: the list was empty, so the other thread must be notified. `no`: the list is closed.
    taken add(queued_call& e) noexcept {
        queued_call* last = last_.load(std::memory_order_relaxed);
        do {
            if (last == &closed()) return taken::no;
            e.next = last;
        } while (!last_.compare_exchange_strong(last, &e));
        return last == nullptr ? taken::first : taken::yes;
    }
    /// Whether add() may succeed. This can change at any time.
    [[nodiscard]] bool open() const noexcept { return last_.load(std::memory_order_relaxed) != &closed(); }

    /// Whether take_all() would find any. Does not miss those of a thread that then finds the other one asleep.
    [[nodiscard]] bool any() const noexcept {
        const queued_call* const last = last_.load();
        return last != nullptr && last != &closed();
    }

    // For one thread at a time:
    void reopen() noexcept { last_.store(nullptr, std::memory_order_relaxed); }
    /// Passes all queued calls to `begin`, in their order.
    template <class Begin>
    void take_all(Begin begin) {
        if (open()) each(last_.exchange(nullptr, std::memory_order_acquire), begin);
    }
    /// The same, and closes the list.
    template <class Begin>
    void close(Begin begin) {
        if (open()) each(last_.exchange(&closed(), std::memory_order_acquire), begin);
    }

  private:
    static queued_call& closed() noexcept {
        static queued_call none{.begin = nullptr};
        return none;
    }
    template <class Begin>
    static void each(queued_call* last, Begin& begin) {
        queued_call* first = nullptr;
        while (last != nullptr) last = std::exchange(last->next, std::exchange(first, last));
        while (first != nullptr) begin(*std::exchange(first, first->next));  // `begin` may destroy the queued call
    }

    base::annotated_atomic<queued_call*> last_{&closed()};
};

}  // namespace valkeyxx::clients
