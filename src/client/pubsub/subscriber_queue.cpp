#include "client/pubsub/subscriber_queue.hpp"

#include <algorithm>
#include <exception>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/pubsub/subscription_hub.hpp"
#include "client/pubsub/subscription_hubs.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

message last_message(const error& why) noexcept {
    message last{.what = message_kind::ended};
    try {
        last.payload = why.message();
    } catch (const std::bad_alloc&) {
        // The event is sent without its text.
    }
    return last;
}

error messages_dropped() {
    return error{errc::queue_full,
                 "messages are missing, since they arrived faster than the subscriber took them and its queue was "
                 "full. The next call continues with later ones. To lose none, raise the limits in subscriber_options, "
                 "or set its when_full to overflow::wait"};
}

thread_local const handler_call* innermost_call = nullptr;

}  // namespace

handler_call::handler_call(subscriber_queue& of) noexcept : of_{of}, outer_{std::exchange(innermost_call, this)} {
    ++of.handler_calls_;
}

handler_call::~handler_call() {
    innermost_call = outer_;
    if (of_.engine_->inherited()) return;  // the threads that may wait for it are in the parent process
    const std::lock_guard lock{of_.engine_->mutex()};
    if (--of_.handler_calls_ == 0) of_.idle_.notify_all();
}

bool handler_call::is_here(const engine& client) noexcept {
    for (const handler_call* c = innermost_call; c != nullptr; c = c->outer_) {
        if (c->of_.engine_.get() == &client) return true;
    }
    return false;
}

subscriber_queue::subscriber_queue(engine& e, std::uint64_t number, message_source* hub,
                                   const subscriber_options& options, leader_follower* waiting_threads)
    : engine_{e.self()}, number_{number}, hub_{hub}, options_{options}, waiting_threads_{waiting_threads} {}

subscriber_queue::~subscriber_queue() = default;

// --- incoming messages -----------------------------------------------------------------------------------------------

void subscriber_queue::accept(channel_kind kind, std::string_view channel, std::string_view pattern,
                              std::string_view payload, const endpoint& by, const features::message_origin& origin,
                              const channel_handler_ptr& own) {
    if (ended_) return;
    ++stats_.messages;
    const std::size_t weight = message_queue::overhead + channel.size() + pattern.size() + payload.size();
    const auto full = [&] {
        return held() != 0 && (held() >= options_.max_messages || held_bytes() + weight > options_.max_bytes);
    };
    message_queue& to = queue_for(own);
    if (!holds_ && full()) [[unlikely]] {  // otherwise the message had been read before reading stopped
        if (options_.when_full != overflow::wait && !std::exchange(behind_, true)) tell_drops(by);
        switch (options_.when_full) {
            case overflow::drop_oldest:
                while (full()) {
                    message_queue& from = queue_with_oldest();
                    note_drop(from, from.oldest(), 0);
                    from.drop_oldest();
                    if (&from != &to && from.empty()) report_gaps(from);
                }
                break;
            case overflow::drop_newest:
                note_drop(to,
                          {.number = to.skip(),
                           .own = own,
                           .what = {.kind = kind,
                                    .channel = std::string{channel},
                                    .pattern = std::string{pattern},
                                    .node = by},
                           .origin = origin},
                          to.messages());
                if (to.empty()) report_gaps(to);
                return;
            case overflow::fail:
                ++stats_.dropped;
                hub_->fail(*this, too_many());
                return;
            case overflow::wait:
                break;
        }
    }
    if (held() == 0) behind_ = false;
    message& m = to.place(own, origin);
    m.what = message_kind::message;
    m.kind = kind;
    m.channel.assign(channel);
    m.pattern.assign(pattern);
    m.payload.assign(payload);
    if (m.node != by) m.node = by;
    to.added(m);
    if (!holds_ && full()) [[unlikely]]
        hold();
    wake(own);
}

