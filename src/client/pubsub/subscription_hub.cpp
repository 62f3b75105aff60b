#include "client/pubsub/subscription_hub.hpp"

#include <algorithm>
#include <new>
#include <ranges>
#include <utility>

#include "base/brief_error.hpp"
#include "base/refused_login.hpp"
#include "client/engine/engine.hpp"
#include "resp/server_error.hpp"
#include "routing/retry/needed_version.hpp"
#include "routing/retry/not_offered.hpp"
#include "routing/retry/redirect.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

using act = features::subscriptions::step::act;
using features::subscriptions;

namespace {

constexpr std::chrono::milliseconds pause_when_behind{1};

error refusal_of(std::string_view text, const endpoint& by) noexcept {
    try {
        const bool is_sharded = routing::is_not_offered(resp::read_server_error(text), "SSUBSCRIBE");
        const std::string_view request = is_sharded ? "*1\r\n$10\r\nSSUBSCRIBE\r\n" : "";
        return routing::read_error_to(request, text).with("SUBSCRIBE", by.text(), 1, executed::no);
    } catch (const std::bad_alloc&) {
        return error{{.code = errc::server_error}};
    }
}

}  // namespace

subscription_hub::subscription_hub(engine& e, const std::optional<endpoint>& home) : engine_{e}, named_home_{home} {
    subscriptions_.set_one_server(e.one_shard() && !e.is_undecided());  // what fits a cluster fits one server, too
    subscriptions_.set_by_slot(e.settings().channels_by_slot);
    if (home) subscriptions_.stay_at(*home);
}

subscription_hub::~subscription_hub() = default;

// --- called by subscribers -------------------------------------------------------------------------------------------

auto subscription_hub::audience_of(item_id item) -> audience& {
    if (item >= audiences_.size()) audiences_.resize(item + 1);
    return audiences_[item];
}

void subscription_hub::join(subscriber_queue& f, channel_kind kind, std::string_view name, scope where,
                            const subscription_terms& how) {
    if (closed_ || f.ended()) return;
    const item_id known = subscriptions_.find(kind, name);
    if (known != subscriptions::no_item) {
        if (f.subscriptions().contains({known, where})) {
            audiences_[known].members.at(f.number()).how.set_handler(how.handler);
            return;
        }
        said_goodbye(known, kind, name);
    }
    const item_id item = subscriptions_.want(kind, name, where);
    member* joined = nullptr;
    try {
        joined = &audience_of(item).members.try_emplace(f.number(), member{.who = &f, .how = how}).first->second;
        (where == scope::one ? joined->once : joined->everywhere) = true;
        joined->how.set_handler(how.handler);
        f.subscriptions().emplace(std::pair{item, where}, false);
    } catch (const std::bad_alloc&) {
        step_out(f, item, where);
        throw;
    }
    if (subscriptions_.live(item)) {
        joined->confirmed = true;
        f.set_live(item, where, true);
        if (how.confirmations) tell_one(f, message_kind::subscribed, kind, name, how.handler);
    } else if (const auto& refusal = audiences_[item].refusal) {
        tell_member(*joined, *refusal);  // the server will repeat it, but only changes are reported
    }
}

void subscription_hub::step_out(subscriber_queue& f, item_id item, scope where) noexcept {
    f.drop(item, where);
    subscriptions_.unwant(item, where);
    if (item >= audiences_.size()) return;  // join() has failed before it was added
    auto& members = audiences_[item].members;
    const auto found = members.find(f.number());
    if (found == members.end()) return;
    member& m = found->second;
    (where == scope::one ? m.once : m.everywhere) = false;
    if (m.once || m.everywhere) return;
    if (m.how.handler) m.how.handler->end();
    members.erase(found);
    if (members.empty()) audiences_[item].refusal.reset();
}

void subscription_hub::leave(subscriber_queue& f, channel_kind kind, std::string_view name, scope where) {
    f.end_outliving(kind, name, where);
    const item_id item = subscriptions_.find(kind, name);
    if (item == subscriptions::no_item || !f.subscriptions().contains({item, where})) return;
    audience& left = audience_of(item);
    const subscription_terms& how = left.members.at(f.number()).how;
    left.leaving.reserve(left.leaving.size() + 1);  // so that both record it, or neither
    f.leaving_.insert(item);
    // A handler is not called after this, and the program may not be reading the subscriber's other events.
    left.leaving.push_back({.who = &f, .confirmations = how.confirmations && !how.handler});
    step_out(f, item, where);
    // If other subscribers remain, the client stays subscribed, and there is no confirmation to wait for.
    if (!left.members.empty()) said_goodbye(item, kind, name);
}

