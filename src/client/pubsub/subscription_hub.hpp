// Performs the decisions of features::subscriptions for the subscribers of one client. They share its connections. If
// several of them want the same channel, the client subscribes once.
//
// Everything here requires the engine's lock.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <new>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <boost/intrusive/list.hpp>
#include <boost/intrusive/set.hpp>

#include "client/connection/timer_queue.hpp"
#include "client/pubsub/message_source.hpp"
#include "client/pubsub/subscriber_queue.hpp"
#include "client/pubsub/subscription_hubs.hpp"
#include "client/pubsub/subscription_link.hpp"
#include "features/pubsub/subscriptions.hpp"

namespace valkeyxx::clients {

class engine;

class subscription_hub final : public message_source, private timed {
  public:
    using scope = features::subscriptions::scope;
    using item_id = features::subscriptions::item_id;

    /// @param home  the node for channels without a slot; nullopt: any
    explicit subscription_hub(engine& e, const std::optional<endpoint>& home = {});
    ~subscription_hub() override;

    [[nodiscard]] engine& owner() noexcept { return engine_; }

    // --- called by subscribers ---

    void add(subscriber_queue& f) override { subscribers_.emplace(f.number(), &f); }
    /// After add(): takes a subscriber without subscriptions away from its hub.
    void adopt(subscriber_queue& f) noexcept;
    void remove(subscriber_queue& f) noexcept override;
    /// If the subscription exists already, only its handler is replaced.
    void join(subscriber_queue& f, channel_kind kind, std::string_view name, scope where,
              const subscription_terms& how);
    void leave(subscriber_queue& f, channel_kind kind, std::string_view name, scope where);
    /// Ends all subscriptions of this kind.
    void leave_all(subscriber_queue& f, channel_kind kind, scope where);
    void fail(subscriber_queue& f, const error& why) override;
    /// Performs the steps that follow from the calls above.
    void settle() noexcept;
    /// Sends a PING on each connection.
    void ping();
    /// Calls the subscriber's answered() once, when answered_until() reaches this time or an earlier one that it
    /// awaits.
    void await_answers(subscriber_queue& f, io::time_point sent) noexcept;
    /// Each connection has answered something that was sent at this time or later, or was made then.
    /// time_point::min() while one is missing.
    [[nodiscard]] io::time_point answered_until() const noexcept;
    void pause(subscriber_queue& f) override;
    void resume() noexcept override;
    [[nodiscard]] connection* only_connection() const noexcept override;
    [[nodiscard]] const std::optional<error>& last_problem() const noexcept override { return last_problem_; }
    [[nodiscard]] std::string_view unready() const noexcept override { return "not all subscriptions were confirmed"; }

    // --- called by the engine ---

    void map_changed() noexcept override;
    void node_answers(routing::node_id node) noexcept override;
    void no_map(const error& why) noexcept override;
    /// All nodes refuse the credentials. Callers that wait for subscriptions get the error without waiting for another
    /// attempt.
    void shut_out(const error& why) noexcept;
    void collect_own_connections(std::vector<connection*>& into) const override;
    [[nodiscard]] bool has_notifications() const noexcept override { return subscriptions_.has_notifications(); }
    [[nodiscard]] bool receives_from(routing::node_id node) const noexcept override;
    void close(const error& why) override;

    // --- called by links ---

    void ready(subscription_link& by) noexcept;
    void lost(subscription_link& by, bool alive, const error& why) noexcept;
    void silent(const subscription_link& by) noexcept {
        subscriptions_.link_silent(by.node());
        settle();
    }
    [[nodiscard]] bool needs(const subscription_link& link) const noexcept { return subscriptions_.needs(link.node()); }
    void pinged(const subscription_link& by) noexcept {
        attempt([&] { subscriptions_.pinged(by.node(), io::clock::now()); });
    }
    void at_replica(const subscription_link& by) noexcept;
    void message(const subscription_link& by, channel_kind kind, std::string_view name, std::string_view channel,
                 std::string_view payload);
    /// A push of another kind.
    void other_push(const subscription_link& by, reply_view push) noexcept;
    void pushed(subscription_link& by, bool subscribed, channel_kind kind, std::string_view name) noexcept;
    bool replied(subscription_link& by, std::optional<std::string_view> error) noexcept;