void subscriber_queue::event_added(const channel_handler_ptr& own) noexcept {
    most_wanted_ = std::max(most_wanted_, wanted_.size());
    try {
        stats_.dropped += queue_for(own).shorten_events(most_wanted_);
    } catch (const std::bad_alloc&) {
        // The next event tries it again.
    }
    wake(own);
}

void subscriber_queue::note_drop(const message_queue& from, const message_queue::slot& lost, std::size_t ahead) {
    if (!lost.own || !lost.own->over()) {
        queue_gaps& gaps = gaps_of(from);
        gaps.dropped(lost.what, lost.number, lost.origin, lost.own, ahead, io::clock::now());
        // The gap has to come before `unsubscribed`.
        const item_id item = lost.origin.item;
        if (!wanted_.contains({item, scope::one}) && !wanted_.contains({item, scope::everywhere})) gaps.hurry();
    }
    ++stats_.dropped;
}

// Programs with events may expect a gap_began before each gap.
void subscriber_queue::add_gap(message_queue& to, const queue_gaps::loss& lost, std::optional<std::uint64_t> number) {
    message_queue::event gap{.what = lost.gap, .item = lost.item, .receiver = lost.receiver};
    if (options_.events) {
        message_queue::event began = gap;
        began.what.what = message_kind::gap_began;
        began.what.to = {};
        to.insert_event(number, std::move(began));
        wake(lost.receiver);
    }
    to.insert_event(number, std::move(gap));
    if (!lost.receiver) has_failed_for_gap_ = false;
    event_added(lost.receiver);
}

// Returns whether it has added events.
bool subscriber_queue::add_due_gaps(message_queue& to) noexcept {
    if (to.messages() == 0 && !to.empty()) return false;  // or events could come faster than they are taken
    const std::size_t before = to.size_with_events();
    try {
        gaps_of(to).report_due(to.messages(), [&](const auto& lost, auto number) { add_gap(to, lost, number); });
    } catch (const std::bad_alloc&) {
        // The remaining gaps stay due.
    }
    return to.size_with_events() != before;
}

// The gaps take the places of their messages, so they come before the event that tells of an interruption or an end.
// @param item  nullopt: of all subscriptions
void subscriber_queue::report_gaps_now(std::optional<item_id> item) noexcept {
    for (message_queue* const to : {&queue_, &handled_}) {
        try {
            gaps_of(*to).report_now(item, [&](const auto& lost, auto number) { add_gap(*to, lost, number); });
        } catch (const std::bad_alloc&) {
            // The remaining gaps are reported when they are due.
        }
    }
}

// Stops reading until there is room. If other subscribers would wait too long for that, messages are dropped instead.
void subscriber_queue::hold() {
    if (options_.when_full != overflow::wait) {
        if (!patience_.left()) return;
        engine_->timers().add(*this, patience_.begin(io::clock::now()));
    }
    holds_ = true;
    hub_->pause(*this);
}

void subscriber_queue::on_due(io::time_point now) {
    if (const auto until = patience_.more(now)) {
        engine_->timers().add(*this, *until);
    } else {
        go_on();
    }
}

void subscriber_queue::go_on() {
    holds_ = false;
    as_holder_.unlink();
    reads_again_ = true;
    if (options_.when_full != overflow::wait) {
        timer_queue::remove(*this);
        patience_.end(io::clock::now());
    }
    hub_->resume();
    engine_->flush_soon();
}

error subscriber_queue::too_many() const {
    const char* const limit = held() >= options_.max_messages ? "max_messages" : "max_bytes";
    return error{errc::queue_full,
                 std::to_string(held()) + " messages wait to be taken (see subscriber_options::" + limit + ")"};
}

void subscriber_queue::tell_drops(const endpoint& by) const {
    if (!engine_->report().active()) return;
    const error why = too_many();
    engine_->report().tell(&observer::happened,
                           {.name = "messages_dropped", .level = log_level::warning, .node = &by, .why = &why});
}

