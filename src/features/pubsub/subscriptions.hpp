// Compares the wanted subscriptions with those that the servers have confirmed, and returns the steps that remove the
// difference. Events only mark what they affect; settle() then handles it.
//
//   subscriptions s;
//   const auto news = s.want(channel_kind::shard, "news", scope::one);
//   s.settle(router, now);             // steps: open the link to the slot's primary
//   s.link_ready(node, now);
//   s.settle(router, now);             // steps: send SSUBSCRIBE news on it
//   s.pushed(node, true, channel_kind::shard, "news");
//   s.settle(router, now);             // notices: subscribed
//
// A link is a connection to one node that carries pushes. Shard channels are subscribed at the primary of their slot.
// All other channels and patterns share one link, "home", because servers forward published messages to each other.
// Keyspace notifications (`everywhere`) need a link to each primary, because each server reports only its own keys.
// So does a channel or pattern whose name shows that it is for them, in addition to home, unless the user has named the
// home.
//
// When a subscription moves, messages of the old node are ignored before the new node is asked. The gap between the two
// is reported. A single server that still answers delivers until the first message of the new one. Nodes forward
// messages to each other with a delay, so the new node can repeat the last messages of the old one.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "features/pubsub/channels_of_slots.hpp"
#include "features/pubsub/subscription_dialogue.hpp"
#include "routing/key_pattern.hpp"
#include "routing/node_id.hpp"
#include "routing/retry/redirect.hpp"
#include "routing/router.hpp"
#include "topology/outage_pace.hpp"

#include <valkeyxx/message.hpp>

namespace valkeyxx::features {

class subscriptions {
  public:
    using clock = std::chrono::steady_clock;
    using time_point = clock::time_point;
    using duration = clock::duration;
    using item_id = subscription_dialogue::item_id;
    static constexpr item_id no_item = 0xFFFFFFFF;
    /// While there are subscriptions, their nodes are checked at this interval, and up to half of it more: see
    /// topology::refresh_gap(). Nodes do not announce planned changes to a client that only listens, and a node that
    /// has left the cluster still answers PINGs.
    static constexpr std::chrono::seconds refresh_every{5};

    static constexpr std::size_t most_at_once = 2048;

    enum class scope : std::uint8_t { one, everywhere };

    struct step {
        enum class act : std::uint8_t {
            open,         ///< open a link to `node`; link_ready() or link_lost() follows
            close,        ///< close the link to `node`; link_lost() does not follow
            subscribe,    ///< send SUBSCRIBE and a PING; `items` have one kind and, for shard channels, one slot
            unsubscribe,  ///< the same with UNSUBSCRIBE
            refresh,      ///< request a new topology, from `node` first if it is set
            check,        ///< check that `node` is the right one; `no_node`: the primaries of the shard channels
            suspect,      ///< `node` is silent or cannot be reached, and may have been replaced
        };
        act what = act::open;
        routing::node_id node = routing::no_node;
        channel_kind kind = channel_kind::channel;
        std::vector<item_id> items = {};

        bool operator==(const step&) const = default;
    };

    struct delivery {
        bool once = false;        ///< to the subscribers with scope::one
        bool everywhere = false;  ///< to those with scope::everywhere

        bool operator==(const delivery&) const = default;
    };

    /// A notification for the subscribers of an item.
    struct notice {
        message_kind what = message_kind::subscribed;
        item_id item = no_item;
        channel_kind kind = channel_kind::channel;
        std::string name = {};
        routing::node_id node = routing::no_node;
        time_point from{};
        time_point to{};
        std::string text = {};
    };

    // --- the wanted subscriptions ---

    /// A subscriber wants the item. The ID is valid until unwant() was called as often as this, and the notice
    /// `unsubscribed` has followed.
    item_id want(channel_kind kind, std::string_view name, scope where);
    void unwant(item_id id, scope where) noexcept;

    // --- events ---

