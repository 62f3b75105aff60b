#include "client/engine/exactly_once/replica_confirmation.hpp"

#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "features/exactly_once/once_script.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx::clients {

replica_confirmation::replica_confirmation(engine& e, const request& like, int replicas, owner& who)
    : engine_{e}, owner_{who}, like_{like}, replicas_{replicas}, wait_{e, *this, replicas, true} {}

void replica_confirmation::start() noexcept {
    repeat_.follow_up(like_.number(), like_.deadline(), wait_);
    repeat_.set_command(like_.bytes(), like_.facts());
    if (like_.wants(demand::for_group)) repeat_.route.demands.add(demand::for_group);
    engine_.submit(repeat_);
}

// Meanwhile, others may use the connection: this request may be waiting for one of them.
void replica_confirmation::start_later() noexcept {
    wait_.reset();
    engine_.turns().start_pause(*this, io::clock::now() + engine_.settings().max_retry_delay);
}

void replica_confirmation::passed() noexcept {
    if (!engine_.closed()) return start();
    const error why = engine_.end_reason();
    end(&why);
}

void replica_confirmation::give_up(giving_up why) noexcept {
    if (is_linked()) {
        turn_runner::cancel(*this);
        const error refused = base::brief_error(why == giving_up::cancelled ? errc::cancelled : errc::timed_out,
                                                "the primary has not accepted it again, so no replica can confirm it");
        end(&refused);
        return;
    }
    if (repeat_.under_way()) {
        repeat_.give_up(why);
    } else {
        wait_.give_up(why);
    }
}

void replica_confirmation::postpone(io::time_point deadline) noexcept {
    repeat_.postpone(deadline);
    wait_.postpone(deadline);
}

void replica_confirmation::failed(child_request& /*repeat*/, error why) noexcept {
    if (features::is_order_error(why.text())) return start_later();  // a failover has lost the one before it, too
    end(&why);
}

void replica_confirmation::replied(child_request& /*repeat*/, reply_view result) noexcept {
    try {
        if (features::has_not_renewed(result) || features::status_of(result) == features::once_status::refused) {
            start_later();
            return;
        }
        owner_.repeated(result, repeat_.answered_by());
    } catch (const std::bad_alloc&) {
        const error why = base::no_memory(executed::yes);
        end(&why);
        return;
    }
    wait_.all_written();
}

void replica_confirmation::replicas_counted() noexcept {
    const auto why = wait_.failure(routing::no_node, replicas_);
    // The connection was lost, or the server is a replica now. Another connection does not know of the write.
    if (why && wait_.may_succeed_again()) {
        wait_.reset();
        start();
    } else {
        end(why ? &*why : nullptr);
    }
}

void replica_confirmation::end(const error* why) noexcept {
    wait_.reset();
    owner_.confirmed(why);
}

}  // namespace valkeyxx::clients
