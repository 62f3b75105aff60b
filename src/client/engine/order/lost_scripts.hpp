// Keeps the order of an asynchronous client's calls when a server answers NOSCRIPT. See decision 043. The same
// applies if it refuses a record, a wrapped call that is out of order, or a confirmed write that cannot have a record.
//
// Later calls are on their way by then. The refused call waits for their replies, and new calls for its slot wait
// behind it. What it does next depends on the later calls for its slot:
//
//   they were refused, too   all are sent again, in their order
//   a read has run           the read is sent again, after the script
//   a write has run          if they may have a key in common, the refused call fails, and reads keep their replies
//
// An earlier attempt of a wrapped call may have run, in the right order. Instead of failing, such a call asks the
// server for its record, and fails only if there is none.
//
// Within a pipeline, slot_order does the same for any refusal. Requires the engine's lock.
#pragma once

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

/// Whether any refusal of the request is treated like a lost script.
[[nodiscard]] bool must_not_run_late(const engine& e, const request& r) noexcept;

/// The server has refused this request, which has just left its connection. Called before it is sent again.
/// False: it has failed, since a later write was given up, and may run.
[[nodiscard]] bool wait_for_later_calls(engine& e, request& refused);

/// The request was sent, and will have no reply: it was given up, or its connection has ended.
void may_have_passed_lost_script(engine& e, const request& later) noexcept;

/// A request with request::order_state::behind_lost_script has a reply. True: it waits now, and will be sent again.
[[nodiscard]] bool runs_after_lost_script(engine& e, request& later, reply_view reply) noexcept;

}  // namespace valkeyxx::clients
