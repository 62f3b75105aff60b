// How a connection is made: addresses, TCP, TLS and handshake; and how the result affects other connections to the
// node.
#include <algorithm>
#include <new>
#include <string>
#include <utility>

#include "base/unix_socket.hpp"
#include "client/connection/connection.hpp"
#include "io/stream.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto blocking_slice = 10ms;  // how late a thread in block_for() may notice its deadline
constexpr auto surely_of_use = 1s;     // a connection that has lasted this long was a success
constexpr auto longest_user_timeout = 24h;
// How long a connection in constant use keeps an incomplete handshake. The server may never accept more.
constexpr auto first_incomplete = 1s;
constexpr auto longest_incomplete = 60s;

io::tcp_options tcp_options_of(const config& c) noexcept {
    // A server that is busy with a script reads nothing. The connection must last as long as a command may take.
    const auto least = std::min<std::chrono::milliseconds>(c.command_timeout, longest_user_timeout);
    return {.keepalive = c.tcp_keepalive,
            .user_timeout = c.tcp_user_timeout > 0ms ? std::max(c.tcp_user_timeout, least) : 0ms};
}

}  // namespace

void connection::dial(bool at_once) noexcept try {
    const auto now = io::clock::now();
    static_cast<void>(context_.tally(node_));  // creates the tally that shut_down() needs
    auto& node = context_.connect_state_of(node_).dialling;
    if (!at_once && node.too_early(now)) {
        fail(error{node.why()});
        return;
    }
    if (context_.refusal_of(node_, now, sends_readonly()) != nullptr) {
        state_ = state::turned_away;
        context_.timers().add(*this, now);
        return;
    }
    const bool again = node.failing() && !at_once;
    node.begin();
    state_ = state::dialling;
    ++generation_;
    stream_ = std::make_unique<io::stream>(context_.loop());
    context_.watched().loop_has_work();
    proxy_.reset();
    connect_.begin(now, {.whole = context_.connect_timeout_of(node_), .suspicious = context_.settings().suspect_after});
    watch_dial();
    if (again) context_.node_listener().connects_again(*this);

    const endpoint& first = through_proxy() ? context_.settings().proxy.address : at_;
    if (const auto address = io::stream::address_of(first)) {
        connect_.set_addresses({*address});
        dial_next({});
        return;
    }
    stream_->resolve(first, [self = shared_from_this(), generation = generation_](std::error_code ec, auto found) {
        const connection_context::turn turn{self->context_};
        if (!self->goes_on(generation)) return;
        self->or_fail([&] {
            auto& known = self->context_.connect_state_of(self->node_).addresses;
            self->connect_.set_addresses(known.in_order(std::move(found)));
            self->dial_next(ec);
        });
    });
} catch (const std::bad_alloc&) {
    no_memory();
}

void connection::dial_next(std::error_code last) {
    const auto before = connect_.trying();
    const auto* const address = connect_.next(io::clock::now());
    if (address == nullptr) {
        fail(error{errc::cannot_connect, at_.is_unix_socket() ? base::why_not_connected(at_.host, last)
                                         : through_proxy()    ? named_proxy() + " cannot be reached: " + last.message()
                                                              : last.message()});
        return;
    }
    if (before) context_.connect_state_of(node_).addresses.failed(*before);
    watch_dial();
    stream_->connect(*address, [self = shared_from_this(), generation = generation_, tries = ++tries_](auto ec) {
        const connection_context::turn turn{self->context_};
        if (!self->goes_on(generation) || tries != self->tries_) return;
        self->or_fail([&] {
            if (ec) {
                self->dial_next(ec);
            } else {
                self->dialled();
            }
        });
    });
}

void connection::dialled() {
    connect_.connected();
    stream_->connected(tcp_options_of(context_.settings()));
    if (through_proxy()) {
        ask_proxy();
    } else {
        connected_to_node();
    }
}

void connection::connected_to_node() {
    io::tls_context* const tls = context_.tls_of(node_);
    if (tls == nullptr) {
        greet();
        return;
    }
    const auto begun = stream_->encrypt(*tls, at_.host);
    if (context_.report().active()) {
        if (const auto problem = tls->take_problem())
            context_.report().tell(&observer::certificates_not_renewed, *problem);
    }
    if (!begun) {
        fail(begun.error());
        return;
    }
    state_ = state::encrypting;
    agree_on_tls();
}

void connection::agree_on_tls() {
    const auto outcome = stream_->shake_hands();
    const auto again = [self = shared_from_this(), generation = generation_](boost::system::error_code) {
        const connection_context::turn turn{self->context_};
        if (self->goes_on(generation)) self->or_fail([&] { self->agree_on_tls(); });
    };
    switch (outcome.step) {
        case io::tls_progress::next::done:
            greet();
            break;
        case io::tls_progress::next::readable:
            stream_->wait_readable(again);
            break;
        case io::tls_progress::next::writable:
            stream_->wait_writable(again);
            break;
        case io::tls_progress::next::failed:
            fail(error{errc::cannot_connect, "no TLS connection: " + outcome.problem});
            break;
    }
}