void subscription_hub::leave_all(subscriber_queue& f, channel_kind kind, scope where) {
    f.end_outliving(kind, std::nullopt, where);
    std::vector<item_id> all;
    for (const auto& [what, live] : f.subscriptions()) {
        if (what.second == where && subscriptions_.kind(what.first) == kind) all.push_back(what.first);
    }
    for (const item_id item : all) leave(f, kind, std::string{subscriptions_.name(item)}, where);
}

void subscription_hub::adopt(subscriber_queue& f) noexcept {
    f.hub_->remove(f);
    f.hub_ = this;
}

void subscription_hub::remove(subscriber_queue& f) noexcept {
    while (!f.subscriptions().empty()) {
        const auto [item, where] = f.subscriptions().begin()->first;
        step_out(f, item, where);
    }
    for (const item_id item : std::exchange(f.leaving_, {})) {
        std::erase_if(audiences_[item].leaving, [&](const leaver& l) { return l.who == &f; });
    }
    subscribers_.erase(f.number());
    f.as_holder_.unlink();
    f.as_pinger_.unlink();
    std::erase(failed_, &f);
    settle();
    resume();
}

void subscription_hub::fail(subscriber_queue& f, const error& why) {
    failed_.push_back(&f);
    f.end(why);
}

void subscription_hub::ping() {
    for (auto& [node, link] : links_) {
        if (link->ready()) link->ping();
    }
}

void subscription_hub::await_answers(subscriber_queue& f, io::time_point sent) noexcept {
    if (f.as_pinger_.is_linked() && f.first_ping_ <= sent) return;
    f.as_pinger_.unlink();
    f.first_ping_ = sent;
    pingers_.insert(f);
}

io::time_point subscription_hub::answered_until() const noexcept {
    constexpr auto never = io::time_point::min();
    if (subscriptions_.waits_for_link()) return never;
    std::optional<io::time_point> until;
    for (const auto& [node, link] : links_) {
        if (link->opening()) return never;
        if (link->ready()) until = std::min(until.value_or(io::time_point::max()), subscriptions_.sure_since(node));
    }
    return until.value_or(never);
}

void subscription_hub::answered() noexcept {
    const io::time_point until = answered_until();
    while (!pingers_.empty() && pingers_.begin()->first_ping_ <= until) pingers_.begin()->answered();
}

void subscription_hub::pause(subscriber_queue& f) {
    holders_.push_back(f);
    paused_ = true;
    for (auto& [node, link] : links_) {
        if (link->ready()) link->pause();
    }
}

void subscription_hub::resume() noexcept {
    if (!paused_ || !holders_.empty()) return;
    paused_ = false;
    attempt([this] {
        std::vector<subscription_link*> all;  // a copy, since a message may open another link
        all.reserve(links_.size());
        for (const auto& [node, link] : links_) all.push_back(link.get());
        // Another one is first each time, since its messages can fill a queue again before the others are read.
        const std::size_t first = pauses_++;
        for (std::size_t i = 0; i < all.size() && !paused_; ++i) all[(first + i) % all.size()]->resume();
    });
}

connection* subscription_hub::only_connection() const noexcept {
    connection* only = nullptr;
    for (const auto& [node, link] : links_) {
        if (link->opening() || (link->ready() && only != nullptr)) return nullptr;
        if (link->ready()) only = link->on();
    }
    return only;
}

// --- called by the engine --------------------------------------------------------------------------------------------

void subscription_hub::map_changed() noexcept {
    subscriptions_.set_one_server(engine_.one_shard());
    subscriptions_.topology_changed();
    settle();
}

// Not immediately, since a link may be on the stack.
void subscription_hub::node_answers(routing::node_id node) noexcept {
    const auto now = io::clock::now();
    if (!closed_ && subscriptions_.end_pause(node, now)) engine_.timers().add(*this, now);
}

