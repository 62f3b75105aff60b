// Authentication of a connection: the handshake, with credentials from the configuration or from a credential_source.
#include <new>
#include <string>
#include <utility>

#include "client/connection/connection.hpp"
#include "session/second_auth.hpp"
#include "topology/sentinel_event.hpp"

namespace valkeyxx::clients {
namespace {

sessions::handshake_settings handshake_without_secrets(const connection_context& e, routing::node_id node,
                                                       bool reading) {
    const config& c = e.settings();
    if (e.is_sentinel(node)) {
        sessions::handshake_settings sentinel{
            .client_name = c.client_name, .framework = c.framework, .resp3 = c.protocol != 2};
        if (e.layout() != detail::layout::sentinels && c.sentinel_events)
            sentinel.channels = topology::sentinel_channels;
        return sentinel;
    }
    return {.client_name = c.client_name,
            .framework = c.framework,
            .database = c.database,
            .resp3 = c.protocol != 2,
            .wants_redirect = e.layout() == detail::layout::one_server || (e.of_service() && !reading),
            .must_be_primary = e.of_service() && !reading,
            .no_evict = c.no_evict,
            .no_touch = c.no_touch,
            .commands = e.connect_commands()};
}

}  // namespace

void connection::greet() {
    if (context_.authentication().asks_for(node_)) {
        state_ = state::authorizing;
        outdated_ = false;
        context_.authentication().ask(*this);
        return;
    }
    const config& c = context_.settings();
    const bool sentinel = context_.is_sentinel(node_);
    shake_hands({.username = sentinel ? c.sentinel_username : c.username,
                 .password = sentinel ? c.sentinel_password : c.password});
}

void connection::shake_hands(const credentials& with) {
    state_ = state::handshaking;
    auto settings = handshake_without_secrets(context_, node_, reading_only_);
    settings.readonly = sends_readonly();
    settings.wants_tracking = context_.cache() != nullptr && is_common() && !context_.is_sentinel(node_);
    settings.words = context_.connect_state_of(node_).words.next();
    settings.username = with.username;
    settings.password = with.password;
    handshake_.emplace(settings);
    send_handshake(handshake_->start());
    if (state_ == state::handshaking) await_readable();
}

void connection::authorize(std::uint64_t generation, const result<credentials>& answer) noexcept try {
    if (generation != generation_ || (state_ != state::authorizing && state_ != state::ready)) return;
    if (answer) context_.authentication().got(*answer);
    if (state_ == state::authorizing) {
        if (answer) {
            shake_hands(*answer);
        } else {
            fail(error{errc::cannot_connect, "there are no credentials: " + answer.error().text()});
        }
    } else if (!answer) {
        context_.authentication().failed(*this, answer.error());
    } else if (held_) {
        newer_ = *answer;
    } else {
        say_auth(*answer);
    }
} catch (const std::bad_alloc&) {
    no_memory();
}

void connection::authenticate_again() {
    if (state_ == state::ready) {
        context_.authentication().ask(*this);
    } else {
        outdated_ = true;
    }
}

void connection::catch_up() noexcept {
    or_fail([this] {
        if (const auto with = std::exchange(newer_, std::nullopt); with && state_ == state::ready) say_auth(*with);
    });
}

void connection::say_auth(const credentials& with) {
    if (in_first_transaction()) {
        after_transaction_.emplace_back([this, with] { say_auth(with); });
        return;
    }
    if (with.username.empty() && with.password.empty()) return;
    // In RESP2, a connection with subscriptions accepts few other commands.
    if (protocol_ == 2 && listener_ != nullptr) return;
    const std::string bytes = sessions::second_auth(with);
    out_.append(bytes);
    add_own(bytes.size(), sessions::entry_kind::auth);
    add_own(0, sessions::entry_kind::hello);
    mark();
}

void connection::send_handshake(const sessions::handshake::round& round) {
    out_.append(round.bytes);
    // Which byte belongs to which reply matters only for requests.
    for (int i = 0; i < round.replies; ++i) {
        add_own(i == 0 ? round.bytes.size() : 0, sessions::entry_kind::handshake);
    }
    flush();
}

void connection::handshake_reply(reply_view reply) {
    const auto status = handshake_->on_reply(reply);
    if (handshake_->skipped_one()) mux_.match();
    switch (status) {
        case sessions::handshake::status::more:
            if (const auto round = handshake_->pending()) send_handshake(*round);
            break;
        case sessions::handshake::status::done:
            became_ready();
            break;
        case sessions::handshake::status::failed:
            fail(refusal(handshake_->failure()));
            break;
    }
}

// If another attempt would fail in the same way, the waiting commands fail at once (authentication_failed). With a
// credential_source they are retried, since it may have better credentials by then. A user who may not run the commands
// of the handshake is treated like a refused one. If that may be READONLY, there are other nodes for the reads.
error connection::refusal(const error& why) const {
    const bool may_not = why.which() == errc::access_denied;
    const bool shut_out = why.which() == errc::authentication_failed || may_not;
    const bool final = shut_out && (!context_.authentication().asks_for(node_) || (may_not && sends_readonly()));
    return error{{.code = final ? errc::authentication_failed : errc::cannot_connect,
                  .text = "the server refused the handshake: " + why.text(),
                  .server_code = std::string{why.server_code()}}};
}

void connection::auth_reply(reply_view reply) {
    if (!sessions::answers_auth(reply)) {
        mux_.match();  // that was the reply to HELLO
        context_.authentication().failed(
            *this, error{errc::authentication_failed, "the server refuses the credentials: it did not reply to AUTH"});
        return;
    }
    if (!reply.is_error() || sessions::needs_no_password(reply.text())) {
        context_.authentication().accepted();
        return;
    }
    // Only the error code: a server that does not know AUTH repeats its arguments in the error.
    const std::string code{reply.text().substr(0, reply.text().find(' '))};
    context_.authentication().failed(
        *this, error{errc::authentication_failed, code + " (the server refuses the credentials)"});
}

}  // namespace valkeyxx::clients
