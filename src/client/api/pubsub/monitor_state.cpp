#include "client/api/pubsub/monitor_state.hpp"

#include <utility>

#include "client/pubsub/monitor_hub.hpp"
#include "client/pubsub/subscription_hubs.hpp"
#include "features/pubsub/monitored_nodes.hpp"
#include "protocol/monitor_line.hpp"

namespace valkeyxx {

namespace clients {

std::shared_ptr<subscriber_queue> new_monitor(engine& e, const target& nodes, const subscriber_options& options,
                                              leader_follower* waiting_threads) {
    if (!features::can_be_monitored(nodes)) {
        throw exception{error{errc::invalid_argument,
                              "a monitor needs a target that stays the same, such as on_all_nodes() or on(node)"}};
    }
    return subscription_hubs::of(e).subscriber(std::make_unique<monitor_hub>(e, nodes), options, waiting_threads);
}

}  // namespace clients

namespace {

monitor_event event_of(message_kind what) noexcept {
    switch (what) {
        case message_kind::message:
            return monitor_event::command;
        case message_kind::subscribed:
            return monitor_event::started;
        case message_kind::unsubscribed:
            return monitor_event::stopped;
        case message_kind::refused:
            return monitor_event::refused;
        case message_kind::gap_began:
            return monitor_event::gap_began;
        case message_kind::gap:
            return monitor_event::gap;
        case message_kind::ended:
            return monitor_event::ended;
    }
    return monitor_event::ended;
}

}  // namespace

monitored_command detail::read_monitored(message received) {
    monitored_command c{.what = event_of(received.what), .node = std::move(received.node)};
    if (c.is_command()) {
        protocol::read_monitor_line(received.payload, c);
    } else {
        c.reason = std::move(received.payload);
        c.from = received.from;
        c.to = received.to;
        c.queue_was_full = received.queue_was_full;
    }
    return c;
}

std::string_view to_string(monitor_event what) noexcept {
    switch (what) {
        case monitor_event::command:
            return "command";
        case monitor_event::started:
            return "started";
        case monitor_event::refused:
            return "refused";
        case monitor_event::gap_began:
            return "gap_began";
        case monitor_event::gap:
            return "gap";
        case monitor_event::stopped:
            return "stopped";
        case monitor_event::ended:
            return "ended";
    }
    return "ended";
}

}  // namespace valkeyxx