void subscription_hub::collect_own_connections(std::vector<connection*>& into) const {
    for (const auto& [node, link] : links_) {
        if (link->on() != nullptr) into.push_back(link->on());
    }
}

bool subscription_hub::receives_from(routing::node_id node) const noexcept {
    const auto found = links_.find(node);
    return found != links_.end() && found->second->well();
}

void subscription_hub::close(const error& why) {
    closed_ = true;
    timer_queue::remove(*this);
    for (subscriber_queue* const f : subscribers_ | std::views::values) {
        f->end(why);
        f->leave_hub();
    }
    subscribers_.clear();
    links_.clear();
}

// --- performing decisions --------------------------------------------------------------------------------------------

void subscription_hub::settle() noexcept {
    again_ = true;
    if (settling_ || closed_) return;  // the loop below performs new steps, too
    settling_ = true;
    while (std::exchange(again_, false)) attempt([this] { settle_once(); });
    settling_ = false;
    if (begins_anew_) return;
    if (subscriptions_.is_behind()) {
        const auto next = io::clock::now() + pause_when_behind;
        if (!scheduled() || due() > next) engine_.timers().add(*this, next);
    } else if (const auto due = subscriptions_.due()) {
        engine_.timers().add(*this, *due);
    } else {
        timer_queue::remove(*this);
    }
    if (!pingers_.empty()) answered();  // also when a connection is not needed any more
}

void subscription_hub::settle_once() {
    for (subscriber_queue* const f : std::exchange(failed_, {})) {
        while (!f->subscriptions().empty()) {
            const auto [item, where] = f->subscriptions().begin()->first;
            channel_handler_ptr& own = audiences_[item].members.at(f->number()).how.handler;
            if (own && f->outlive(subscriptions_.kind(item), subscriptions_.name(item), where, own)) own.reset();
            step_out(*f, item, where);
        }
    }
    subscriptions_.settle(engine_.router(), io::clock::now());
    if (named_home_ && engine_.router().ready() && engine_.router().member_at(*named_home_) == routing::no_node) {
        last_problem_ = error{errc::unknown_node, "the subscriber's node is not part of the cluster"}.with(
            "SUBSCRIBE", named_home_->text(), 0, executed::no);
    }
    for (const auto& n : subscriptions_.take_notices()) tell(n);
    for (const auto& s : subscriptions_.take_steps()) {
        if (!begins_anew_) perform(s);
    }
}

void subscription_hub::on_due(io::time_point /*now*/) noexcept {
    if (begins_anew_) begin_anew();
    subscriptions_.go_on();
    settle();
}

// Not immediately, since a link may be on the stack.
void subscription_hub::begin_anew_soon() noexcept {
    begins_anew_ = true;
    engine_.timers().add(*this, io::clock::now() + timer_queue::a_moment);
}

void subscription_hub::begin_anew() noexcept {
    for (const auto& [node, link] : links_) link->close();
    begins_anew_ = false;  // not earlier: the end of a connection must not open links meanwhile
    subscriptions_.begin_anew();
}

void subscription_hub::perform(const subscriptions::step& s) {
    switch (s.what) {
        case act::open: {
            auto link = links_.find(s.node);
            if (link == links_.end()) {
                link = links_.emplace(s.node, std::make_unique<subscription_link>(*this, s.node)).first;
            }
            link->second->open();
            break;
        }
        case act::close:
            links_.at(s.node)->close();
            break;
        case act::subscribe:
        case act::unsubscribe: {
            std::vector<std::string_view> names;
            names.reserve(s.items.size());
            for (const item_id item : s.items) names.push_back(subscriptions_.name(item));
            links_.at(s.node)->say(s.what == act::subscribe, s.kind, names);
            break;
        }
        case act::refresh:
            engine_.topology().want(s.node);
            break;
        case act::check:
            check(s.node);
            break;
        case act::suspect:
            if (engine_.refusal_of(s.node, io::clock::now()) == nullptr) engine_.health().node_down(s.node);
            break;
    }
}

// Behind a load balancer, only the link itself reaches its server for sure. In RESP2, it cannot ask.
void subscription_hub::check(routing::node_id node) {
    const auto link = links_.find(node);
    const bool can_ask = engine_.layout() == detail::layout::one_server && link != links_.end() &&
                         link->second->ready() && link->second->on()->protocol() == 3;
    if (!can_ask) {
        engine_.updater().relies_on(node, topology::reliance::listening);
    } else if (link->second->well() && !paused_) {
        link->second->ask_for_role();
    }
}

