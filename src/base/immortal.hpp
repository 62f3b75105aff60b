// Objects that are never destroyed. Clients, locks and subscribers with static storage duration may use the library
// after its own static objects would have been destroyed.
#pragma once

#include <cstddef>
#include <new>
#include <utility>

#include "base/annotated_atomic.hpp"

namespace valkeyxx::base {

/// A static object: `static const immortal<script> release{"..."}; return *release;`
template <class T>
class immortal {
  public:
    template <class... Args>
    explicit immortal(Args&&... args) {
        object_.store(::new (static_cast<void*>(room_)) T(std::forward<Args>(args)...), std::memory_order_release);
    }
    immortal(const immortal&) = delete;
    immortal& operator=(const immortal&) = delete;

    const T& operator*() const noexcept { return *object_.load(std::memory_order_acquire); }

  private:
    alignas(T) std::byte room_[sizeof(T)];
    annotated_atomic<const T*> object_;  // a program's thread sanitizer does not see the guard of a static variable
};

}  // namespace valkeyxx::base
