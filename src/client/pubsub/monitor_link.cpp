#include "client/pubsub/monitor_link.hpp"

#include <chrono>
#include <string_view>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "client/pubsub/monitor_hub.hpp"
#include "protocol/handshake.hpp"
#include "protocol/monitor_line.hpp"
#include "routing/own_queries.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr std::string_view monitor_bytes = "*1\r\n$7\r\nMONITOR\r\n";
constexpr auto first_delay = 10ms;  // before the next attempt to connect, or to run MONITOR after a refusal
constexpr auto longest_delay = 1000ms;

}  // namespace

monitor_link::monitor_link(monitor_hub& hub, routing::node_id node)
    : hub_{hub}, node_{node}, delays_{first_delay, longest_delay} {}

monitor_link::~monitor_link() {
    detach();
}

void monitor_link::detach() noexcept {
    timer_queue::remove(*this);
    if (!connection_) return;
    connection_->set_listener(nullptr);
    hub_.owner().nodes().forget(*connection_);
    if (connection_->is_read_directly()) {
        // The thread that reads it notices the end.
        connection_->fail(base::brief_error(errc::client_closed, "the client does not need it any more"));
    } else {
        connection_->close();
    }
    connection_.reset();
}

void monitor_link::open() {
    engine& e = hub_.owner();
    // The ordinary connection of a service accepts only the primary.
    const bool reading = e.uses_sentinel() && e.router().is_replica(node_);
    if (connection_ && connection_->reading() != reading) detach();
    if (!connection_) {
        connection_ = e.nodes().new_link(node_);
        connection_->set_listener(this);
    }
    state_ = state::opening;
    connection_->open();
}

void monitor_link::stop() noexcept {
    state_ = state::waiting;
    detach();
}

void monitor_link::say(std::string_view bytes) {
    said_at_.push_back(io::clock::now());
    connection_->say(bytes);
}

void monitor_link::ask() {
    state_ = state::asking;
    asked_ = true;
    say(monitor_bytes);
}

void monitor_link::on_ready() noexcept {
    try {
        ask();
    } catch (const std::bad_alloc&) {
        state_ = state::refused;  // handled like a temporary refusal
        hub_.owner().timers().add(*this, io::clock::now() + timer_queue::a_moment);
    }
}

void monitor_link::on_lost(const error& why) noexcept {
    const bool was_live = std::exchange(state_, state::waiting) == state::live;
    said_at_.clear();
    replies_until_role_ = 0;
    hides_role_ = false;
    engine& e = hub_.owner();
    e.timers().add(*this, io::clock::now() + delays_.next(e.router().random()));
    hub_.lost(*this, was_live, why);
}

bool monitor_link::is_push(reply_view reply) const noexcept {
    return live() && reply.kind() == value_kind::simple_string && protocol::is_monitor_line(reply.text());
}

bool monitor_link::on_push(reply_view reply) {
    if (reply.kind() == value_kind::push) return false;
    if (hides_role_ && reply.text().ends_with(R"(] "ROLE")")) {
        hides_role_ = false;
        return true;
    }
    if (connection_->server().omits_monitor_escapes()) {
        hub_.line(*this, protocol::with_monitor_escapes(reply.text()));
    } else {
        hub_.line(*this, reply.text());
    }
    return true;
}

bool monitor_link::on_reply(reply_view reply) noexcept {
    if (!said_at_.empty()) {
        sure_ = said_at_.front();
        said_at_.pop_front();
    }
    if (!std::exchange(asked_, false)) {
        const bool is_to_role = replies_until_role_ == 1;
        if (replies_until_role_ != 0) --replies_until_role_;
        if (is_to_role && reply.is_error()) {
            hides_role_ = false;
            may_ask_role_ = protocol::is_refused_for_now(reply);
        }
        if (topology::says_replica(reply)) hub_.at_replica(*this);
        return true;
    }
    if (reply.is_error()) {
        state_ = state::refused;
        engine& e = hub_.owner();
        e.timers().add(*this, io::clock::now() + delays_.next(e.router().random()));
        hub_.refused(*this, reply.text());
    } else {
        state_ = state::live;
        delays_.reset();
        hub_.live(*this);
    }
    return true;
}

void monitor_link::ask_for_role() {
    if (!well() || !may_ask_role_ || replies_until_role_ != 0 || connection_->paused()) return;
    say(routing::query_of(routing::question::role).bytes);
    replies_until_role_ = said_at_.size();
    hides_role_ = true;
}

void monitor_link::on_ping_due() {
    if (live()) say(hub_.ping());
}

void monitor_link::on_due(io::time_point /*now*/) {
    if (state_ == state::waiting) {
        open();
    } else if (state_ == state::refused) {
        ask();
    }
}

}  // namespace valkeyxx::clients
