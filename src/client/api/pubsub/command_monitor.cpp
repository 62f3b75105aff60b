#include <valkeyxx/command_monitor.hpp>

#include <mutex>
#include <utility>

#include "client/api/client_state.hpp"
#include "client/api/pubsub/monitor_state.hpp"

#include <valkeyxx/subscriber.hpp>

namespace valkeyxx {

command_monitor client::command_monitor(const target& nodes, const subscriber_options& options) {
    const std::lock_guard lock{state_->engine->mutex()};
    return valkeyxx::command_monitor{
        valkeyxx::subscriber{clients::new_monitor(*state_->engine, nodes, options, &state_->waiters)}};
}

command_monitor client::command_monitor(const target& nodes) {
    return command_monitor(nodes, subscriber_options{});
}

}  // namespace valkeyxx
