// Connects a call with the cancel_ticket that can cancel it.
#pragma once

#include "client/engine/engine.hpp"

#include <valkeyxx/detail/cancel_ticket.hpp>

namespace valkeyxx::clients {

/// `Call` derives from this class and has `void cancel(bool only_unnoticed) noexcept`, which is called under the
/// engine's lock between begins() and ends(). The function is not virtual, since a request must fit into the storage
/// that its receiver provides.
template <class Call>
class cancellable {
  protected:
    /// Called before the start. The ticket must exist until ends().
    void begins(engine& e, detail::cancel_ticket& ticket) noexcept {
        ticket_ = &ticket;
        ticket.engine_ = e.weak_ref();
        ticket.call_ = this;
        ticket.give_up_ = [](void* call, bool only_unnoticed) noexcept {
            static_cast<Call*>(static_cast<cancellable*>(call))->cancel(only_unnoticed);
        };
    }
    /// The call has its result. Requires the engine's lock. Does nothing without begins().
    void ends() noexcept {
        if (ticket_ != nullptr) [[unlikely]]
            ticket_->call_ = nullptr;
    }

  private:
    friend Call;
    cancellable() = default;

    detail::cancel_ticket* ticket_ = nullptr;
};

}  // namespace valkeyxx::clients