    void link_ready(routing::node_id node, time_point now);
    /// @param alive  the node has closed the connection, but may accept a new one, so the client reconnects at once.
    ///               Otherwise the node is silent, or could not be reached
    void link_lost(routing::node_id node, bool alive, time_point now);
    /// The link is about to be lost, since messages may have passed its server by at any time.
    void link_misled(routing::node_id node) noexcept;
    /// A ready link has been silent for long. It stays open, but what another node can serve moves there.
    void link_silent(routing::node_id node) noexcept;
    /// The node can be reached again. Returns whether a link has failed to reach it, and may now try at once.
    bool end_pause(routing::node_id node, time_point now) noexcept;
    /// A push confirms or ends a subscription. False: it does not fit, and the link must be closed.
    [[nodiscard]] bool pushed(routing::node_id node, bool subscribed, channel_kind kind, std::string_view name);
    /// A reply that is no push. Returns whether it ends the oldest command.
    subscription_dialogue::verdict replied(routing::node_id node, std::optional<std::string_view> error,
                                           routing::router& routes, time_point now);
    /// A PING was sent that does not follow a command.
    void pinged(routing::node_id node, time_point now) { links_[node].said.pinged(now); }
    /// The router has a changed topology.
    void topology_changed() noexcept { has_new_topology_ = true; }
    /// There was no memory to handle an event completely, so all links were closed. All wanted subscriptions start
    /// again, as after the loss of all links.
    void begin_anew() noexcept;

    /// Handles what previous events have marked, and what is due. Must be called after each event.
    void settle(routing::router& routes, time_point now);
    /// settle() has handled only `most_at_once` items. It leaves the others until after go_on(), so that the client
    /// can do other work in between.
    [[nodiscard]] bool is_behind() const noexcept { return is_behind_; }
    void go_on() noexcept { may_go_on_ = true; }
    /// When to call settle() if there is no event before.
    [[nodiscard]] std::optional<time_point> due() const;

    [[nodiscard]] std::vector<step> take_steps() { return std::exchange(steps_, {}); }
    [[nodiscard]] std::vector<notice> take_notices() { return std::exchange(notices_, {}); }

    // --- the current state ---

    /// `no_item` if there is no such item. An item exists until its last unsubscription is confirmed.
    [[nodiscard]] item_id find(channel_kind kind, std::string_view name) const;
    /// Whether to accept a message for the item from `node`.
    [[nodiscard]] bool takes(item_id id, routing::node_id node) noexcept;
    /// Whether a subscription is wanted from this node, and has been sent to it.
    [[nodiscard]] bool needs(routing::node_id node) const noexcept;
    /// Whether an item is wanted from the primaries, for their keyspace notifications.
    [[nodiscard]] bool has_notifications() const noexcept { return !at_all_primaries_.empty(); }
    /// Who gets a message that takes() accepts.
    [[nodiscard]] delivery delivery_of(item_id id, routing::node_id node, std::string_view channel,
                                       const routing::router& routes) const noexcept {
        const item& i = items_[id];
        const bool home = i.kind == channel_kind::shard || node == home_ || node == i.former;
        // A former primary repeats the notifications of its successor.
        const bool is_notification = i.kind != channel_kind::shard && routing::is_notification_channel(channel);
        const bool once = home && (!is_notification || node == home_ || i.former_until == time_point::max());
        if (i.wanted_everywhere == 0 && !i.notifications) [[likely]]
            return {.once = once};
        // A replica repeats the notifications of its primary. Each node repeats what was published.
        const bool primary = routes.is_primary(node);
        if (i.notifications && is_notification) return {.once = primary, .everywhere = primary};
        return {.once = once, .everywhere = primary};
    }
    /// Whether all nodes from which the item is wanted have confirmed the subscription.
    [[nodiscard]] bool live(item_id id) const noexcept { return items_[id].live; }
    [[nodiscard]] const std::string& name(item_id id) const noexcept { return items_[id].name; }
    [[nodiscard]] channel_kind kind(item_id id) const noexcept { return items_[id].kind; }
    /// The node for all subscriptions without a slot; `no_node` if there are none.
    [[nodiscard]] routing::node_id home() const noexcept { return home_; }

    /// Channels and patterns are subscribed at this node and no other.
    void stay_at(const endpoint& node) { named_home_ = node; }
    /// When the last command or PING was sent that the node has answered, or the link was made. Requires that there has
    /// been a link.
    [[nodiscard]] time_point sure_since(routing::node_id node) const { return links_.at(node).sure; }

