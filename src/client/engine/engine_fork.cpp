// The engine in a forked child: see fork.hpp.
#include <memory>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

// This is the only thread in the child. Data that another thread may have been changing is not used again. Members that
// the functions of a closed client still use are reset.
void engine::became_inherited() noexcept {
    std::construct_at(&mutex_);  // a thread that does not exist here may have locked it
    std::construct_at(&sight_->mutex);
    staged_.inherit();
    if (std::exchange(inherited_, true)) return;  // a child of the child
    closed_ = true;
    flush_posted_ = true;            // nothing is ever posted to the loop
    armed_ = io::time_point::min();  // and no timer is set
    dirty_.clear();
    full_.clear();
    barriers_.inherit();
    reporter_.inherit();
    parents_.self = weak_from_this().lock();
    parents_.cache = std::move(cache_);
    parents_.waiting_for_admission = admission_.inherit();
    parents_.waiting = std::move(completions_);
    std::construct_at(&completions_);  // if a thread was changing the queue, the move has not left it empty
    parents_.running = std::move(completing_);
    parents_.retired = std::move(retired_);
    parents_.retired_connections = std::move(retired_connections_);
}

error engine::end_reason() const noexcept {
    if (!inherited_) return base::brief_error(errc::client_closed, "the client is closed");
    return base::brief_error(errc::after_fork,
                             "the client belongs to the parent process, which still uses its "
                             "connections: a child needs a client of its own, made after fork()");
}

// The request was started before the fork. The parent has its own copy, which continues, so the command may run.
//
// Another thread may have been changing the queue that the request is in, so only the request's own hook is reset. The
// requests that were sent in its place are in such queues, too, and are not destroyed.
void engine::expire_inherited(request& r) noexcept {
    using queue = admission::queue;  // all queues of requests use the same hook
    queue::node_algorithms::init(queue::value_traits::to_node_ptr(r));
    if (r.route.substitute) parents_.retired.add(std::move(r.route.substitute));
    r.move_to(request::place::nowhere);
    try {
        turn_away(r, end_reason().with(r.name(), {}, 0, executed::unknown));
    } catch (const std::bad_alloc&) {
        turn_away(r, error{{.code = errc::after_fork, .executed = executed::unknown}});
    }
}

}  // namespace valkeyxx::clients