// Notifies the subscribers that have left.
void subscription_hub::said_goodbye(item_id item, channel_kind kind, std::string_view name) noexcept {
    if (item >= audiences_.size()) return;  // join() has failed before it was added
    for (const leaver& l : std::exchange(audiences_[item].leaving, {})) {
        l.who->leaving_.erase(item);
        if (l.confirmations) tell_one(*l.who, message_kind::unsubscribed, kind, name, {});
    }
}

void subscription_hub::tell_one(subscriber_queue& f, message_kind what, channel_kind kind, std::string_view name,
                                const channel_handler_ptr& own) noexcept {
    const auto make = [&] {
        return valkeyxx::message{.what = what,
                                 .kind = kind,
                                 .channel = std::string{name},
                                 .pattern = kind == channel_kind::pattern ? std::string{name} : std::string{}};
    };
    f.tell(make, own);
}

void subscription_hub::tell_watcher(const subscriptions::notice& n) const {
    engine_.report().tell(&observer::subscription_changed,
                          {.what = n.what,
                           .kind = n.kind,
                           .name = n.name,
                           .node = n.node == routing::no_node ? nullptr : &engine_.router().at(n.node)});
}

valkeyxx::message subscription_hub::event_of(const subscriptions::notice& n) const {
    valkeyxx::message event{.what = n.what,
                            .kind = n.kind,
                            .channel = n.name,
                            .pattern = n.kind == channel_kind::pattern ? n.name : std::string{},
                            .payload = resp::without_arguments(n.text),
                            .from = n.from,
                            .to = n.to};
    if (n.node != routing::no_node) event.node = engine_.router().at(n.node);
    return event;
}

void subscription_hub::tell(const subscriptions::notice& n) noexcept {
    tell_watcher(n);
    if (n.item >= audiences_.size()) return;  // it has no subscribers yet
    audience& to = audiences_[n.item];
    if (n.what == message_kind::unsubscribed) {
        said_goodbye(n.item, n.kind, n.name);
        if (last_item_ == n.item) last_item_ = subscriptions::no_item;
        return;
    }
    to.refusal.reset();
    if (n.what == message_kind::refused) {
        try {
            to.refusal = n;
        } catch (const std::bad_alloc&) {
            // Those who subscribe later wait until their timeout.
        }
    }
    for (member& m : to.members | std::views::values) tell_member(m, n);
}

// What continues or interrupts the subscription of the client can be the beginning for a subscriber that joined later.
void subscription_hub::tell_member(member& m, const subscriptions::notice& n) const noexcept {
    const bool live = n.what == message_kind::subscribed || n.what == message_kind::gap;
    const bool first = live && !std::exchange(m.confirmed, true);
    const bool is_confirmation = first || n.what == message_kind::subscribed;
    const auto make = [&] {
        valkeyxx::message event = event_of(n);
        if (first) {
            event.what = message_kind::subscribed;
            event.from = {};
        }
        return event;
    };
    if (!is_confirmation || m.how.confirmations) m.who->tell(make, m.how.handler, n.item);
    if (n.what == message_kind::gap_began) m.who->count_gap();
    if (n.what == message_kind::refused) {
        m.who->refused(n.item, refusal_of(n.text, engine_.router().at(n.node)));
        return;
    }
    if (m.once) m.who->set_live(n.item, scope::one, live);
    if (m.everywhere) m.who->set_live(n.item, scope::everywhere, live);
}

// --- called by links -------------------------------------------------------------------------------------------------

void subscription_hub::ready(subscription_link& by) noexcept {
    if (paused_) by.pause();
    if (last_problem_ && base::is_refused_login(*last_problem_)) last_problem_.reset();
    attempt([&] {
        subscriptions_.link_ready(by.node(), io::clock::now());
        by.set_sure_since(subscriptions_.sure_since(by.node()));
        // The connection that asks in its place is opened now, while the address leads to the same server.
        if (engine_.layout() == detail::layout::one_server && by.on()->protocol() != 3) check(by.node());
        if (by.on()->greeting().at_replica() && has_notifications()) engine_.updater().listens_at_replica(*by.on());
    });
    settle();
}