    /// Whether a subscription waits for a link that was lost or could not be made, and that is tried again later.
    [[nodiscard]] bool waits_for_link() const noexcept;

    /// For clients without a cluster: the primary gets all subscriptions, and a MOVED counts as a refusal.
    void set_one_server(bool on) noexcept { one_server_ = on; }
    /// See config::channels_by_slot.
    void set_by_slot(bool on) noexcept { by_slot_ = on; }

  private:
    enum class standing : std::uint8_t { asked, confirmed, leaving };

    struct place {
        routing::node_id node;
        standing how;
        bool wanted = true;  // set by look_at()
    };

    struct item {
        std::string name = {};
        channel_kind kind = channel_kind::channel;
        std::uint16_t slot = 0;
        std::uint32_t wanted_once = 0;
        std::uint32_t wanted_everywhere = 0;
        std::vector<place> places = {};  // by node: there may be a thousand
        std::vector<routing::node_id> nodes =
            {};                   // from which it is wanted; of a shard channel: where it was live last
        time_point first_live{};  // since it has been wanted
        time_point lost_at{};
        time_point read_until = time_point::max();  // set by begin_anew(): as link::sure, of all its nodes together
        time_point retry_at{};
        routing::node_id former = routing::no_node;  // still delivers, although the item is not wanted from it
        time_point former_until = time_point::max();
        duration delay{};            // the last delay before a retry
        int redirects = 0;           // in a row, without a pause
        bool used = false;           // false: the ID is free
        bool notifications = false;  // scope::one includes the keyspace notifications of all primaries
        bool marked = false;         // settle() will check it
        bool live = false;
        bool was_live = false;
        bool by_itself = false;  // subscribed by a command of its own, since a command with several items was refused
        bool told_refusal = false;
        bool dismissed = false;  // from a shard channel, by its node, since it was live

        [[nodiscard]] bool wanted() const noexcept { return wanted_once + wanted_everywhere != 0; }
    };

    struct link {
        enum class state : std::uint8_t { closed, opening, ready };
        state is = state::closed;
        bool bad = false;          // it was silent or could not be reached, and has not answered since
        bool lost = false;         // and the time of the next attempt is not set yet
        bool is_reported = false;  // as bad, to the router
        int failures = 0;
        duration delay{};                         // the last delay before a retry
        topology::outage_clock short_lives = {};  // losses soon after it was ready
        // Everything that the node sent before this time has been read: the time of the last PING that was answered.
        // Data that is read now may be older, and come from a node that has gone since.
        time_point sure{};
        time_point ready_at{};
        time_point retry_at{};
        std::optional<time_point> unused_since = {};
        std::set<item_id> items = {};    // those that have a place at its node
        std::set<item_id> waiting = {};  // for the link to become ready
        subscription_dialogue said = {};
    };

    // When topologies were adopted. A node that was cut off, or has left, goes on reporting its own old view. So for
    // subscriptions at a node, only the topologies count that others have reported, if there are any.
    class topology_times {
      public:
        void add(time_point now, routing::node_id by) noexcept {
            if (by != by_) by_another_ = last_;
            by_ = by;
            last_ = now;
        }
        [[nodiscard]] time_point last() const noexcept { return last_; }
        [[nodiscard]] time_point last_except_by(routing::node_id node) const noexcept {
            return node == by_ && by_another_ != time_point{} ? by_another_ : last_;
        }

      private:
        time_point last_{};
        routing::node_id by_ = routing::no_node;  // the node that has reported the last one
        time_point by_another_{};                 // the last one that another node has reported
    };

    // Items with the same group share a command. `by_itself` is an item that must be the only one in its command.
    struct group {
        routing::node_id node;
        bool subscribe;
        channel_kind kind;
        std::uint16_t slot;
        item_id by_itself;

        auto operator<=>(const group&) const = default;
    };

