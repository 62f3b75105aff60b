#include <valkeyxx/subscriber.hpp>

#include <mutex>
#include <new>
#include <string>
#include <string_view>

#include "base/later.hpp"
#include "base/refused_login.hpp"
#include "client/api/client_state.hpp"
#include "client/engine/threads/leader_follower.hpp"
#include "client/pubsub/subscriber_queue.hpp"
#include "client/pubsub/subscription_hub.hpp"
#include "io/context.hpp"
#include "routing/key_pattern.hpp"
#include "routing/layout_rule.hpp"

#include <valkeyxx/async_subscriber.hpp>

namespace valkeyxx {
namespace {

using scope = clients::subscription_hub::scope;
using namespace std::chrono_literals;

// Calls `act` with the hub, if it still exists.
template <class Act>
void with_hub(clients::subscriber_queue& queue, Act act) {
    const auto engine = queue.owner();
    if (!engine) return;
    const clients::engine::call_scope locked{*engine};
    if (queue.hub() == nullptr) return;
    auto* const hub = static_cast<clients::subscription_hub*>(queue.hub());  // monitors have no such functions
    try {
        act(*hub);
    } catch (const std::bad_alloc&) {  // for one of several names; those before it are subscribed
        hub->settle();
        throw;
    }
    hub->settle();
}

void join(clients::subscriber_queue& queue, channel_kind kind, const strings& names,
          const subscription_options& options = {}, scope where = scope::one) {
    const auto handler = options.handler ? std::make_shared<const message_handler>(options.handler) : nullptr;
    with_hub(queue, [&](auto& hub) {
        for (const std::string_view name : names.view()) {
            // One for each channel, since each can end by itself.
            clients::subscription_terms how{.confirmations = options.confirmations};
            if (handler) how.handler = std::make_shared<clients::channel_handler>(handler);
            hub.join(queue, kind, name, where, how);
        }
    });
}

// For settings that must not change while messages arrive. Does nothing if the client no longer exists.
template <class Act>
void before_subscribing(clients::subscriber_queue& queue, const std::string& name, Act act) {
    const auto engine = queue.owner();
    if (!engine) return;
    const clients::engine::call_scope locked{*engine};
    if (queue.subscribed()) {
        throw exception{error{errc::invalid_argument, name + "() has to be called before the first subscription"}};
    }
    if (queue.hub() != nullptr) act();
}

void leave(clients::subscriber_queue& queue, channel_kind kind, const strings& names, scope where = scope::one) {
    with_hub(queue, [&](auto& hub) {
        for (const std::string_view name : names.view()) hub.leave(queue, kind, name, where);
    });
}

void leave_all(clients::subscriber_queue& queue, channel_kind kind, scope where = scope::one) {
    with_hub(queue, [&](auto& hub) { hub.leave_all(queue, kind, where); });
}

// A thread that waits for a subscriber. The object is on its stack.
class waiting_subscriber final : public clients::waiter, public clients::queue_waiter {
  public:
    explicit waiting_subscriber(clients::subscriber_queue& from) : from_{from} {}
    void wake() noexcept override { from_.waiting_threads()->finish(*this); }
    clients::connection* awaited() noexcept override {
        return from_.hub() == nullptr ? nullptr : from_.hub()->only_connection();
    }