void subscription_hub::lost(subscription_link& by, bool alive, const error& why) noexcept {
    if (closed_) return;
    last_problem_ = why;
    attempt([&] {
        last_problem_ = why.with({}, engine_.router().at(by.node()).text(), 0, executed::no);
        if (by.is_at_wrong_server()) subscriptions_.link_misled(by.node());
        subscriptions_.link_lost(by.node(), alive && !by.is_at_wrong_server(), io::clock::now());
        if (!by.is_at_wrong_server()) engine_.updater().disconnected(by.node());
    });
    settle();
    if (why.which() == errc::authentication_failed) shut_out(*last_problem_);
}

void subscription_hub::at_replica(const subscription_link& by) noexcept {
    attempt([&] { engine_.updater().listens_at_replica(*by.on()); });
}

void subscription_hub::no_map(const error& why) noexcept {
    last_problem_ = why;
    // other problems may be temporary: callers wait until their timeout
    if (why.which() == errc::authentication_failed) shut_out(why);
}

void subscription_hub::shut_out(const error& why) noexcept {
    const bool others = std::any_of(links_.begin(), links_.end(),
                                    [](const auto& known) { return known.second->opening() || known.second->ready(); });
    if (others) return;
    for (subscriber_queue* const f : subscribers_ | std::views::values) f->shut_out(why);
}

void subscription_hub::message(const subscription_link& by, channel_kind kind, std::string_view name,
                               std::string_view channel, std::string_view payload) {
    // Nearly always, this is the same item as for the previous message.
    if (last_item_ == subscriptions::no_item || subscriptions_.kind(last_item_) != kind ||
        subscriptions_.name(last_item_) != name) {
        last_item_ = subscriptions_.find(kind, name);
        if (last_item_ == subscriptions::no_item) return;
    }
    const item_id item = last_item_;
    if (!subscriptions_.takes(item, by.node())) return;
    const auto goes = subscriptions_.delivery_of(item, by.node(), channel, engine_.router());
    const std::string_view pattern = kind == channel_kind::pattern ? name : std::string_view{};
    for (const member& m : audiences_[item].members | std::views::values) {
        if (!(m.once && goes.once) && !(m.everywhere && goes.everywhere)) continue;
        m.who->accept(kind, channel, pattern, payload, by.on()->at(), {item, by.sure_since()}, m.how.handler);
    }
    if (!failed_.empty()) [[unlikely]]
        settle();
}

void subscription_hub::other_push(const subscription_link& by, reply_view push) noexcept {
    for (const subscriber_queue* const f : subscribers_ | std::views::values) {
        if (!f->on_push()) continue;
        try {
            f->on_push()(by.on()->at(), push);
        } catch (...) {
            engine_.user_code_threw();
        }
    }
}

void subscription_hub::pushed(subscription_link& by, bool subscribed, channel_kind kind,
                              std::string_view name) noexcept {
    bool fits = true;
    attempt([&] { fits = subscriptions_.pushed(by.node(), subscribed, kind, name); });
    if (!fits) {
        by.on()->fail(
            base::brief_error(errc::protocol_error, "the server confirmed a subscription that was not requested"));
        return;
    }
    settle();
}

bool subscription_hub::replied(subscription_link& by, std::optional<std::string_view> error_text) noexcept {
    using verdict = features::subscription_dialogue::verdict;
    std::optional<verdict> v;
    attempt([&] {
        const auto tick = engine_.router().tick();
        v = subscriptions_.replied(by.node(), error_text, engine_.router(), io::clock::now());
        if (v == verdict::over) by.set_sure_since(subscriptions_.sure_since(by.node()));
        const bool moved = error_text && engine_.router().tick() != tick;
        if (moved) engine_.topology().followed_move();
    });
    if (!v) {
        // There was no memory. If the subscription was refused, the reply to its PING follows, which must not be taken
        // for that to the next command. Any other reply is the last one.
        if (error_text) by.on()->fail(base::brief_error(errc::connection_lost, "closed, since there was no memory"));
        return true;
    }
    if (v == verdict::broken) {
        by.on()->fail(base::brief_error(errc::protocol_error, "the server did not answer a subscription as expected"));
        return true;
    }
    settle();
    return v == verdict::over;
}

}  // namespace valkeyxx::clients