  private:
    struct member {
        subscriber_queue* who;
        bool once = false;
        bool everywhere = false;
        bool confirmed = false;  // it has been told that the subscription is live
        subscription_terms how = {};
    };
    struct leaver {
        subscriber_queue* who;
        bool confirmations;
    };
    struct audience {
        std::map<std::uint64_t, member> members = {};  // by the number of the subscriber
        std::vector<leaver> leaving = {};              // the last member, until the server confirms the unsubscription
        std::optional<features::subscriptions::notice> refusal = {};  // the last one, until the subscription is live
    };

    using as_holder = boost::intrusive::member_hook<subscriber_queue, decltype(subscriber_queue::as_holder_),
                                                    &subscriber_queue::as_holder_>;
    using as_pinger = boost::intrusive::member_hook<subscriber_queue, decltype(subscriber_queue::as_pinger_),
                                                    &subscriber_queue::as_pinger_>;
    struct by_first_ping {
        bool operator()(const subscriber_queue& a, const subscriber_queue& b) const noexcept {
            return a.first_ping_ < b.first_ping_;
        }
    };
    using uncounted = boost::intrusive::constant_time_size<false>;

    // Runs work for links and topology changes. If there is no memory for it, all links are closed soon, and all
    // channels are subscribed again. Subscribers see this as a lost connection.
    template <class Work>
    void attempt(Work work) noexcept {
        if (begins_anew_) return;
        try {
            work();
        } catch (const std::bad_alloc&) {
            begin_anew_soon();
        }
    }
    void begin_anew_soon() noexcept;
    void begin_anew() noexcept;
    void settle_once();
    [[nodiscard]] valkeyxx::message event_of(const features::subscriptions::notice& n) const;
    void perform(const features::subscriptions::step& s);
    void check(routing::node_id node);
    void tell(const features::subscriptions::notice& n) noexcept;
    void tell_member(member& m, const features::subscriptions::notice& n) const noexcept;
    void tell_watcher(const features::subscriptions::notice& n) const;
    void said_goodbye(item_id item, channel_kind kind, std::string_view name) noexcept;
    void step_out(subscriber_queue& f, item_id item, scope where) noexcept;
    static void tell_one(subscriber_queue& f, message_kind what, channel_kind kind, std::string_view name,
                         const channel_handler_ptr& own) noexcept;
    void answered() noexcept;
    audience& audience_of(item_id item);
    void on_due(io::time_point now) noexcept override;

    engine& engine_;
    std::optional<endpoint> named_home_;
    features::subscriptions subscriptions_;
    std::unordered_map<routing::node_id, std::unique_ptr<subscription_link>> links_;
    std::vector<audience> audiences_;                         // indexed by item
    std::map<std::uint64_t, subscriber_queue*> subscribers_;  // by number
    // Those that need a pause, and those that wait for the answers to a PING.
    boost::intrusive::list<subscriber_queue, as_holder, uncounted> holders_;
    boost::intrusive::multiset<subscriber_queue, as_pinger, uncounted, boost::intrusive::compare<by_first_ping>>
        pingers_;
    std::vector<subscriber_queue*> failed_;
    std::optional<error> last_problem_;
    item_id last_item_ = features::subscriptions::no_item;  // the item of the last message
    std::size_t pauses_ = 0;                                // that have ended
    bool settling_ = false;
    bool again_ = false;
    bool paused_ = false;
    bool closed_ = false;
    bool begins_anew_ = false;
};

}  // namespace valkeyxx::clients
