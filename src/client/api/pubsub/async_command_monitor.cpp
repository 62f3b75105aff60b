#include <valkeyxx/async_command_monitor.hpp>

#include <mutex>
#include <utility>

#include "client/api/async_client_state.hpp"
#include "client/api/pubsub/monitor_state.hpp"

namespace valkeyxx {

async_command_monitor async_client::command_monitor(const target& nodes, const subscriber_options& options) {
    const std::lock_guard lock{state_->engine->mutex()};
    auto queue = clients::new_monitor(*state_->engine, nodes, options, nullptr);
    state_->engine->flush_soon();  // the loop connects, also if nobody calls the monitor yet
    return async_command_monitor{async_subscriber{std::move(queue), state_->loop()}};
}

async_command_monitor async_client::command_monitor(const target& nodes) {
    return command_monitor(nodes, subscriber_options{});
}

}  // namespace valkeyxx