void connection::became_ready() {
    state_ = state::ready;
    timer_queue::remove(*this);
    ready_at_ = io::clock::now();
    first_request_ = mux_.front();
    without_effect_ = requests();
    auto& node = context_.connect_state_of(node_);
    node.dialling.end();
    node.dialling.answered();
    if (connect_.trying()) node.addresses.worked(*connect_.trying());
    context_.tally(node_).refusal_of(sends_readonly()) = {};
    ++context_.counters().connects;
    if (context_.has_waiters()) {
        blocking_allowed_ = stream_->allow_blocking(blocking_slice);
    }
    protocol_ = handshake_->protocol();
    client_id_ = handshake_->client_id();
    hears_ = handshake_->listening();
    if (handshake_->at_replica()) context_.node_listener().at_replica(*this);
    node.words.worked(handshake_->words());
    incomplete_ = handshake_->incomplete() || node.words.checks();
    greets_again_after_ =
        incomplete_ ? std::clamp<io::clock::duration>(2 * greets_again_after_, first_incomplete, longest_incomplete)
                    : io::clock::duration{};
    tell_ready();
    begin_tracking();
    handshake_.reset();
    if (std::exchange(outdated_, false)) context_.authentication().ask(*this);
    context_.node_listener().recovered(*this);
    if (asks_first_) ask_first();
    if (parked_ == 0) write_queued();
    if (listener_ != nullptr) listener_->on_ready(protocol_);
    context_.node_listener().connect_over(node_);
}

void connection::tell_ready() {
    auto& tally = context_.tally(node_);
    const bool one_more = ++tally.open > tally.most;
    if (one_more) {
        tally.most = tally.open;
    } else {
        ++tally.reconnects;
    }
    const reporter& report = context_.report();
    const auto* const tls = context_.tls_of(node_);
    if (tls != nullptr && !tls->verifies()) report.tell(&observer::unverified, at_);
    report.tell(&observer::connected, at_, protocol_);
    if (!one_more) report.tell(&observer::reconnected, at_);
}

void connection::tell_end() noexcept {
    auto& tally = context_.tally(node_);
    tally.commands += requests() - told_requests_;
    told_requests_ = requests();
    if (state_ != state::ready) return;
    --tally.open;
    if (is_common()) context_.node_listener().shared_ended(*this);
    context_.report().tell(&observer::closed, at_);
}

// Records what the end means for other connections to the node. A server that accepts a connection and closes it
// immediately counts like one that refuses connections.
void connection::report_connect_result(const error& why, io::time_point now) {
    if (why == errc::client_closed) return;  // the client has closed it
    // Others may connect all the same: see node_tally::refused_readonly.
    if (sends_readonly() && why.which() == errc::authentication_failed) return;
    // If an exclusive connection ends alone, for example because its command timed out, this says nothing about the
    // others.
    if (exclusive_ && state_ == state::ready && (why == errc::timed_out || context_.node_listener().answers(node_)))
        return;
    auto& node = context_.connect_state_of(node_);
    auto& dice = context_.router().random();
    if (state_ != state::ready && connect_.trying()) node.addresses.failed(*connect_.trying());
    if (!was_of_use(why, now)) {
        node.dialling.failed(connect_.began(), now, why, dice);
    } else if (!exclusive_ && !listener_only_) {  // one of those may have been closed alone
        if (backlog() == 0) {
            node.dialling.ended_idle();
        } else {
            node.dialling.broke(now, why, dice);
        }
    }
}

bool connection::was_of_use(const error& why, io::time_point now) const noexcept {
    return state_ == state::ready && why != errc::protocol_error &&
           (mux_.front() > first_request_ || now - ready_at_ >= surely_of_use);
}

// Reads that wait for the connection go to other nodes. The attempt continues.
void connection::dial_takes_long() {
    context_.node_listener().suspected(*this);
    if (!reading_only_) return;
    const error why{errc::cannot_connect,
                    "not connected within " + std::to_string(context_.settings().suspect_after.count()) + " ms"};
    give_back(why);
}

void connection::give_back(const error& why) {
    std::vector<request*> kept;
    kept.reserve(queued_.size());
    const std::vector<request*> all = take_queued();
    queued_ = std::move(kept);
    for (request* const r : all) {
        if (r->route.pinned != routing::no_node) {
            r->wire.position = queued_.size();
            queued_.push_back(r);
            if (!r->room.counted) ++queued_questions_;
            continue;
        }
        r->move_to(request::place::nowhere);
        limit_.leave(r->bytes().size());
        context_.request_listener().unsent(*r, why);
    }
}

void connection::watch_dial() noexcept {
    context_.timers().add(*this, connect_.due());
}

void connection::dial_due(io::time_point now) {
    const auto found = connect_.look(now);
    if (found.timed_out) {
        fail(error{errc::cannot_connect, why_not_ready()});
        return;
    }
    const auto self = shared_from_this();
    const auto generation = generation_;
    watch_dial();
    if (found.next_address) dial_next(std::make_error_code(std::errc::timed_out));
    if (found.slow && generation == generation_) dial_takes_long();
}

std::string connection::why_not_ready() const {
    const auto limit = " within " + std::to_string(context_.connect_timeout_of(node_).count()) + " ms";
    if (state_ == state::encrypting) return "no TLS connection" + limit + ": the server may not speak TLS";
    if (state_ == state::authorizing) return "no credentials" + limit;
    if (state_ == state::handshaking) return "the handshake got no reply" + limit;
    if (proxy_) return named_proxy() + " has not connected to the server" + limit;
    if (!connect_.trying()) {
        return "the host name " + (through_proxy() ? "of " + named_proxy() + " " : "") + "was not resolved" + limit;
    }
    if (through_proxy()) return named_proxy() + " cannot be reached" + limit;
    return "not connected" + limit;
}

}  // namespace valkeyxx::clients
