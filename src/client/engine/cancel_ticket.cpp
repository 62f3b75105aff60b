#include <valkeyxx/detail/cancel_ticket.hpp>

#include <mutex>

#include "client/engine/engine.hpp"

namespace valkeyxx::detail {

void cancel_ticket::cancel(bool only_unnoticed) noexcept {
    requested_ = true;
    if (!engine_) return;                        // it was never started
    const std::lock_guard here{engine_->mutex};  // the engine is not destroyed meanwhile
    clients::engine* const e = engine_->there;
    if (e == nullptr) return;
    const std::lock_guard lock{e->mutex()};
    if (call_ == nullptr || e->inherited()) return;  // in a forked child: the parent has its own copy of the call
    e->turns().start_staged();                       // the call may be among them, and may end there
    if (call_ != nullptr) give_up_(call_, only_unnoticed);
    // The event loop runs the completion handlers, since this function may have been called by one of them.
    e->flush_soon();
}

}  // namespace valkeyxx::detail
