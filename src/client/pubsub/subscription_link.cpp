#include "client/pubsub/subscription_link.hpp"

#include <array>
#include <cassert>
#include <utility>

#include "client/engine/engine.hpp"
#include "client/pubsub/subscription_hub.hpp"
#include "features/pubsub/subscription_push.hpp"
#include "resp/encoder.hpp"
#include "routing/own_queries.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::string_view_literals;

constexpr std::string_view encoded_ping = "*1\r\n$4\r\nPING\r\n";
constexpr std::array subscribe_verbs{"SUBSCRIBE"sv, "PSUBSCRIBE"sv, "SSUBSCRIBE"sv};
constexpr std::array unsubscribe_verbs{"UNSUBSCRIBE"sv, "PUNSUBSCRIBE"sv, "SUNSUBSCRIBE"sv};

}  // namespace

subscription_link::subscription_link(subscription_hub& hub, routing::node_id node) : hub_{hub}, node_{node} {}

subscription_link::~subscription_link() {
    detach();
}

void subscription_link::detach() noexcept {
    if (!connection_) return;
    connection_->set_listener(nullptr);
    hub_.owner().nodes().forget(*connection_);
    if (connection_->is_read_directly()) {
        // The thread that reads it notices the end.
        connection_->fail(error{errc::client_closed, "the last subscriber has left"});
    } else {
        connection_->close();
    }
    connection_.reset();
}

void subscription_link::open() {
    engine& e = hub_.owner();
    // An ordinary connection of a service accepts only the primary. The node may have another role than before.
    const bool reading = e.uses_sentinel() && e.router().is_replica(node_);
    if (connection_ && connection_->reading() != reading) detach();
    if (!connection_) {
        connection_ = e.nodes().new_link(node_);
        connection_->set_listener(this);
    }
    assert(!connection_->ready());
    state_ = state::opening;
    silent_ = is_at_wrong_server_ = false;
    connection_->open();
}

void subscription_link::close() noexcept {
    state_ = state::closed;
    detach();
}

void subscription_link::resume() {
    if (connection_) connection_->resume();
}

void subscription_link::on_ready() noexcept {
    state_ = state::ready;
    hub_.ready(*this);
}

void subscription_link::on_lost(const error& why) noexcept {
    if (state_ == state::closed) return;
    const bool was_ready = std::exchange(state_, state::closed) == state::ready;
    hub_.lost(*this, was_ready && !silent_ && why.which() != errc::cannot_connect, why);
}

void subscription_link::on_life() noexcept {
    silent_ = false;
}

// A primary that hands over to its replica tells its subscribers nothing. HELLO shows that, and is a sign of life, too.
void subscription_link::on_ping_due() {
    if (!ready()) return;
    const engine& e = hub_.owner();
    if (e.layout() == detail::layout::cluster && connection_->protocol() == 3 && e.router().is_primary(node_)) {
        ask_for_role();
    } else {
        ping();
    }
}

void subscription_link::on_silence() noexcept {
    silent_ = true;
    if (ready()) hub_.silent(*this);
}

bool subscription_link::has_users() const noexcept {
    return ready() && hub_.needs(*this);
}

void subscription_link::ping() {
    ask(encoded_ping);
}

void subscription_link::ask_for_role() {
    ask(routing::query_of(routing::question::hello).bytes);
}

void subscription_link::ask(std::string_view bytes) {
    connection_->say(bytes);
    hub_.pinged(*this);
}

void subscription_link::say(bool subscribe, channel_kind kind, const std::vector<std::string_view>& names) {
    if (!ready()) return;  // it was lost during an earlier step
    std::vector<std::string_view> words{
        (subscribe ? subscribe_verbs : unsubscribe_verbs)[static_cast<std::size_t>(kind)]};
    words.insert(words.end(), names.begin(), names.end());
    bytes_.clear();
    resp::append_command(bytes_, words);
    bytes_ += encoded_ping;
    connection_->say(bytes_);
}

bool subscription_link::is_push(reply_view reply) const noexcept {
    if (reply.kind() != value_kind::array || reply.size() < 3) return false;
    const std::string_view word = reply[0].text();
    return word.ends_with("message") || word.ends_with("subscribe");
}

bool subscription_link::on_push(reply_view reply) {
    using meaning = features::subscription_push::meaning;
    const auto push = features::read_subscription_push(reply);
    if (push.what == meaning::other) {
        const bool for_cache = !reply.empty() && reply[0].text() == "invalidate";
        if (!for_cache) hub_.other_push(*this, reply);
        return false;
    }
    if (state_ != state::ready) return true;
    if (push.what == meaning::message) {
        hub_.message(*this, push.kind, push.name, push.channel, push.payload);
    } else if (push.what != meaning::unclear) {
        hub_.pushed(*this, push.what == meaning::subscribed, push.kind, push.name);
    }
    return true;
}

bool subscription_link::on_reply(reply_view reply) noexcept {
    if (reply.kind() == value_kind::map && topology::says_replica(reply)) hub_.at_replica(*this);
    return hub_.replied(*this, reply.is_error() ? std::optional{reply.text()} : std::nullopt);
}

}  // namespace valkeyxx::clients
