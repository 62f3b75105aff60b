// The calls of an asynchronous client that have left for exclusive connections, since they may be the reason why
// connections end: see attempt::is_suspect(). Later calls for their keys must not pass them. Requires the engine's
// lock.
#pragma once

#include "client/connection/request.hpp"
#include "client/engine/order/requests_by_slot.hpp"
#include "client/engine/order/retry_queue.hpp"

namespace valkeyxx::clients {

class suspect_calls {
  public:
    [[nodiscard]] bool empty() const noexcept { return writes_.empty() && reads_.empty(); }

    void add(request& r) {
        remove(r);
        (only_reads(r) ? reads_ : writes_).add(r);
    }
    /// Does nothing if the request is not there.
    void remove(const request& r) noexcept {
        writes_.remove(r);
        reads_.remove(r);
    }

    /// One whose reply the request has to wait for; or nullptr. A read does not wait for a read.
    [[nodiscard]] const request* before(const request& r, const retry_queue& retries) noexcept {
        const request* const write = unanswered_before(r, writes_, retries);
        return write != nullptr || only_reads(r) ? write : unanswered_before(r, reads_, retries);
    }

  private:
    static bool only_reads(const request& r) noexcept {
        return !r.is_wrapped() && r.facts().info->has(command_flags::readonly);
    }
    // Removes those that have returned: they wait for replicas, or the retry queue keeps their order.
    static const request* unanswered_before(const request& r, requests_by_slot& among,
                                            const retry_queue& retries) noexcept {
        while (const request* const first = among.first_before(r, requests_by_slot::sharing::key)) {
            if (!first->is_held_by(retries) && !first->is_held(send_progress::answered)) return first;
            among.remove(*first);
        }
        return nullptr;
    }

    requests_by_slot writes_;
    requests_by_slot reads_;
};

}  // namespace valkeyxx::clients