void subscriber_queue::set_live(item_id item, scope where, bool live) noexcept {
    const auto found = wanted_.find({item, where});
    if (found == wanted_.end() || std::exchange(found->second, live) == live) return;
    live_ += live ? 1 : std::size_t(-1);
    if (live) {
        refused_.erase(item);
        shut_out_.reset();
    } else {
        report_gaps_now(item);
    }
    wake_watchers();
}

void subscriber_queue::drop(item_id item, scope where) noexcept {
    set_live(item, where, false);
    report_gaps_now(item);
    wanted_.erase({item, where});
    // The refusal also concerns the other scope, and is reported only once.
    const scope other = where == scope::one ? scope::everywhere : scope::one;
    if (!wanted_.contains({item, other})) refused_.erase(item);
    wake_watchers();  // the others may all be live
    if (wanted_.empty()) answered();
}

void subscriber_queue::refused(item_id item, const error& why) noexcept {
    try {
        refused_.insert_or_assign(item, why);
    } catch (const std::bad_alloc&) {
        shut_out_ = why;
    }
    wake_watchers();
}

void subscriber_queue::shut_out(const error& why) noexcept {
    if (live_ == wanted_.size()) return;
    shut_out_ = why;
    wake_watchers();
}

void subscriber_queue::end(const error& why) noexcept {
    if (ended_) return;
    report_gaps_now(std::nullopt);
    ended_ = why;
    holds_ = false;
    as_holder_.unlink();
    timer_queue::remove(*this);
    waiters_.wake_all_threads(awaited::message);
    wake_watchers();
    answered();
    if (handler_ || waiters_.has_calls(awaited::message)) defer();
}

bool subscriber_queue::outlive(channel_kind kind, std::string_view name, scope where,
                               const channel_handler_ptr& own) noexcept try {
    message last = last_message(*ended_);
    last.kind = kind;
    last.channel = name;
    if (kind == channel_kind::pattern) last.pattern = name;
    outliving_.try_emplace({kind, where, std::string{name}}, own);
    queue_for(own).add_event({.what = std::move(last), .receiver = own});
    wake(own);
    return true;
} catch (const std::bad_alloc&) {
    return false;
}

void subscriber_queue::end_outliving(channel_kind kind, std::optional<std::string_view> name, scope where) {
    if (outliving_.empty()) return;
    auto next = outliving_.lower_bound({kind, where, std::string{name.value_or("")}});
    for (; next != outliving_.end(); ++next) {
        const auto& [its_kind, its_scope, its_name] = next->first;
        if (its_kind != kind || its_scope != where || (name && its_name != *name)) return;
        next->second->end();
    }
}

// --- waiting callers -------------------------------------------------------------------------------------------------

void subscriber_queue::wake(const channel_handler_ptr& own) {
    if (waiters_.has_threads(awaited::message)) {
        waiters_.wake_thread(awaited::message);
    } else if (handler_ || waiters_.has_calls(awaited::message) || (own && waiting_threads_ == nullptr)) {
        defer();
    }
}

void subscriber_queue::answered() noexcept {
    as_pinger_.unlink();
    waiters_.wake_all_threads(awaited::pong);
    if (waiters_.has_calls(awaited::pong)) defer();
}

void subscriber_queue::wake_watchers() {
    if (!waiters_.has_threads(awaited::readiness) && !waiters_.has_calls(awaited::readiness)) return;
    if (!readiness()) return;
    waiters_.wake_all_threads(awaited::readiness);
    if (waiters_.has_calls(awaited::readiness)) defer();
}

void subscriber_queue::defer() {
    if (deferred_) return;
    deferred_ = shared_from_this();
    engine_->defer(*this);
}

// For ping(), which monitors do not have.
subscription_hub& subscriber_queue::subscriptions_hub() const noexcept {
    return static_cast<subscription_hub&>(*hub_);
}

std::size_t subscriber_queue::pings_with_result() const noexcept {
    if (!waiters_.has_calls(awaited::pong)) return 0;
    if (ended_ || wanted_.empty()) return waiters_.calls(awaited::pong);
    return waiters_.pings_until(subscriptions_hub().answered_until());
}

