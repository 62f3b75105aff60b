// The implementation (pimpl) of a subscriber: its queue, and the callers that wait for messages. It may outlive the
// client and then reports that the client is closed.
//
// Everything here requires the engine's lock, unless stated otherwise.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include <boost/intrusive/list.hpp>
#include <boost/intrusive/set.hpp>

#include "client/connection/timer_queue.hpp"
#include "client/engine/engine.hpp"
#include "client/pubsub/channel_handler.hpp"
#include "client/pubsub/message_queue.hpp"
#include "client/pubsub/message_source.hpp"
#include "client/pubsub/subscriber_waiters.hpp"
#include "features/pubsub/subscriptions.hpp"
#include "io/thread_id.hpp"
#include "protocol/consumer_patience.hpp"

#include <valkeyxx/detail/subscriber_wait.hpp>
#include <valkeyxx/message.hpp>

namespace valkeyxx::clients {

class leader_follower;
class subscriber_queue;
class subscription_hub;

/// While it exists, this thread runs a handler that take() has returned, and close() waits for it.
class handler_call {
  public:
    /// Requires the engine's lock.
    explicit handler_call(subscriber_queue& of) noexcept;
    /// Takes the engine's lock.
    ~handler_call();
    handler_call(const handler_call&) = delete;
    handler_call& operator=(const handler_call&) = delete;

    /// Whether this thread runs such a handler for any subscriber of this client.
    [[nodiscard]] static bool is_here(const engine& client) noexcept;

  private:
    subscriber_queue& of_;
    const handler_call* const outer_;  // a handler can call next(), too
};

class subscriber_queue final : public completion, public std::enable_shared_from_this<subscriber_queue>, private timed {
  public:
    using item_id = features::subscriptions::item_id;
    using scope = features::subscriptions::scope;
    using wanted = std::map<std::pair<item_id, scope>, bool>;  // true: the subscription is live
    using interest = detail::subscriber_interest;

    /// @param number           larger than that of the client's earlier subscribers
    /// @param waiting_threads  runs the event loop for threads that wait; nullptr: the event loop always runs
    subscriber_queue(engine& e, std::uint64_t number, message_source* hub, const subscriber_options& options,
                     leader_follower* waiting_threads);
    ~subscriber_queue() override;

    [[nodiscard]] std::uint64_t number() const noexcept { return number_; }
    [[nodiscard]] message_source* hub() const noexcept { return hub_; }
    [[nodiscard]] const subscriber_options& options() const noexcept { return options_; }
    /// The engine. nullptr in a forked child, where only end_reason() may be called. Requires no lock.
    [[nodiscard]] std::shared_ptr<engine> owner() const noexcept { return engine_->inherited() ? nullptr : engine_; }
    /// Why there is no owner. Requires no lock.
    [[nodiscard]] error end_reason() const { return engine_->end_reason(); }
    [[nodiscard]] leader_follower* waiting_threads() const noexcept { return waiting_threads_; }

    // --- called by the hub ---

    void accept(channel_kind kind, std::string_view channel, std::string_view pattern, std::string_view payload,
                const endpoint& by, const features::message_origin& origin, const channel_handler_ptr& own = {});
    /// @param make  returns the event, which is dropped if there is no memory for it
    /// @param own   the handler of the subscription that it is about, if there is one
    /// @param item  for gap and gap_began: the subscription, or the node of a monitor
    template <class Make>
    void tell(Make make, const channel_handler_ptr& own = {}, item_id item = 0) noexcept {
        if (ended_ || !options_.events) return;
        try {
            queue_for(own).add_event({.what = make(), .item = item, .receiver = own});
        } catch (const std::bad_alloc&) {
            ++stats_.dropped;
            return;
        }
        event_added(own);
    }
    [[nodiscard]] wanted& subscriptions() noexcept { return wanted_; }
    /// Removes a subscription.
    void drop(item_id item, scope where) noexcept;
    /// One of the subscriptions has become live, or is not live any more.
    void set_live(item_id item, scope where, bool live) noexcept;
    void refused(item_id item, const error& why) noexcept;
    /// No node accepts the client's credentials. This concerns all subscriptions that are not live.
    void shut_out(const error& why) noexcept;
    /// A caller checks again whether all subscriptions are live. Earlier refusals of the credentials do not count any
    /// more.
    void ask_anew() noexcept { shut_out_.reset(); }
    void count_gap() noexcept { ++stats_.gaps; }
    /// Callers of ping() may have a result.
    void answered() noexcept;
    /// No more messages will arrive.
    void end(const error& why) noexcept;
    /// The subscriber has failed, and this subscription is about to be removed. Its handler still gets the queued
    /// messages, and then `ended`. False: there is no memory for that.
    [[nodiscard]] bool outlive(channel_kind kind, std::string_view name, scope where,
                               const channel_handler_ptr& own) noexcept;
    /// The program unsubscribes, so such handlers are not called any more.
    /// @param name  nullopt: all of this kind
    void end_outliving(channel_kind kind, std::optional<std::string_view> name, scope where);
    /// The hub is being destroyed.
    void leave_hub() noexcept { hub_ = nullptr; }
    [[nodiscard]] bool ended() const noexcept { return ended_.has_value(); }

