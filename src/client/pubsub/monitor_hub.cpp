#include "client/pubsub/monitor_hub.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <new>
#include <utility>

#include "base/refused_login.hpp"
#include "client/engine/engine.hpp"
#include "features/pubsub/monitored_nodes.hpp"
#include "resp/encoder.hpp"
#include "resp/server_error.hpp"
#include "topology/refresh_policy.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;
using scope = subscriber_queue::scope;

constexpr auto look_again = 250ms;  // the interval at which it checks for the first topology
// Keeps the monitor from being ready while there is no topology, or while a selected node is not part of it.
constexpr subscriber_queue::item_id whoever_is_missing = 0xFFFFFFFE;

}  // namespace

monitor_hub::monitor_hub(engine& e, target nodes) : engine_{e}, to_{std::move(nodes)} {
    const std::string text = "valkeyxx:" + std::to_string(e.router().random().next());
    resp::append_command(ping_, std::array<std::string_view, 2>{"PING", text});
    echo_ = R"("PING" ")" + text + '"';
}

monitor_hub::~monitor_hub() = default;

// --- for the subscriber ----------------------------------------------------------------------------------------------

void monitor_hub::add(subscriber_queue& f) {
    feed_ = &f;
    want(whoever_is_missing);
    look_soon();
}

void monitor_hub::remove(subscriber_queue& /*f*/) noexcept {
    feed_ = nullptr;  // the destructor closes the links
}

// The connections are closed now, since a server keeps what is not read, without a limit, and the program may not call
// a synchronous client again. on_due() removes the links, one of which is on the call stack here.
void monitor_hub::fail(subscriber_queue& f, const error& why) {
    for (const auto& [node, link] : links_) link->stop();
    f.end(why);
    look_soon();
}

void monitor_hub::pause(subscriber_queue& /*f*/) {
    paused_ = true;
    for (const auto& [node, link] : links_) {
        if (link->live()) link->pause();
    }
}

void monitor_hub::resume() noexcept {
    if (!std::exchange(paused_, false) || links_.empty()) return;
    // Another one is first each time, since its commands can fill the queue again before the others are read.
    auto next = std::next(links_.begin(), static_cast<std::ptrdiff_t>(pauses_++ % links_.size()));
    for (std::size_t left = links_.size(); left != 0 && !paused_; --left) {
        if (next == links_.end()) next = links_.begin();
        monitor_link& link = *next->second;
        ++next;
        if (!link.live()) continue;
        try {
            link.resume();
        } catch (const std::bad_alloc&) {
            link.on()->fail(error{{.code = errc::out_of_memory}});
        }
    }
}

connection* monitor_hub::only_connection() const noexcept {
    return links_.size() == 1 && links_.begin()->second->live() ? links_.begin()->second->on() : nullptr;
}

void monitor_hub::want(item_id item) {
    feed_->subscriptions().emplace(std::pair{item, scope::one}, false);
}

void monitor_hub::tell(message_kind what, routing::node_id node, std::string_view reason) noexcept {
    if (feed_ == nullptr) return;
    const auto make = [&] {
        message event{.what = what, .payload = std::string{reason}, .node = engine_.router().at(node)};
        if (const auto gap = gaps_.find(node); gap != gaps_.end()) event.from = gap->second;
        if (what == message_kind::gap) event.to = io::clock::now();
        return event;
    };
    feed_->tell(make, {}, node);
}

// --- for the engine --------------------------------------------------------------------------------------------------

void monitor_hub::no_map(const error& why) noexcept {
    last_problem_ = why;
    if (why.which() == errc::authentication_failed && feed_ != nullptr) feed_->shut_out(why);
}

void monitor_hub::collect_own_connections(std::vector<connection*>& into) const {
    for (const auto& [node, link] : links_) {
        if (link->on() != nullptr) into.push_back(link->on());
    }
}

bool monitor_hub::receives_from(routing::node_id node) const noexcept {
    const auto found = links_.find(node);
    return found != links_.end() && found->second->well();
}

void monitor_hub::close(const error& why) {
    timer_queue::remove(*this);
    if (auto* const f = std::exchange(feed_, nullptr)) {
        f->end(why);
        f->leave_hub();
    }
    links_.clear();
}

void monitor_hub::on_due(io::time_point now) {
    if (feed_ == nullptr) return;
    if (feed_->ended()) {
        links_.clear();
    } else if (engine_.router().ready()) {
        follow_map();
        watch_topology(now);
    } else {
        engine_.timers().add(*this, now + look_again);
        engine_.topology().want(routing::no_node);
    }
}

