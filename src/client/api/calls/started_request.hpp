// Starts commands of an asynchronous client that are tracked from their start.
#pragma once

#include <new>
#include <string>
#include <type_traits>
#include <utility>

#include "base/brief_error.hpp"
#include "client/api/calls/cancellable.hpp"
#include "client/engine/requests/async_request.hpp"
#include "client/engine/requests/transaction.hpp"

#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

/// A command that may be cancelled.
class cancellable_request final : public async_request, public cancellable<cancellable_request> {
  public:
    using async_request::async_request;

    void begins(detail::cancel_ticket& ticket) noexcept { cancellable::begins(owner(), ticket); }
    void cancel(bool only_unnoticed) noexcept {
        if (!only_unnoticed || is_unnoticed(*this)) owner().give_up(*this, giving_up::cancelled);
    }
    void on_reply(reply_view reply) noexcept override {
        ends();
        async_request::on_reply(reply);
    }
    void on_text(std::string text) noexcept override {
        ends();
        async_request::on_text(std::move(text));
    }
    void on_error(error why) noexcept override {
        ends();
        async_request::on_error(std::move(why));
    }
};

static_assert(sizeof(cancellable_request) <= detail::call_storage::size);

/// Starts a request in the storage that its receiver provides. Takes the engine's lock.
/// @param submit  sets the command and passes the request to the engine; called with the deadline set
/// @param ticket  none: the request cannot be cancelled
template <class Submit, class... Ticket>
void start(engine& e, detail::receiver& r, detail::call_storage& storage, Submit submit, Ticket&... ticket) {
    using kind = std::conditional_t<sizeof...(Ticket) == 0, async_request, cancellable_request>;
    const engine::call_scope locked{e};
    auto* request = new (storage.bytes) kind{e, r};
    request->set_deadline(e.default_deadline());
    (request->begins(ticket), ...);
    try {
        submit(*request);
    } catch (const std::bad_alloc&) {  // before the engine got the request
        e.refuse(*request, base::no_memory(executed::no));
    }
}

/// Starts a transaction.
/// @param session  runs the transaction; nullptr: none
/// @param ticket   nullptr: the transaction cannot be cancelled
void start(engine& e, const transaction& t, detail::receiver& r, detail::call_storage& storage,
           session_binding* session, detail::cancel_ticket* ticket);

}  // namespace valkeyxx::clients
