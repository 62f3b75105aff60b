// How a connection answers plain requests, and has them tracked: see request.hpp.
#include "client/connection/connection.hpp"

namespace valkeyxx::clients {

// False: the next reply needs the usual way.
bool connection::take_plain() noexcept {
    if (mux_.empty() || listener_ != nullptr || !decoder_.is_between_replies()) return false;
    const auto due = mux_.first_entries();
    if (!is_plain(due.front().kind())) return false;
    const request::taken done =
        due.front().owner->take_replies({.bytes = in_.view(), .decoder = decoder_, .due = due, .from = node_});
    if (done.replies == 0) return false;
    life_.heard();
    in_.consume(done.bytes);
    mux_.match(done.replies);
    limit_.leave(done.request_bytes);
    context_.answered(done.replies, done.request_bytes);
    return true;
}

void connection::track_plain() noexcept {
    for (auto position = mux_.front(); position != next(); ++position) {
        if (is_plain(mux_.kind_at(position))) context_.request_listener().track(mux_.track(position), *this, position);
    }
}

io::time_point connection::track_overdue(io::time_point now) noexcept {
    for (auto position = mux_.front(); position != next(); ++position) {
        if (mux_.kind_at(position) != sessions::entry_kind::plain) continue;
        const auto deadline = mux_.owner_at(position)->deadline();
        if (deadline > now) return deadline;
        track_plain();  // all, or each later deadline would have to pass over those that were given up
        break;
    }
    return io::time_point::max();
}

}  // namespace valkeyxx::clients
