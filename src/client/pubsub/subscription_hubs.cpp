#include "client/pubsub/subscription_hubs.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "client/engine/engine.hpp"
#include "client/pubsub/subscriber_queue.hpp"
#include "client/pubsub/subscription_hub.hpp"

namespace valkeyxx::clients {

subscription_hubs::subscription_hubs(engine& e) noexcept : engine_{e} {}
subscription_hubs::~subscription_hubs() = default;

subscription_hubs& subscription_hubs::of(engine& e) {
    if (e.subscriptions() == nullptr) e.set_subscriptions(std::make_unique<subscription_hubs>(e));
    return static_cast<subscription_hubs&>(*e.subscriptions());  // only this function sets them
}

std::shared_ptr<subscriber_queue> subscription_hubs::subscriber(const subscriber_options& options,
                                                                leader_follower* waiting_threads) {
    message_source* const none = nullptr;
    if (engine_.inherited())
        // All its functions report the fork.
        return std::make_shared<subscriber_queue>(engine_, 0, none, options, waiting_threads);
    if (options.when_full == overflow::wait) {
        return subscriber(std::make_unique<subscription_hub>(engine_), options, waiting_threads);
    }
    if (!common_) {
        common_ = std::make_unique<subscription_hub>(engine_);
        if (why_no_map_) common_->no_map(*why_no_map_);
    }
    return queue_at(*common_, options, waiting_threads);
}

std::shared_ptr<subscriber_queue> subscription_hubs::subscriber(std::unique_ptr<message_source> own,
                                                                const subscriber_options& options,
                                                                leader_follower* waiting_threads) {
    if (engine_.inherited()) {
        message_source* const none = nullptr;
        return std::make_shared<subscriber_queue>(engine_, 0, none, options, waiting_threads);
    }
    if (why_no_map_) own->no_map(*why_no_map_);
    auto made = queue_at(*own, options, waiting_threads);
    own_.emplace(made->number(), std::move(own));
    return made;
}

std::shared_ptr<subscriber_queue> subscription_hubs::queue_at(message_source& hub, const subscriber_options& options,
                                                              leader_follower* waiting_threads) {
    auto made = std::make_shared<subscriber_queue>(engine_, ++subscribers_, &hub, options, waiting_threads);
    hub.add(*made);
    if (engine_.closed()) made->end(engine_.end_reason());
    return made;
}

void subscription_hubs::use_node(subscriber_queue& subscriber, const endpoint& node) {
    auto made = std::make_unique<subscription_hub>(engine_, node);
    subscription_hub& hub = *made;
    if (why_no_map_) hub.no_map(*why_no_map_);
    hub.add(subscriber);
    const auto own_before = std::exchange(own_[subscriber.number()], std::move(made));
    hub.adopt(subscriber);
}

// Not erase(): while the source closes its connections, the engine may call the others.
void subscription_hubs::release(const subscriber_queue& subscriber) noexcept {
    const auto ended = own_.extract(subscriber.number());
}

void subscription_hubs::map_changed() {
    why_no_map_.reset();
    if (common_) common_->map_changed();
    for (const auto& h : own_ | std::views::values) h->map_changed();
}

void subscription_hubs::node_answers(routing::node_id node) noexcept {
    if (common_) common_->node_answers(node);
    for (const auto& h : own_ | std::views::values) h->node_answers(node);
}

void subscription_hubs::no_map(const error& why) {
    why_no_map_ = why;
    if (common_) common_->no_map(why);
    for (const auto& h : own_ | std::views::values) h->no_map(why);
}

void subscription_hubs::collect_own_connections(std::vector<connection*>& into) const {
    if (common_) common_->collect_own_connections(into);
    for (const auto& h : own_ | std::views::values) h->collect_own_connections(into);
}

bool subscription_hubs::receives_from(routing::node_id node) const noexcept {
    return (common_ && common_->receives_from(node)) ||
           std::ranges::any_of(own_ | std::views::values, [=](const auto& h) { return h->receives_from(node); });
}

bool subscription_hubs::has_notifications() const noexcept {
    return (common_ && common_->has_notifications()) ||
           std::ranges::any_of(own_ | std::views::values, [](const auto& h) { return h->has_notifications(); });
}

void subscription_hubs::close(const error& why) {
    if (common_) common_->close(why);
    for (const auto& h : own_ | std::views::values) h->close(why);
}

}  // namespace valkeyxx::clients
