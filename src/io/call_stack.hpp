// Replaces Asio's list of the event loops that a thread is running, in the library's private copy of Boost.
// cmake/private_boost.cmake includes this file before all others.
//
// The list is the only variable that this copy shares with the program's. If they share an io_context, each has to find
// the other's run() there. But Asio also takes the first entry for the thread's cache of freed memory, whose layout
// depends on its version and settings. So, unless the program is known to have the same Asio:
//  - we put an entry without a cache in front of each of ours, and another Asio in a callback allocates without one;
//  - we use only the cache behind such an entry, and allocate without one in a handler of another Asio.
// Asio uses other entries only if their key is its own event loop.
#pragma once

#include <atomic>

#include <boost/asio/detail/call_stack.hpp>
#include <boost/asio/detail/tss_ptr.hpp>

#include "base/same_asio.hpp"

// As in Asio's own headers, or the first entry's address would be hidden from the program in a shared library.
#pragma GCC visibility push(default)

namespace boost::asio::detail {

class thread_context;
class thread_info_base;

template <>
class call_stack<thread_context, thread_info_base> {
    /// The layout of `context` in each version of Asio.
    struct entry {
        const void* key;
        thread_info_base* value;
        entry* next;
    };

  public:
    /// Lists an event loop while it exists.
    class context {
      public:
        context(thread_context* loop, thread_info_base& of_thread) noexcept
            : own_{.key = loop, .value = &of_thread, .next = first()},
              cover_{.key = cover_key(), .value = nullptr, .next = &own_} {
            set_first(shares_cache() ? &own_ : &cover_);
        }
        context(const context&) = delete;
        context& operator=(const context&) = delete;
        ~context() { set_first(own_.next); }

        [[nodiscard]] thread_info_base* next_by_key() const noexcept { return find(own_.next, own_.key); }

      private:
        entry own_;
        entry cover_;
    };

    static thread_info_base* contains(thread_context* loop) noexcept { return find(first(), loop); }

    /// The cache that our Asio may use; nullptr: none.
    static thread_info_base* top() noexcept {
        const entry* const at = first();
        if (at == nullptr) return nullptr;
        if (at->key == cover_key()) return at->next->value;
        return shares_cache() ? at->value : nullptr;
    }

  private:
    static bool shares_cache() noexcept { return valkeyxx::base::has_same_asio.load(std::memory_order_relaxed); }
    // Differs from that of another valkeyxx in the process, which may have another Boost.
    static const void* cover_key() noexcept { return &valkeyxx::base::has_same_asio; }

    static thread_info_base* find(const entry* at, const void* key) noexcept {
        while (at != nullptr && at->key != key) at = at->next;
        return at != nullptr ? at->value : nullptr;
    }

    static entry* first() noexcept { return reinterpret_cast<entry*>(static_cast<context*>(head())); }
    static void set_first(entry* to) noexcept { head() = reinterpret_cast<context*>(to); }

#ifdef BOOST_ASIO_HAS_THREAD_KEYWORD_EXTENSION
    // It has no state of its own. `top_` is left to the program, where other settings give it another size.
    static tss_ptr<context> head() noexcept { return {}; }
#else
    // A client may still run when the program exits. The program's Asio shares `top_`, so it has the layout of `head`.
    // If that Asio initializes it first, it also destroys it, but only after the static objects that were made later.
    union never_destroyed {
        never_destroyed() : head{} {}
        ~never_destroyed() {}  // NOLINT(modernize-use-equals-default): that would delete it
        tss_ptr<context> head;
    };
    static inline never_destroyed top_;
    static tss_ptr<context>& head() noexcept { return top_.head; }
#endif
};

}  // namespace boost::asio::detail

#pragma GCC visibility pop
