// What synchronous calls need to know about the cancel_scopes of their thread.
#pragma once

#include "base/brief_error.hpp"
#include "client/engine/threads/leader_follower.hpp"

#include <valkeyxx/cancel.hpp>

namespace valkeyxx::clients {

/// nullptr: nothing can cancel the calls of this thread.
inline thread_local constinit const cancel_scope* innermost_scope = nullptr;

[[nodiscard]] inline bool caller_cancelled() noexcept {
    return innermost_scope != nullptr && this_thread_cancelled();
}

/// Lets a scope of this thread end the next wait of `w`.
inline void allow_cancelling(waiter& w) noexcept {
    w.leave_if(innermost_scope != nullptr ? this_thread_cancelled : nullptr);
}

/// Whether a scope has ended the wait of `w`. It does not end further ones, in which pops wait for their elements.
[[nodiscard]] inline bool takes_cancellation(waiter& w) noexcept {
    if (!w.may_be_cancelled() || !caller_cancelled()) return false;
    w.leave_if(nullptr);
    return true;
}

/// For a call that has sent nothing.
[[nodiscard]] inline error cancelled_by_scope() noexcept {
    return base::brief_error(errc::cancelled, "cancelled by a cancel_scope of this thread");
}

}  // namespace valkeyxx::clients
