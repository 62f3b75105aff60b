// Connects a cancellation signal with a call in progress. Internal.
#pragma once

#include <atomic>
#include <memory>

#include <valkeyxx/detail/call_memory.hpp>
#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::clients {
template <class Call>
class cancellable;
struct weak_engine;
}  // namespace valkeyxx::clients

namespace valkeyxx::detail {

/// Refers to a call until it has finished or its client is gone. The cancellation signal holds one end, the handler of
/// the call the other.
class cancel_ticket : public in_call_memory {
  public:
    /// Ends the call with `errc::cancelled` if it is in progress; a blocking pop may still get its element. The handler
    /// is called from the event loop, never from this function. Any thread may call it, but not while the call is being
    /// started.
    /// @param only_unnoticed  only if the call cannot have had an effect yet
    void cancel(bool only_unnoticed) noexcept;
    /// Whether cancel() was called, even if the call had ended by then.
    [[nodiscard]] bool requested() const noexcept { return requested_; }

    friend void intrusive_ptr_add_ref(cancel_ticket* t) noexcept { t->held_.fetch_add(1, std::memory_order_relaxed); }
    friend void intrusive_ptr_release(cancel_ticket* t) noexcept {
        if (t->held_.fetch_sub(1, std::memory_order_acq_rel) == 1) delete t;
    }

  private:
    template <class Call>
    friend class clients::cancellable;

    std::atomic<int> held_ = 0;
    std::atomic<bool> requested_ = false;
    std::shared_ptr<clients::weak_engine> engine_;  // set when the call starts
    void* call_ = nullptr;                          // guarded by the engine's lock; nullptr: the call has finished
    void (*give_up_)(void* call, bool) = nullptr;
};

/// The ticket of a handler; nullptr if the handler does not support cancellation, such as a plain callback.
template <class Handler>
[[nodiscard]] cancel_ticket* ticket_of(const Handler& handler) noexcept {
    if constexpr (requires { handler.ticket(); }) {
        return handler.ticket();
    } else {
        return nullptr;
    }
}

}  // namespace valkeyxx::detail