    // --- called by the public classes ---

    using exception_handler = std::function<void(std::exception_ptr, const message&)>;
    using push_handler = std::function<void(const endpoint&, reply_view)>;
    /// Requires !subscribed(): later, threads use these functions without the lock.
    void set(exception_handler f) noexcept { on_exception_ = std::move(f); }
    void set(push_handler f) noexcept { on_push_ = std::move(f); }
    [[nodiscard]] const push_handler& on_push() const noexcept { return on_push_; }

    /// Takes a message or event. nullopt: there is none. An error: no more will arrive, or see below.
    /// @param only_messages  events are skipped, except those for a handler. Gaps that the full queue has caused
    ///                       become an error; one stands for all that are reported together
    /// @param own            gets the handler that it is for; only of a subscriber that threads wait for. The caller
    ///                       creates a handler_call before it releases the lock
    std::optional<result<message>> take(bool only_messages, channel_handler_ptr& own);
    /// Messages and events that take() can return.
    [[nodiscard]] std::size_t waiting() const noexcept { return queue_.size_with_events(); }
    /// Passes a message to a handler of the user, without the lock. Throws what the handler throws, unless the user has
    /// a handler for that.
    void call(const message_handler& handler, message& m) const;
    /// Whether a thread has to run the event loop before it takes something, since the client has begun to read again
    /// after a pause. If messages arrive faster than they are taken, the thread never waits, but timers and other
    /// connections need the loop, too. Returns true once for each pause.
    [[nodiscard]] bool takes_turn() noexcept { return std::exchange(reads_again_, false) && !ended_; }
    /// Whether take() would return something.
    [[nodiscard]] bool can_take() const noexcept { return !queue_.empty() || ended_.has_value(); }
    /// Whether there is a result for a call that waits for this.
    [[nodiscard]] bool has_result(const interest& what) const;
    /// Sends a PING on each connection. Returns the time before it.
    io::time_point ping();
    /// How long the answers to ping() have taken; nullopt: some are to come.
    [[nodiscard]] std::optional<result<std::chrono::microseconds>> pong(io::time_point since) const;
    /// Whether all subscriptions are live; nullopt: not yet. An error: one was refused, or no more messages will
    /// arrive.
    [[nodiscard]] std::optional<result<void>> readiness() const;
    [[nodiscard]] bool subscribed() const noexcept {
        return hub_ != nullptr && (!wanted_.empty() || !leaving_.empty());
    }
    [[nodiscard]] subscriber_stats statistics() const;

    /// Adds a thread that waits. It must still have the lock when it destroys `w`.
    void add(queue_waiter& w, const interest& what) noexcept;
    /// Adds an asynchronous call that waits. It is notified without the lock.
    void add(detail::subscriber_wait& w, const interest& what);
    /// False: the call is being notified.
    bool remove(detail::subscriber_wait& w) noexcept;
    /// A call was notified, but has taken nothing. Notifies the next one.
    void nudge();
    /// From now on, messages go to `handler`, in the thread that runs the event loop. Throws `exception` if there is
    /// one already.
    void listen(message_handler handler);
    /// Ends all subscriptions. Waits for handlers that are running in other threads, unless a completion or a handler
    /// of the client calls this: those threads may be waiting for it. `lock` is the engine's.
    void close(std::unique_lock<std::mutex>& lock);

    void run() noexcept override;

  private:
    friend class handler_call;
    friend class subscription_hub;

    using awaited = interest::kind;
    using unlinks_itself = boost::intrusive::link_mode<boost::intrusive::auto_unlink>;
    using queue_gaps = features::queue_gaps<channel_handler_ptr>;

