// How a connection waits for data while the background thread of a synchronous client does the I/O.
#include <utility>

#include "client/connection/connection.hpp"
#include "io/stream.hpp"

namespace valkeyxx::clients {

// False: only the event loop can report the next data.
bool connection::join_watch() noexcept {
    if (stream_->may_hold_more()) {
        context_.watched().loop_has_work();
        return false;
    }
    if (watched_ == 0) watched_ = context_.watched().add(*this, stream_->socket());
    return watched_ != 0;
}

void connection::unwatch() noexcept {
    // A forked child shares the list of sockets with its parent.
    if (watched_ != 0 && !context_.inherited())
        context_.watched().remove(std::exchange(watched_, 0), stream_->socket());
}

void connection::arrived() {
    if (read_directly_ || paused_) {
        // Data that nobody takes would be reported forever. Who takes it then waits for more.
        unwatch();
        reading_ = false;
        return;
    }
    const auto self = shared_from_this();  // the connection may be released when it ends
    reading_ = false;
    on_readable();
}

void connection::watch_writable(bool wanted) noexcept {
    if (watched_ != 0) context_.watched().await_writable(watched_, stream_->socket(), wanted);
}

void connection::leave_watch() noexcept {
    unwatch();
    if (reading_) await_readable();
}

}  // namespace valkeyxx::clients
