// Starts commands of an asynchronous client that are tracked from their start.
#pragma once

#include <new>

#include "base/brief_error.hpp"
#include "client/engine/requests/async_request.hpp"
#include "client/engine/requests/transaction.hpp"

#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

/// Starts a request in the storage that its receiver provides. Takes the engine's lock.
/// @param submit  sets the command and passes the request to the engine; called with the deadline set
/// @param ticket  none: the request cannot be cancelled
template <class Submit, class... Ticket>
void start(engine& e, detail::receiver& r, detail::call_storage& storage, Submit submit, Ticket&... ticket) {
    const engine::call_scope locked{e};
    auto* request = new (storage.bytes) async_request{e, r};
    request->set_deadline(e.default_deadline());
    (request->allow_cancelling(ticket), ...);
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
