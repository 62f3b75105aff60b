#include "client/connection/lifecycle/handshaker.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "base/refused_login.hpp"
#include "client/connection/connection.hpp"
#include "io/stream.hpp"
#include "protocol/second_auth.hpp"
#include "routing/reads/primary_rule.hpp"
#include "topology/cluster_reply.hpp"
#include "topology/sentinel_event.hpp"

namespace valkeyxx::clients {
namespace {

// How long a connection in constant use keeps an incomplete handshake. The server may never accept more.
constexpr std::chrono::seconds first_incomplete{1};
constexpr std::chrono::seconds longest_incomplete{60};

// A server that could only name an address which the client would not use runs what it can.
protocol::redirected redirected_commands(const connection_context& e, bool reading) noexcept {
    if (e.layout() != detail::layout::one_server || reading || !routing::reads_at_named_server(e.settings()))
        return protocol::redirected::all;
    return e.settings().max_redirects == 0 ? protocol::redirected::nothing : protocol::redirected::writes;
}

protocol::handshake_settings handshake_without_secrets(const connection_context& e, routing::node_id node,
                                                       bool reading) {
    const config& c = e.settings();
    if (e.is_sentinel(node)) {
        protocol::handshake_settings sentinel{.client_name = protocol::accepted_client_name(c.client_name),
                                              .framework = c.framework,
                                              .resp3 = c.protocol != 2};
        if (e.layout() != detail::layout::sentinels && c.sentinel_events) {
            sentinel.channels = topology::sentinel_channels;
            sentinel.fewer_channels = topology::basic_sentinel_channels;
        }
        return sentinel;
    }
    return {.client_name = protocol::accepted_client_name(c.client_name),
            .framework = c.framework,
            .database = c.database,
            .resp3 = c.protocol != 2,
            .wants_redirect = e.one_shard() && !(reading && (e.uses_sentinel() || !c.replicas.empty())),
            .redirects = redirected_commands(e, reading),
            .must_be_primary = e.uses_sentinel() && !reading,
            .no_evict = c.no_evict,
            .no_touch = c.no_touch,
            .commands = e.connect_commands()};
}

}  // namespace

void handshaker::begin() {
    assert(stage_ == stage::none && !handshake_ && mux_.empty());
    if (context_.authentication().asks_for(owner_.node())) {
        stage_ = stage::authorizing;
        outdated_ = false;
        context_.authentication().ask(owner_);
        return;
    }
    const config& c = context_.settings();
    const bool sentinel = context_.is_sentinel(owner_.node());
    shake_hands({.username = sentinel ? c.sentinel_username : c.username,
                 .password = sentinel ? c.sentinel_password : c.password});
}

void handshaker::shake_hands(const credentials& with) {
    stage_ = stage::handshaking;
    auto settings = handshake_without_secrets(context_, owner_.node(), owner_.reading());
    settings.readonly = owner_.sends_readonly();
    settings.wants_tracking = owner_.wants_tracking();
    settings.for_busy_server = owner_.is_for_probes();
    const auto plan = context_.connect_state_of(owner_.node()).words.next();
    settings.words = plan.words;
    settings.pings_first = plan.pings_first;
    if (!context_.one_shard()) settings.members = this;
    if (checks_name()) settings.objection = [this] { return objection_to_run_id(); };
    if (plan.with_info) settings.wants_run_id = wish_for_run_id();
    settings.username = with.username;
    settings.password = with.password;
    handshake_.emplace(settings);
    send(handshake_->start());
    if (stage_ == stage::handshaking) socket_.await_readable();
}

bool handshaker::checks_name() const {
    return context_.uses_sentinel() && !context_.is_sentinel(owner_.node()) && !owner_.reading() &&
           !io::stream::address_of(owner_.at());
}

// A busy server does not tell its run ID. It gets only probes, among which is SCRIPT KILL.
std::optional<error> handshaker::objection_to_run_id() const {
    if (!handshake_->plan().with_info || handshake_->hides_run_id()) return std::nullopt;
    if (!handshake_->run_id().empty())
        return context_.node_listener().objection_to(owner_.node(), handshake_->run_id());
    if (owner_.is_for_probes()) return std::nullopt;
    return error{{.code = errc::cannot_connect,
                  .text = "BUSY (the server is too busy to tell its run ID, by which the client checks its host name)",
                  .server_code = "BUSY"}};
}

// Connections that can carry writes need it, and those that ask about them. That holds in a cluster, too: a node keeps
// its ID when it restarts, but uses the same IDs for connections again.
protocol::run_id_wish handshaker::wish_for_run_id() const {
    using wish = protocol::run_id_wish;
    const node_connect_state& node = context_.connect_state_of(owner_.node());
    const auto now = io::clock::now();
    if (!node.run_id.may_ask(now) || node.withholds(command_id::info, now)) return wish::never;
    if (checks_name()) return wish::always;
    // When the address of a single server moves, subscriptions need to know whether they are at its successor.
    const bool only_listens = owner_.is_listener_only() && context_.layout() != detail::layout::one_server;
    const bool never_writes = context_.is_sentinel(owner_.node()) || owner_.reading() || only_listens;
    return never_writes ? wish::never : wish::with_client_id;
}

void handshaker::keep_run_id(io::time_point now) {
    run_id_ = handshake_->run_id();
    protocol::run_id_memory& memory = context_.connect_state_of(owner_.node()).run_id;
    if (!run_id_.empty()) memory.told();
    if (handshake_->hides_run_id()) memory.declined(now);
}

void handshaker::authorize(const result<credentials>& answer) {
    if (stage_ != stage::authorizing && !owner_.ready()) return;
    if (answer) context_.authentication().got(*answer);
    if (stage_ == stage::authorizing) {
        if (answer) {
            shake_hands(*answer);
        } else {
            owner_.fail(error{errc::cannot_connect, "there are no credentials: " + answer.error().text()});
        }
    } else if (!answer) {
        context_.authentication().failed(owner_, answer.error());
    } else if (owner_.held()) {
        newer_ = *answer;
    } else {
        say_auth(*answer);
    }
}

void handshaker::send(const protocol::handshake::round& round) {
    assert(round.replies > 0 || round.bytes.empty());
    sent_at_ = io::clock::now();
    // Which byte belongs to which reply matters only for requests.
    for (int i = 0; i < round.replies; ++i) {
        out_.add_own(i == 0 ? round.bytes : std::string_view{}, protocol::entry_kind::handshake);
    }
    out_.flush();
}

bool handshaker::accepts_size(std::size_t bytes) {
    assert(stage_ == stage::handshaking);
    const auto why = handshake_->objection_to_size(bytes);
    if (why) owner_.fail(*why);
    return !why;
}

bool handshaker::handshake_reply(reply_view reply) {
    assert(stage_ == stage::handshaking);
    const auto status = handshake_->on_reply(reply);
    if (handshake_->skipped_one()) mux_.match();
    switch (status) {
        case protocol::handshake::status::more:
            if (const auto round = handshake_->pending()) send(*round);
            break;
        case protocol::handshake::status::done:
            stage_ = stage::none;
            return true;
        case protocol::handshake::status::failed:
            owner_.refused(refusal(handshake_->failure()));
            break;
    }
    return false;
}

bool handshaker::hung_up() noexcept {
    assert(stage_ == stage::handshaking);
    node_connect_state& node = context_.connect_state_of(owner_.node());
    if (handshake_->plan().with_info && handshake_->has_reply()) node.run_id.hung_up(io::clock::now());
    return node.words.hung_up(handshake_->plan(), handshake_->has_reply());
}

bool handshaker::is_known(std::string_view id) const noexcept {
    routing::router& router = context_.router();
    if (router.identity().empty()) return true;
    return router.identity().has(id) && !router.id_expiry().takes_check(io::clock::now());
}

void handshaker::review_identity() noexcept {
    if (is_unidentified_ || context_.one_shard() || is_anonymous_ || owner_.has_listener()) return;
    is_unidentified_ = !is_known(node_id_);
}

std::optional<error> handshaker::objection_to(reply_view slots, std::string_view id) {
    const auto map = topology::read_cluster_slots(slots, context_.router().host_of(owner_.node()));
    if (!map) return std::nullopt;  // it does not tell
    if (slots.empty()) return error{errc::cannot_connect, std::string{topology::of_no_cluster}};
    const topology::cluster_identity its{*map, id};
    routing::router& router = context_.router();
    if (router.identity().relation_to(its) == topology::cluster_identity::relation::same) {
        if (its.empty()) return std::nullopt;
        router.identity().distrust_all_but(its);
        router.id_expiry().renew(io::clock::now());
        return std::nullopt;
    }
    context_.node_listener().met_other_cluster(owner_, its);
    return error{errc::cannot_connect, std::string{topology::of_other_cluster}};
}

bool handshaker::identify(reply_view slots) {
    is_unidentified_ = protocol::is_refused_for_now(slots);
    const auto why = objection_to(slots, node_id_);
    if (why) owner_.fail(*why);
    return !why;
}

// If another attempt would fail in the same way, the waiting commands fail at once (authentication_failed). With a
// credential_source they are retried, since it may have better credentials by then. A user who may not run the commands
// of the handshake is treated like a refused one. If that may be READONLY, there are other nodes for the reads.
error handshaker::refusal(const error& why) const {
    if (why == errc::cannot_connect && (!context_.one_shard() || checks_name()))
        return why;  // the client refuses the node
    const bool may_not = why.which() == errc::access_denied;
    if (why.which() != errc::authentication_failed && !may_not) return base::refused_handshake(why);
    const bool has_source = context_.authentication().asks_for(owner_.node());
    return base::refused_login(why, has_source && !(may_not && owner_.sends_readonly()));
}

bool handshaker::finds_cluster() const noexcept {
    return handshake_->in_cluster() && context_.may_become_cluster();
}

const protocol::handshake& handshaker::accept(io::time_point now) {
    round_trip_ = now - sent_at_;
    protocol_ = handshake_->protocol();
    server_ = handshake_->server();
    client_id_ = handshake_->client_id();
    subscribed_ = handshake_->listening();
    node_id_ = handshake_->node_id();
    keep_run_id(now);
    is_anonymous_ = handshake_->is_anonymous();
    is_unidentified_ = handshake_->is_unidentified();
    at_replica_ = handshake_->at_replica();
    node_connect_state& node = context_.connect_state_of(owner_.node());
    if (protocol_ == 3) node.in_cluster = handshake_->in_cluster();
    const bool is_single =
        context_.layout() == detail::layout::one_server || context_.layout() == detail::layout::undecided;
    const protocol::peer_kind peer = is_single ? handshake_->peer() : protocol::peer_kind::one_server;
    may_be_proxy_ = peer != protocol::peer_kind::one_server;
    if (!owner_.reading()) node.peer = peer;  // The handshake for reads may not ask for the role.
    node.words.worked(handshake_->plan().words);
    incomplete_ = handshake_->incomplete() || node.words.checks() || (node.run_id.is_suspect(now) && checks_name());
    repeat_after_ = incomplete_
                        ? std::clamp<io::clock::duration>(2 * repeat_after_, first_incomplete, longest_incomplete)
                        : io::clock::duration{};
    repeat_at_ = now + repeat_after_;
    return *handshake_;
}

void handshaker::finish() {
    handshake_.reset();
    if (std::exchange(outdated_, false)) context_.authentication().ask(owner_);
}

void handshaker::authenticate_again() {
    if (owner_.ready()) {
        context_.authentication().ask(owner_);
    } else {
        outdated_ = true;
    }
}

void handshaker::catch_up() {
    if (const auto with = std::exchange(newer_, std::nullopt); with && owner_.ready()) say_auth(*with);
}

void handshaker::say_auth(const credentials& with) {
    if (transactions_.is_in_first()) {
        transactions_.after_first([this, with] { say_auth(with); });
        return;
    }
    if (with.username.empty() && with.password.empty()) return;
    // In RESP2, a connection with subscriptions accepts few other commands.
    if (protocol_ == 2 && owner_.has_listener()) return;
    const std::string bytes = protocol::second_auth(with);
    out_.add_own(bytes, protocol::entry_kind::auth);
    out_.add_own({}, protocol::entry_kind::hello);
    owner_.mark();
}

void handshaker::auth_reply(reply_view reply) {
    if (!protocol::answers_auth(reply)) {
        mux_.match();  // that was the reply to HELLO
        context_.authentication().failed(
            owner_, error{errc::authentication_failed, "the server refuses the credentials: it did not reply to AUTH"});
        return;
    }
    if (!reply.is_error() || protocol::needs_no_password(reply.text())) {
        context_.authentication().accepted();
        return;
    }
    // Only the error code: a server that does not know AUTH repeats its arguments in the error.
    const std::string code{reply.text().substr(0, reply.text().find(' '))};
    context_.authentication().failed(
        owner_, error{errc::authentication_failed, code + " (the server refuses the credentials)"});
}

void handshaker::reset() noexcept {
    stage_ = stage::none;
    handshake_.reset();
    newer_.reset();
    incomplete_ = is_unidentified_ = false;
    client_id_ = 0;
}

}  // namespace valkeyxx::clients
