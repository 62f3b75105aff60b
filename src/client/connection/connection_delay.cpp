// Lets commands for a busy server wait until more of them can share a write. sessions::write_delay decides; this code
// performs the decisions.
#include <utility>

#include "client/connection/connection.hpp"

namespace valkeyxx::clients {

// Commands only wait behind one that was sent. So its reply, or the end of the connection, always ends the delay.
bool connection::write_can_wait() const noexcept {
    static_assert(sessions::write_delay::full_write <= longest_copied, "requests that are not copied must not wait");
    // A listener may stop reading. No command can join those of a parked connection. The client's own commands, such
    // as a query for the topology, hold up others.
    const bool is_usual =
        ready() && listener_ == nullptr && !exclusive_ && parked_ == 0 && mux_.requests() == mux_.size();
    return is_usual && delay_.waits(mux_.unwritten(), mux_.unanswered());
}

// Without measurements, nothing is delayed.
void connection::time_write() noexcept {
    if (context_.has_waiters() || !context_.settings().delay_writes) return;
    // If only gaps are left, nothing is written, and an earlier reply would pass for a very fast one.
    if (!mux_.empty() && mux_.unwritten() > mux_.gap_bytes()) delay_.wrote(mux_.next() - 1, io::clock::now());
}

void connection::review_delay() noexcept {
    if (delay_.is_answered(mux_.front())) delay_.answered(io::clock::now());
    if (std::exchange(delayed_, false)) mark();
}

}  // namespace valkeyxx::clients
