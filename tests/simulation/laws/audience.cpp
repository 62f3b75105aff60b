#include "laws/audience.hpp"

#include <algorithm>

namespace valkeyxx::simulation::laws {

channel_kind kind_of(const call_record& published) noexcept {
    if (published.what == verb::shard_publish) return channel_kind::shard;
    return published.key == 1 ? channel_kind::pattern : channel_kind::channel;
}

audience::audience(stage& s, tested_client& client) : stage_{s} {
    const message_handler use = [self = std::weak_ptr{self_}](const message& m) {
        if (const auto there = self.lock()) (*there)->receive(m);
    };
    subscriber_ = client.subscriber(s.plan.queue, use);
    basic_subscriber& to = subscriber_->subscriptions();
    const subscription_options how{.handler = s.plan.has_handlers ? use : nullptr};
    for (const channel_kind kind : s.plan.subscriptions) {
        if (kind == channel_kind::channel) to.subscribe({s.channel_of(kind)}, how);
        if (kind == channel_kind::pattern) to.psubscribe({"topic.*"}, how);
        if (kind == channel_kind::shard) to.ssubscribe({s.channel_of(kind)}, how);
    }
    if (s.plan.keyspace_subscription) to.subscribe_keyspace("__keyspace@0__:*");
}

void audience::receive(const message& m) {
    stage_.servers.log([&] {
        return "subscriber: " + std::string{to_string(m.what)} + " " + m.channel + " " + m.payload + " " +
               m.node.text();
    });
    if (m.channel.starts_with("__keyspace")) return;
    reception& r = by_kind_[static_cast<std::size_t>(m.kind)];
    if (m.queue_was_full) {
        if (m.what == message_kind::gap) r.dropped_until = m.to;
        return;
    }
    if (m.what == message_kind::subscribed && !r.confirmed) r.confirmed = scheduler::now();
    if (m.what == message_kind::gap_began) r.gaps.push_back({.from = m.from});
    if (m.what == message_kind::gap) {
        if (r.gaps.empty() || r.gaps.back().to != time_point::max()) r.gaps.emplace_back();
        r.gaps.back() = {.from = m.from, .to = m.to, .ends_elsewhere = m.node != r.node};
    }
    if (m.what == message_kind::subscribed || m.what == message_kind::gap) r.node = m.node;
    if (m.is_message()) {
        const auto numbers = numbers_in(m.payload);
        const bool known = numbers.size() == 1 && stage_.calls.knows(numbers[0]);
        if (!known || !stage_.calls.of(numbers[0]).publishes() || kind_of(stage_.calls.of(numbers[0])) != m.kind) {
            stage_.servers.judgement.fail("a message that nobody has published to " + m.channel + ": " + m.payload);
        }
        r.messages.insert(numbers.begin(), numbers.end());
    }
    news_.notify();
}

bool audience::wait_until_subscribed(time_point deadline) {
    const auto& kinds = stage_.plan.subscriptions;
    return news_.wait_until(deadline, [&] {
        return std::all_of(kinds.begin(), kinds.end(), [this](channel_kind k) {
            return of(k).confirmed && (of(k).gaps.empty() || of(k).gaps.back().to != time_point::max());
        });
    });
}

bool audience::wait_for(channel_kind kind, call_number message, time_point deadline) {
    return news_.wait_until(deadline, [&] { return of(kind).messages.contains(message); });
}

void audience::leave() {
    left_ = scheduler::now();
    basic_subscriber& from = subscriber_->subscriptions();
    from.unsubscribe();
    from.punsubscribe();
    from.sunsubscribe();
    from.unsubscribe_keyspace();
    // No check depends on this time: it lets the client process the confirmations of a healthy node.
    stage_.servers.computer.sleep_for(2 * stage_.plan.round_trip());
    subscriber_.reset();
}

}  // namespace valkeyxx::simulation::laws