    // With an event loop, messages for handlers of single subscriptions have a queue of their own. Threads that wait
    // take all messages from queue_, and call the handlers.
    [[nodiscard]] message_queue& queue_for(const channel_handler_ptr& own) noexcept {
        if (waiting_threads_ != nullptr) return queue_;
        message_queue& to = own ? handled_ : queue_;
        to.continue_after(own ? queue_ : handled_);  // to find the oldest message of both
        return to;
    }
    /// Requires held() != 0.
    [[nodiscard]] message_queue& queue_with_oldest() noexcept {
        if (queue_.messages() == 0) return handled_;
        return handled_.messages() == 0 || queue_.is_behind(handled_) ? queue_ : handled_;
    }
    [[nodiscard]] std::size_t held() const noexcept { return queue_.messages() + handled_.messages(); }
    [[nodiscard]] std::size_t held_bytes() const noexcept { return queue_.bytes() + handled_.bytes(); }
    [[nodiscard]] queue_gaps& gaps_of(const message_queue& of) noexcept {
        return &of == &queue_ ? gaps_ : handled_gaps_;
    }
    void event_added(const channel_handler_ptr& own) noexcept;
    void note_drop(const message_queue& from, const message_queue::slot& lost, std::size_t ahead);
    void add_gap(message_queue& to, const queue_gaps::loss& lost, std::optional<std::uint64_t> number);
    void report_gaps_now(std::optional<item_id> item) noexcept;
    bool report_gaps(message_queue& to) noexcept { return gaps_of(to).any() && add_due_gaps(to); }
    bool add_due_gaps(message_queue& to) noexcept;
    void wake(const channel_handler_ptr& own);
    void wake_watchers();
    [[nodiscard]] subscription_hub& subscriptions_hub() const noexcept;
    [[nodiscard]] std::size_t pings_with_result() const noexcept;
    void watch_first_ping();
    void defer();
    void hold();
    void go_on();
    void made_room();
    void on_due(io::time_point now) override;
    [[nodiscard]] error too_many() const;
    void tell_drops(const endpoint& by) const;
    void hand_over(std::unique_lock<std::mutex>& lock);
    [[nodiscard]] bool can_hand_over(const message_queue& from) const noexcept;
    void call_from_loop(const message_handler& handler, message& m) const noexcept;

    std::shared_ptr<engine> engine_;
    std::uint64_t number_;
    message_source* hub_;  // nullptr after close()
    subscriber_options options_;
    leader_follower* waiting_threads_;
    message_queue queue_;
    message_queue handled_;
    queue_gaps gaps_;
    queue_gaps handled_gaps_;
    wanted wanted_;
    std::size_t most_wanted_ = 0;  // the largest size of wanted_ at an event
    std::size_t live_ = 0;
    std::set<item_id> leaving_;  // unsubscriptions that are not confirmed yet
    subscriber_stats stats_;
    bool behind_ = false;  // messages have been dropped since the queue was last empty
    // take() has returned the error for a gap. Gaps that were reported together with that one are skipped. The next
    // message or a new gap resets this.
    bool has_failed_for_gap_ = false;
    bool holds_ = false;        // the hub has stopped reading because of this queue
    bool reads_again_ = false;  // see takes_turn()
    protocol::consumer_patience patience_;
    std::optional<error> ended_;
    bool told_end_ = false;
    std::map<item_id, error> refused_;
    std::optional<error> shut_out_;
    std::map<std::tuple<channel_kind, scope, std::string>, channel_handler_ptr> outliving_;  // see outlive()

    subscriber_waiters waiters_;
    // Its places in the containers of a subscription_hub.
    boost::intrusive::list_member_hook<unlinks_itself> as_holder_;
    boost::intrusive::set_member_hook<unlinks_itself> as_pinger_;
    io::time_point first_ping_;  // the key of as_pinger_
    exception_handler on_exception_;
    push_handler on_push_;
    message_handler handler_;
    message_queue handed_over_;                   // messages that the running handler gets
    std::atomic<bool> stop_ = false;              // no handler must be called any more
    std::shared_ptr<subscriber_queue> deferred_;  // a pointer to this object until run() is called
    std::optional<io::thread_id> running_;        // calls handlers for the event loop
    std::size_t handler_calls_ = 0;               // of threads that take messages
    std::condition_variable idle_;                // none of them is left
};

}  // namespace valkeyxx::clients