    [[nodiscard]] bool needs_all_primaries(channel_kind kind, std::string_view name) const noexcept;
    void mark(item_id id) noexcept;
    void mark_waiting(link& l);
    // For a change after which the link may have to be opened or closed.
    link& unsettled_link(routing::node_id node);
    void pace(link& l, base::random& dice, time_point now) noexcept;
    [[nodiscard]] bool watches_topology() const noexcept { return wishes_ != 0 && adoptions_ != 0; }
    void watch_topology(routing::router& routes, time_point now);
    void plan_check(routing::router& routes, time_point now);
    void look_at_marked(routing::router& routes, time_point now);
    bool ensure_link(routing::node_id node, time_point now);
    void choose_home(routing::router& routes, time_point now);
    [[nodiscard]] routing::node_id next_home(routing::router& routes, time_point now);
    [[nodiscard]] routing::node_id home_by_slot(routing::router& routes);
    [[nodiscard]] routing::node_id best_home(routing::router& routes) const;
    [[nodiscard]] bool may_be_home(routing::node_id node, const routing::router& routes) const;
    [[nodiscard]] bool is_bad(routing::node_id node) const;
    [[nodiscard]] std::vector<routing::node_id> targets(const item& i, const routing::router& routes) const;
    void look_at(item_id id, routing::router& routes, time_point now);
    [[nodiscard]] bool keeps_former(item_id id, const place& p, const routing::router& routes, time_point now);
    void leave(item_id id, place& p);
    void say(item_id id, routing::node_id node, bool subscribe);
    void ask(item_id id, routing::node_id node, time_point now);
    void update(item_id id, const std::vector<routing::node_id>& where, const routing::router& routes, time_point now);
    [[nodiscard]] std::optional<time_point> known_before_move(item& i, const std::vector<routing::node_id>& where,
                                                              bool live, const routing::router& routes) const;
    void forget(item_id id);
    void drop_place(item_id id, routing::node_id node);
    void lose(item_id id, routing::node_id node, time_point sure);
    void later(item_id id, duration first, duration longest, routing::router& routes, time_point now);
    void finished(routing::node_id node);
    void refused(routing::node_id node, std::string_view why, routing::router& routes, time_point now);
    void refused_one(item_id id, routing::node_id node, const routing::redirect& r, std::string_view why,
                     routing::router& routes, time_point now);
    bool redirected(item_id id, routing::node_id node, const routing::redirect& r, routing::router& routes);
    void close_unused(time_point now);
    void tell(message_kind what, item_id id, routing::node_id node, std::string text = {});

    struct name_hash {
        using is_transparent = void;
        std::size_t operator()(std::string_view s) const noexcept { return std::hash<std::string_view>{}(s); }
    };
    using names = std::unordered_map<std::string, item_id, name_hash, std::equal_to<>>;

    std::vector<item> items_;
    std::vector<item_id> free_;
    names ids_[3];  // by kind
    std::map<routing::node_id, link> links_;
    std::set<routing::node_id> unsettled_;  // the links that settle() looks at; the others are in use, or not wanted
    channels_of_slots by_slots_;
    std::set<item_id> at_all_primaries_;  // items that are or were wanted from them
    std::set<item_id> at_home_;           // items that are wanted from one node and have no slot
    std::deque<item_id> marked_;
    std::set<std::pair<time_point, item_id>> retries_;
    std::map<group, std::vector<item_id>> to_say_;
    std::vector<step> steps_;
    std::vector<notice> notices_;
    std::optional<endpoint> named_home_;
    routing::node_id home_ = routing::no_node;
    std::uint16_t home_slot_ = 0;  // of the first channel or pattern
    std::size_t wishes_ = 0;       // number of calls of want() without an unwant()
    std::uint64_t adoptions_ = 0;
    std::pair<routing::node_id, routing::node_id> only_nodes_{routing::no_node, routing::no_node};  // primary, source
    topology_times maps_;
    topology_times maps_before_;  // without the one that is new in the running settle()
    time_point check_at_ = time_point::max();
    bool look_at_all_ = false;  // after a lack of memory
    bool has_new_topology_ = false;
    bool is_behind_ = false;
    bool may_go_on_ = false;
    bool want_refresh_ = false;
    routing::node_id informed_ = routing::no_node;
    bool one_server_ = false;
    bool by_slot_ = false;
};

}  // namespace valkeyxx::features
