#include "client/exactly_once/record_trial.hpp"

#include <utility>

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

void record_trial::begin(const request& transaction) noexcept {
    if (engine_.is_synchronous() || std::exchange(has_begun_, true)) return;
    transaction_ = &transaction;
    engine_.limits().pause();
    engine_.timers().add(*this, io::clock::now() + engine_.settings().suspect_after);
}

void record_trial::end(const request& r) noexcept {
    if (!is_for(r)) return;
    transaction_ = nullptr;
    timer_queue::remove(*this);
    if (!engine_.closed())
        engine_.timers().add(*this, io::clock::now());  // not now, since a connection is on the stack
}

void record_trial::on_due(io::time_point /*now*/) noexcept {
    transaction_ = nullptr;
    engine_.limits().resume();
}

}  // namespace valkeyxx::clients
