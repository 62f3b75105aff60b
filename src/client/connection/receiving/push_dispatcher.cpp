#include "client/connection/receiving/push_dispatcher.hpp"

#include <cassert>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/connection/connection.hpp"

namespace valkeyxx::clients {

// Once for all replies of one read, since the listener reads the clock.
void push_dispatcher::tell_life() noexcept {
    if (listener_ != nullptr && std::exchange(life_untold_, false)) listener_->on_life();
}

bool push_dispatcher::take(reply_view reply) {
    assert(has_listener());
    tell_life();
    if (reply.kind() == value_kind::push || listener_->is_push(reply)) {
        try {
            return listener_->on_push(reply);
        } catch (const std::bad_alloc&) {
            owner_.fail(base::brief_error(errc::connection_lost, "closed, since there was no memory for a message"));
            return true;
        }
    }
    if (mux_.empty() || mux_.front_kind() != protocol::entry_kind::listener) return false;
    const auto generation = owner_.generation();
    if (listener_->on_reply(reply) && generation == owner_.generation()) mux_.match();
    return true;
}

}  // namespace valkeyxx::clients