void subscriber_queue::watch_first_ping() {
    if (!waiters_.has_calls(awaited::pong)) return;
    const io::time_point sent = waiters_.first_ping();
    if (ended_ || wanted_.empty() || sent <= subscriptions_hub().answered_until()) return defer();
    subscriptions_hub().await_answers(*this, sent);
}

void subscriber_queue::add(queue_waiter& w, const interest& what) noexcept {
    waiters_.add(w, what.what);
    if (what.what == awaited::pong) subscriptions_hub().await_answers(*this, what.since);
}

void subscriber_queue::add(detail::subscriber_wait& w, const interest& what) {
    waiters_.add(w, what);
    if (what.what == awaited::pong) {
        watch_first_ping();
    } else if (has_result(what)) {
        defer();
    }
}

bool subscriber_queue::has_result(const interest& what) const {
    switch (what.what) {
        case interest::kind::message:
            return can_take();
        case interest::kind::readiness:
            return readiness().has_value();
        case interest::kind::pong:
            return pong(what.since).has_value();
    }
    return false;
}

bool subscriber_queue::remove(detail::subscriber_wait& w) noexcept {
    return waiters_.remove(w);
}

void subscriber_queue::nudge() {
    if (waiters_.has_calls(awaited::message) && can_take()) defer();
}

void subscriber_queue::listen(message_handler handler) {
    if (handler_) {  // it may be running
        throw exception{error{errc::invalid_argument, "listen() can be called only once"}};
    }
    handler_ = std::move(handler);
    if (can_take()) defer();
}

void subscriber_queue::run() noexcept {
    const auto e = engine_;  // keeps the engine until the lock is released
    std::unique_lock lock{e->mutex()};
    const auto self = std::move(deferred_);
    hand_over(lock);
    // Only as many as can get something: the others would have to wait again.
    const std::size_t takers = waiters_.calls(awaited::message);
    const std::size_t most = ended_ ? takers : std::min(takers, queue_.size_with_events());
    const std::size_t most_ready = readiness() ? waiters_.calls(awaited::readiness) : 0;
    const std::size_t most_pings = pings_with_result();
    waiters_.wake_calls(lock, awaited::message, most);
    waiters_.wake_calls(lock, awaited::readiness, most_ready);
    waiters_.wake_calls(lock, awaited::pong, most_pings);
    watch_first_ping();
    lock.unlock();  // before `self` may destroy this object and the handler
}

bool subscriber_queue::can_hand_over(const message_queue& from) const noexcept {
    return !stop_ && !from.empty() && (&from == &handled_ || handler_);
}

void subscriber_queue::call(const message_handler& handler, message& m) const {
    try {
        handler(m);
    } catch (...) {
        if (!on_exception_) throw;
        on_exception_(std::current_exception(), m);
    }
}

// The exception leaves io_context::run(), if the client still has an event loop. The handler still receives the next
// messages.
void subscriber_queue::call_from_loop(const message_handler& handler, message& m) const noexcept {
    try {
        call(handler, m);
    } catch (...) {
        engine_->turns().leave_to_loop(std::current_exception());
    }
}

// The handler runs without the lock and gets all messages in the queue. New ones go into another queue meanwhile. If
// messages arrive faster than the handler takes them, there are always new ones. So they wait for the next turn of the
// event loop, which also has to serve commands.
void subscriber_queue::hand_over(std::unique_lock<std::mutex>& lock) {
    const auto any_left = [this] { return can_hand_over(handled_) || can_hand_over(queue_); };
    const bool at_end = handler_ && ended_ && !told_end_;
    if (running_ || stop_ || (!any_left() && !at_end)) return;
    running_ = io::this_thread_id();
    message current;
    do {
        for (message_queue* const from : {&handled_, &queue_}) {
            if (!can_hand_over(*from)) continue;
            report_gaps(*from);
            from->swap(handed_over_);
            gaps_of(*from).taken(handed_over_.messages());
            report_gaps(*from);
            patience_.taken(handed_over_.messages(), handed_over_.bytes());
            made_room();
            lock.unlock();
            while (!stop_ && !handed_over_.empty()) {
                const auto own = handed_over_.take(current);
                if (!own) {
                    call_from_loop(handler_, current);
                } else if (!own->over()) {
                    call_from_loop(own->call(), current);
                }
            }
            lock.lock();
        }
    } while (ended_ && any_left());  // no more can arrive, and close() of the client only waits for this call
    if (any_left()) {
        defer();
    } else if (!stop_ && handler_ && ended_ && !std::exchange(told_end_, true)) {
        message last = last_message(*ended_);
        lock.unlock();
        call_from_loop(handler_, last);
        lock.lock();
    }
    running_.reset();
    idle_.notify_all();
}

