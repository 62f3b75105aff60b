#include <valkeyxx/async_subscriber.hpp>

#include <exception>
#include <mutex>
#include <new>
#include <utility>

#include "client/api/async_client_state.hpp"
#include "client/pubsub/subscriber_queue.hpp"
#include "client/pubsub/subscription_hubs.hpp"

namespace valkeyxx {
namespace detail {

std::optional<result<message>> subscriber_access::take(bool only_messages) const {
    const auto engine = state_->owner();
    if (!engine) return result<message>{state_->end_reason()};
    const std::lock_guard lock{engine->mutex()};
    clients::channel_handler_ptr none;  // the loop calls handlers
    return state_->take(only_messages, none);
}

std::chrono::steady_clock::time_point subscriber_access::ping() const {
    const auto engine = state_->owner();
    if (!engine) return {};
    const clients::engine::call_scope locked{*engine};
    return state_->ping();
}

std::optional<result<std::chrono::microseconds>> subscriber_access::pong(
    std::chrono::steady_clock::time_point since) const {
    const auto engine = state_->owner();
    if (!engine) return result<std::chrono::microseconds>{state_->end_reason()};
    const std::lock_guard lock{engine->mutex()};
    return state_->pong(since);
}

std::optional<result<void>> subscriber_access::readiness() const {
    const auto engine = state_->owner();
    if (!engine) return result<void>{state_->end_reason()};
    const std::lock_guard lock{engine->mutex()};
    return state_->readiness();
}

bool subscriber_access::wait(subscriber_wait& w, const subscriber_interest& what, bool unless_ready) const {
    const auto engine = state_->owner();
    if (!engine) {
        if (!unless_ready) w.wake();
        return false;
    }
    const clients::engine::call_scope locked{*engine};
    if (what.what == subscriber_interest::kind::readiness) state_->ask_anew();
    if (unless_ready && state_->has_result(what)) return false;
    try {
        state_->add(w, what);
    } catch (const std::bad_alloc&) {
        static_cast<void>(state_->remove(w));  // it may have been added already
        throw;
    }
    w.queued();
    return true;
}

bool subscriber_access::stop_waiting(subscriber_wait& w) const {
    const auto engine = state_->owner();
    if (!engine) return false;
    const std::lock_guard lock{engine->mutex()};
    return state_->remove(w);
}

void subscriber_access::pass_on() const {
    const auto engine = state_->owner();
    if (!engine) return;
    const clients::engine::call_scope locked{*engine};
    state_->nudge();
}

void subscriber_access::leave_to_loop() const noexcept {
    const auto engine = state_->owner();
    if (!engine) std::terminate();  // in a forked child: see docs/threads.md
    engine->turns().leave_to_loop(std::current_exception());
}

}  // namespace detail

namespace {

std::optional<message> take_now(const std::shared_ptr<clients::subscriber_queue>& from, bool only_messages) {
    auto taken = detail::subscriber_access{from}.take(only_messages);
    if (!taken) return std::nullopt;
    return std::move(*taken).value();
}

}  // namespace

std::optional<message> async_subscriber::try_next() {
    return take_now(state_.pointer(), false);
}

std::optional<message> async_subscriber::try_next_message() {
    return take_now(state_.pointer(), true);
}

void async_subscriber::listen(message_handler handler) {
    const auto engine = state_->owner();
    if (!engine) {
        message last{.what = message_kind::ended, .payload = state_->end_reason().message()};
        handler(last);
        return;
    }
    const clients::engine::call_scope locked{*engine};
    state_->listen(std::move(handler));
}

async_subscriber async_client::subscriber(const subscriber_options& options) {
    const std::lock_guard lock{state_->engine->mutex()};
    return {clients::subscription_hubs::of(*state_->engine).subscriber(options, nullptr), state_->loop()};
}

async_subscriber async_client::subscriber() {
    return subscriber(subscriber_options{});
}

}  // namespace valkeyxx