// Nodes do not announce a new node, or a new role, to a client that only listens.
void monitor_hub::watch_topology(io::time_point now) {
    if (engine_.uses_sentinel()) return;
    const bool due = refresh_at_ && now >= *refresh_at_;
    if (!refresh_at_ || due) {
        refresh_at_ = now + topology::refresh_gap(features::subscriptions::refresh_every, engine_.router().random());
    }
    engine_.timers().add(*this, *refresh_at_);
    if (!due) return;
    engine_.topology().want(routing::no_node);
    const auto link = links_.find(engine_.router().primary(0));
    if (engine_.layout() == detail::layout::one_server && link != links_.end()) link->second->ask_for_role();
}

void monitor_hub::follow_map() {
    const auto found = features::find_monitored_nodes(engine_.router(), to_);
    want(whoever_is_missing);  // until note_missing(): the monitor is not ready in between
    for (const routing::node_id node : found.nodes) {
        if (links_.contains(node)) continue;
        want(node);
        links_.emplace(node, std::make_unique<monitor_link>(*this, node)).first->second->open();
    }
    std::erase_if(links_, [&](const auto& known) {
        const routing::node_id node = known.first;
        if (std::find(found.nodes.begin(), found.nodes.end(), node) != found.nodes.end()) return false;
        gaps_.erase(node);
        refusals_.erase(node);
        tell(message_kind::unsubscribed, node);
        feed_->drop(node, scope::one);
        return true;
    });
    note_missing(found.missing);
}

void monitor_hub::note_missing(const std::vector<endpoint>& missing) {
    if (missing.empty()) {
        told_missing_ = false;
        feed_->drop(whoever_is_missing, scope::one);
        return;
    }
    want(whoever_is_missing);
    const error why{errc::unknown_node, "the node " + missing.front().text() + " is not in the topology"};
    feed_->refused(whoever_is_missing, why);
    if (std::exchange(told_missing_, true)) return;
    for (const endpoint& node : missing) {
        feed_->tell([&] {
            return message{.what = message_kind::refused, .payload = "the node is not in the topology", .node = node};
        });
    }
}

// --- for links -------------------------------------------------------------------------------------------------------

void monitor_hub::line(const monitor_link& by, std::string_view text) {
    if (feed_ == nullptr || text.ends_with(echo_)) return;
    feed_->accept(channel_kind::channel, {}, {}, text, by.on()->at(), {by.node(), by.sure_since()});
}

void monitor_hub::live(const monitor_link& by) noexcept {
    if (paused_) by.on()->pause();
    if (last_problem_ && base::is_refused_login(*last_problem_)) last_problem_.reset();
    refusals_.erase(by.node());
    tell(gaps_.contains(by.node()) ? message_kind::gap : message_kind::subscribed, by.node());
    gaps_.erase(by.node());
    if (feed_ != nullptr) feed_->set_live(by.node(), scope::one, true);
}

void monitor_hub::at_replica(const monitor_link& by) noexcept try {
    engine_.updater().listens_at_replica(*by.on());
} catch (const std::bad_alloc&) {
    // The link asks again.
}

void monitor_hub::refused(const monitor_link& by, std::string_view text) noexcept try {
    const std::string at = engine_.router().at(by.node()).text();
    last_problem_ = resp::read_server_error(text).with("MONITOR", at, 1, executed::no);
    if (feed_ != nullptr) feed_->refused(by.node(), *last_problem_);
    if (refusals_.insert(by.node()).second) {
        tell(message_kind::refused, by.node(), last_problem_->text());
    }
} catch (const std::bad_alloc&) {
    // The link repeats MONITOR, so the refusal is reported later.
}

void monitor_hub::lost(const monitor_link& by, bool was_live, const error& why) noexcept try {
    last_problem_ = why;
    if (feed_ == nullptr) return;
    if (was_live) {
        feed_->count_gap();
        feed_->set_live(by.node(), scope::one, false);
        gaps_.insert_or_assign(by.node(), by.sure_since());
        tell(message_kind::gap_began, by.node());
    }
    last_problem_ = why.with({}, engine_.router().at(by.node()).text(), 0, executed::no);
    if (why.which() == errc::authentication_failed) {
        feed_->refused(by.node(), *last_problem_);
    } else if (was_live) {
        engine_.health().node_down(by.node());
    }
} catch (const std::bad_alloc&) {
    // The link reconnects nevertheless.
}

}  // namespace valkeyxx::clients