// --- called by the public classes ------------------------------------------------------------------------------------

std::optional<result<message>> subscriber_queue::take(bool only_messages, channel_handler_ptr& own) {
    std::optional<result<message>> out;  // the only one that is returned, so that it is not moved
    while (!queue_.empty()) {
        message& m = *out.emplace(message{});
        const std::size_t before = queue_.bytes();
        const bool has_new_events = report_gaps(queue_);
        own = queue_.take(m);
        if (m.is_message()) {
            patience_.taken(1, before - queue_.bytes());
            gaps_.taken(1);
            has_failed_for_gap_ = has_failed_for_gap_ && own;
        }
        const bool fails = only_messages && !own && m.queue_was_full && m.what == message_kind::gap &&
                           !std::exchange(has_failed_for_gap_, true);
        if ((queue_.empty() && report_gaps(queue_)) || has_new_events) engine_->flush_soon();  // others may wait
        made_room();
        if (fails) out.emplace(messages_dropped());
        // After close(), handlers may still have messages if the client was closed before: these are dropped.
        if (fails || (own ? !own->over() && !stop_ : m.is_message() || !only_messages)) return out;
        own.reset();
    }
    out.reset();
    if (ended_) out.emplace(*ended_);
    return out;
}

void subscriber_queue::made_room() {
    if (!holds_) return;
    if (held() <= options_.max_messages / 2 && held_bytes() <= options_.max_bytes / 2) go_on();
}

io::time_point subscriber_queue::ping() {
    const auto now = io::clock::now();
    if (hub_ != nullptr) subscriptions_hub().ping();
    return now;
}

std::optional<result<std::chrono::microseconds>> subscriber_queue::pong(io::time_point since) const {
    using outcome = result<std::chrono::microseconds>;
    if (ended_) return outcome{*ended_};
    if (wanted_.empty()) {
        return outcome{error{errc::invalid_argument, "there is no subscription, so there is no connection to check"}};
    }
    if (subscriptions_hub().answered_until() < since) return std::nullopt;
    return outcome{std::chrono::duration_cast<std::chrono::microseconds>(io::clock::now() - since)};
}

std::optional<result<void>> subscriber_queue::readiness() const {
    if (ended_) return result<void>{*ended_};
    if (!refused_.empty()) return result<void>{refused_.begin()->second};
    if (shut_out_) return result<void>{*shut_out_};
    if (live_ == wanted_.size()) return result<void>{};
    return std::nullopt;
}

subscriber_stats subscriber_queue::statistics() const {
    subscriber_stats s = stats_;
    s.queued = held();
    s.subscriptions = wanted_.size();
    s.live = live_;
    return s;
}

void subscriber_queue::close(std::unique_lock<std::mutex>& lock) {
    stop_ = true;
    end(base::brief_error(errc::client_closed, "the subscriber was closed"));
    if (hub_ != nullptr) {
        std::exchange(hub_, nullptr)->remove(*this);
        subscription_hubs::of(*engine_).release(*this);
    }
    engine_->flush_soon();  // a handler may be waiting for threads that this wakes
    if (running_ == io::this_thread_id() || handler_call::is_here(*engine_) || engine_->turns().completing_here())
        return;
    idle_.wait(lock, [this] { return !running_ && handler_calls_ == 0; });
}

}  // namespace valkeyxx::clients