  private:
    clients::subscriber_queue& from_;
};

// Runs what has become due since the last call, and reads what has arrived.
void look_around(clients::engine& engine, clients::leader_follower& others, std::unique_lock<std::mutex>& lock) {
    lock.unlock();
    engine.loop().poll();
    lock.lock();
    others.wake_driver_again();
    const auto now = io::clock::now();
    if (engine.has_due(now)) engine.run_timers(now);
    engine.flush_soon();
}

using awaited = detail::subscriber_interest::kind;

// Waits until `look` returns a result, or until the deadline. Requires an owner. If the client is closed or the call is
// cancelled, there is a result, too.
template <class Look>
auto wait_for(clients::subscriber_queue& queue, const detail::subscriber_interest& what, io::time_point deadline,
              Look look) -> decltype(look()) {
    if (clients::caller_cancelled()) return clients::cancelled_by_scope();
    const auto engine = queue.owner();
    std::unique_lock lock{engine->mutex()};
    if (!queue.takes_turn()) {
        if (auto found = look()) return found;
    }
    const clients::leader_follower::guest here{*queue.waiting_threads()};
    look_around(*engine, *queue.waiting_threads(), lock);
    auto found = look();
    for (; !found && io::clock::now() < deadline; found = look()) {
        if (clients::caller_cancelled()) return clients::cancelled_by_scope();
        waiting_subscriber waiter{queue};
        clients::allow_cancelling(waiter);
        queue.add(waiter, what);
        queue.waiting_threads()->wait(lock, waiter, deadline);
    }
    return found;
}

// Such a subscription would never get a message. Typically, the caller has passed a pattern of keys.
void refuse_other_than_notifications(std::string_view pattern) {
    if (routing::may_match_notifications(pattern)) return;
    const std::string text{pattern};
    throw exception{error{errc::invalid_argument,
                          "no keyspace notification can match the pattern \"" + text +
                              "\": use \"__keyspace@0__:" + text + "\" for what happens to the keys " + text +
                              " of database 0, or \"__keyevent@0__:" + text + "\" for the events " + text}};
}

// The error for a wait that has timed out. It contains the last problem, which may be the reason.
// @param what  what has not happened in time; empty: the source's unready()
error not_in_time(clients::subscriber_queue& queue, std::chrono::milliseconds timeout, std::string_view what = {}) {
    const auto engine = queue.owner();
    const std::lock_guard lock{engine->mutex()};
    const clients::message_source* const hub = queue.hub();
    const bool awaits_readiness = what.empty();
    if (awaits_readiness) what = hub != nullptr ? hub->unready() : "the subscriber is not ready";
    std::string text{what};
    text += " within " + std::to_string(timeout.count()) + " ms";
    if (hub != nullptr && hub->last_problem()) {
        text += "; the last error was: " + hub->last_problem()->message();
    }
    error late{errc::timed_out, std::move(text)};
    if (awaits_readiness && engine->misses_found_cluster(engine->router().heads()))
        late = routing::with_way_to_seed(late);
    return base::naming_refused_login(late, awaits_readiness ? &late : nullptr);
}

}  // namespace

basic_subscriber::basic_subscriber(std::shared_ptr<clients::subscriber_queue> state) noexcept
    : state_{std::move(state)} {}
basic_subscriber::basic_subscriber(basic_subscriber&&) noexcept = default;
basic_subscriber& basic_subscriber::operator=(basic_subscriber&& other) noexcept {
    if (this != &other) {
        close();
        state_ = std::move(other.state_);
    }
    return *this;
}
basic_subscriber::~basic_subscriber() {
    close();
}

void basic_subscriber::use_node(const endpoint& node) {
    before_subscribing(*state_, "use_node",
                       [&] { clients::subscription_hubs::of(*state_->owner()).use_node(*state_, node); });
}
void basic_subscriber::on_exception(std::function<void(std::exception_ptr, const message&)> handler) {
    before_subscribing(*state_, "on_exception", [&] { state_->set(std::move(handler)); });
}
void basic_subscriber::on_push(std::function<void(const endpoint&, reply_view)> handler) {
    before_subscribing(*state_, "on_push", [&] { state_->set(std::move(handler)); });
}

void basic_subscriber::subscribe(const strings& channels) {
    join(*state_, channel_kind::channel, channels);
}
void basic_subscriber::psubscribe(const strings& patterns) {
    join(*state_, channel_kind::pattern, patterns);
}
void basic_subscriber::ssubscribe(const strings& channels) {
    join(*state_, channel_kind::shard, channels);
}
void basic_subscriber::subscribe(const strings& channels, const subscription_options& options) {
    join(*state_, channel_kind::channel, channels, options);
}
void basic_subscriber::psubscribe(const strings& patterns, const subscription_options& options) {
    join(*state_, channel_kind::pattern, patterns, options);
}
void basic_subscriber::ssubscribe(const strings& channels, const subscription_options& options) {
    join(*state_, channel_kind::shard, channels, options);
}
void basic_subscriber::unsubscribe(const strings& channels) {
    leave(*state_, channel_kind::channel, channels);
}
void basic_subscriber::unsubscribe() {
    leave_all(*state_, channel_kind::channel);
}
void basic_subscriber::punsubscribe(const strings& patterns) {
    leave(*state_, channel_kind::pattern, patterns);
}
void basic_subscriber::punsubscribe() {
    leave_all(*state_, channel_kind::pattern);
}
void basic_subscriber::sunsubscribe(const strings& channels) {
    leave(*state_, channel_kind::shard, channels);
}
void basic_subscriber::sunsubscribe() {
    leave_all(*state_, channel_kind::shard);
}
void basic_subscriber::subscribe_keyspace(const strings& patterns) {
    subscribe_keyspace(patterns, subscription_options{});
}
void basic_subscriber::subscribe_keyspace(const strings& patterns, const subscription_options& options) {
    for (const std::string_view pattern : patterns.view()) refuse_other_than_notifications(pattern);
    join(*state_, channel_kind::pattern, patterns, options, scope::everywhere);
}
void basic_subscriber::unsubscribe_keyspace(const strings& patterns) {
    leave(*state_, channel_kind::pattern, patterns, scope::everywhere);
}
void basic_subscriber::unsubscribe_keyspace() {
    leave_all(*state_, channel_kind::pattern, scope::everywhere);
}

bool basic_subscriber::subscribed() const {
    const auto engine = state_->owner();
    if (!engine) return false;
    const std::lock_guard lock{engine->mutex()};
    return state_->subscribed();
}

subscriber_stats basic_subscriber::statistics() const {
    const auto engine = state_->owner();
    if (!engine) return {};
    const std::lock_guard lock{engine->mutex()};
    return state_->statistics();
}

void basic_subscriber::close() {
    if (!state_) return;
    const auto engine = state_->owner();
    if (!engine) {
        clients::leave_behind(new std::shared_ptr{state_.pointer()});  // threads of the parent may have been using it
        return;
    }
    std::unique_lock lock{engine->mutex()};
    state_->close(lock);
}

// While a thread waits, another one may destroy the subscriber, and so may a handler. So the functions below do not use
// the subscriber after they have copied the pointer to its queue.

// Calls the handlers of subscriptions while it waits. If the deadline has passed, it only handles the messages that had
// arrived when the first handler was called.
std::optional<message> subscriber::take_until(std::chrono::steady_clock::time_point deadline, bool only_messages) {
    const auto queue = state_.pointer();
    std::optional<std::size_t> left;
    for (;;) {
        if (!queue->owner()) throw exception{queue->end_reason()};
        std::optional<clients::handler_call> handling;  // ends after `own`, which may be the last owner of the handler
        clients::channel_handler_ptr own;
        auto taken = wait_for(*queue, {awaited::message}, deadline, [&] {
            auto found = queue->take(only_messages, own);
            if (own) handling.emplace(*queue);
            if (own && !left) left = queue->waiting();
            return found;
        });
        if (!taken) return std::nullopt;
        message& m = taken->value();
        if (!own) return std::move(m);
        queue->call(own->call(), m);
        if (*left == 0 && io::clock::now() >= deadline) return std::nullopt;
        if (*left != 0) --*left;
    }
}

message subscriber::next() {
    return take_until(io::time_point::max(), false).value();
}

std::optional<message> subscriber::next(time_span timeout) {
    return take_until(base::later(io::clock::now(), timeout), false);
}

std::optional<message> subscriber::try_next() {
    return take_until({}, false);
}

message subscriber::next_message() {
    return take_until(io::time_point::max(), true).value();
}

std::optional<message> subscriber::next_message(time_span timeout) {
    return take_until(base::later(io::clock::now(), timeout), true);
}

std::optional<message> subscriber::try_next_message() {
    return take_until({}, true);
}

result<std::chrono::microseconds> subscriber::ping(time_span timeout) {
    if (!state_) return detail::moved_from();
    const auto queue = state_.pointer();
    const auto engine = queue->owner();
    if (!engine) return queue->end_reason();
    io::time_point sent;
    {
        const clients::engine::call_scope locked{*engine};
        sent = queue->ping();
    }
    const auto found =
        wait_for(*queue, {awaited::pong, sent}, base::later(sent, timeout), [&] { return queue->pong(sent); });
    if (found) return *found;
    return not_in_time(*queue, timeout, "not every connection with subscriptions has answered a PING");
}

result<void> subscriber::ready(time_span timeout) {
    if (!state_) return detail::moved_from();
    const auto queue = state_.pointer();
    if (const auto e = queue->owner()) {
        const std::lock_guard lock{e->mutex()};
        queue->ask_anew();
    } else {
        return queue->end_reason();
    }
    const auto found = wait_for(*queue, {awaited::readiness}, base::later(io::clock::now(), timeout),
                                [&] { return queue->readiness(); });
    if (found) return *found;
    return not_in_time(*queue, timeout);
}

valkeyxx::subscriber client::subscriber(const subscriber_options& options) {
    const std::lock_guard lock{state_->engine->mutex()};
    return valkeyxx::subscriber{clients::subscription_hubs::of(*state_->engine).subscriber(options, &state_->waiters)};
}

valkeyxx::subscriber client::subscriber() {
    return subscriber(subscriber_options{});
}

}  // namespace valkeyxx
