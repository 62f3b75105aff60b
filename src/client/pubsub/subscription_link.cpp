#include "client/pubsub/subscription_link.hpp"

#include <array>
#include <new>

#include "base/brief_error.hpp"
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

subscription_link::subscription_link(subscription_hub& hub, routing::node_id node, bool shared)
    : hub_{hub}, node_{node}, shared_{shared} {}

subscription_link::~subscription_link() {
    detach();
}

void subscription_link::attach() {
    engine& e = hub_.owner();
    if (shared_) {
        connection_ = e.nodes().connection_to(node_).shared_from_this();
        connection_->set_listener(this, false);
    } else {
        connection_ = e.nodes().new_link(node_);
        connection_->set_listener(this, true);
    }
}

void subscription_link::detach() noexcept {
    due_ = 0;
    if (!connection_) return;
    connection_->set_listener(nullptr, !shared_);
    if (!shared_) {
        hub_.owner().nodes().forget(*connection_);
        if (connection_->is_read_directly()) {
            connection_->fail(
                error{errc::client_closed, "the last subscriber has left"});  // the reading thread notices this
        } else {
            connection_->close();
        }
    }
    connection_.reset();
}

void subscription_link::open() {
    engine& e = hub_.owner();
    // An ordinary connection of a service accepts only the primary. The node may have another role than before.
    const bool reading = e.uses_sentinel() && e.router().is_replica(node_);
    if (connection_ && !shared_ && connection_->reading() != reading) detach();
    if (!connection_) attach();
    state_ = state::opening;
    silent_ = is_at_wrong_server_ = false;
    if (!connection_->ready()) {
        connection_->open();
    } else if (connection_->awaits_renewal()) {
        is_at_wrong_server_ = true;  // on_lost() follows, and the next attempt gets a new connection
    } else {
        on_ready(connection_->protocol());
    }
}

void subscription_link::give_up() noexcept {
    state_ = state::closed;
    if (shared_ && connection_ && due_ != 0) {
        connection_->fail(base::brief_error(errc::connection_lost, "closed, since there was no memory"));
    }
    close();
}

void subscription_link::close() noexcept {
    state_ = state::closed;
    // Commands need a paused connection to be read again. Not here, since one of its replies may be on the call stack.
    if (!shared_ || !connection_ || !connection_->paused()) detach();
}

void subscription_link::resume() {
    if (!connection_) return;
    connection_->resume();
    if (shared_ && state_ == state::closed) detach();
}

void subscription_link::on_ready(int protocol) noexcept {
    if (state_ != state::opening) return;  // the connection is shared, and was opened for other users
    // Replies and messages cannot be told apart.
    if (shared_ && (protocol < 3 || connection_->server().misplaces_messages())) {
        detach();
        shared_ = false;
        try {
            open();
        } catch (const std::bad_alloc&) {
            on_lost(base::brief_error(errc::cannot_connect, "there is not enough memory for a connection"));
        }
        return;
    }
    state_ = state::ready;
    heard_ = io::clock::now();
    hub_.ready(*this);
}

void subscription_link::on_lost(const error& why) noexcept {
    // Commands may restore the connection when no subscription needs it any more.
    if (shared_) detach();
    if (state_ == state::closed) return;
    const bool was_ready = std::exchange(state_, state::closed) == state::ready;
    hub_.lost(*this, was_ready && !silent_ && why.which() != errc::cannot_connect, why);
}

void subscription_link::on_life() noexcept {
    heard_ = io::clock::now();
    silent_ = false;
}

void subscription_link::on_ping_due() {
    if (ready()) ping();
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
    ++due_;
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
    ++due_;
}

bool subscription_link::is_push(reply_view reply) const noexcept {
    if (reply.kind() != value_kind::array || shared_ || reply.size() < 3) return false;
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
    const bool last = hub_.replied(*this, reply.is_error() ? std::optional{reply.text()} : std::nullopt);
    if (last && due_ != 0) --due_;  // 0: the link has left the connection
    return last;
}

}  // namespace valkeyxx::clients
