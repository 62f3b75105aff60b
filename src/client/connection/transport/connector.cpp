#include "client/connection/transport/connector.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "base/unix_socket.hpp"
#include "client/connection/connection.hpp"
#include "io/stream.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto longest_user_timeout = 24h;

io::tcp_options tcp_options_of(const config& c) noexcept {
    // A server that is busy with a script reads nothing. The connection must last as long as a command may take.
    const auto least = std::min<std::chrono::milliseconds>(c.command_timeout, longest_user_timeout);
    return {.keepalive = c.tcp_keepalive,
            .user_timeout =
                c.tcp_user_timeout > 0ms ? std::max<std::chrono::milliseconds>(c.tcp_user_timeout, least) : 0ms};
}

}  // namespace

void connector::begin(io::time_point now) {
    assert(!proxy_ && !encrypting_);
    socket_.open();
    left_until_ = io::time_point::max();
    sequence_.begin(
        now, {.whole = context_.connect_timeout_of(owner_.node()), .suspicious = context_.settings().suspect_after});
    set_timer();
}

const endpoint& connector::first_hop() const noexcept {
    return through_proxy() ? context_.settings().proxy.address : owner_.at();
}

void connector::connect() {
    const endpoint& first = first_hop();
    if (const auto address = io::stream::address_of(first)) {
        sequence_.set_addresses({*address});
        try_next_address({});
        return;
    }
    socket_.stream().resolve(first, socket_.handler([this](std::error_code ec, std::vector<io::address> found) {
        if (!through_proxy() && !drop_known_outages(found)) return;
        auto& known = context_.connect_state_of(owner_.node()).addresses;
        auto in_order = known.in_order(std::move(found));
        const bool first_has_all_time = known.put_chosen_first(in_order);
        sequence_.set_addresses(std::move(in_order), first_has_all_time);
        try_next_address(ec);
    }));
}

// The name of a seed leads to nodes that the client also knows by their addresses. In a long outage, these would get
// twice as many attempts as the others.
bool connector::drop_known_outages(std::vector<io::address>& found) {
    const auto now = io::clock::now();
    std::optional<error> why;
    auto until = io::time_point::max();
    std::erase_if(found, [&](const io::address& a) {
        const auto node = context_.router().find({.host = io::stream::numeric_host(a), .port = owner_.at().port});
        if (node == routing::no_node || !context_.dialling_of(node).is_tried_regularly(now)) return false;
        why = context_.dialling_of(node).why();
        until = std::min(until, context_.dialling_of(node).tried_until());
        return true;
    });
    if (!found.empty() || !why) return true;
    left_until_ = until;
    owner_.fail(*why);
    return false;
}

auto connector::look(io::time_point now, std::size_t arrived) -> finding {
    const finding found = sequence_.look(now, arrived);
    if (found.timed_out && sequence_.has_tried_several()) {
        context_.connect_state_of(owner_.node())
            .addresses.ran_out_of_time(*sequence_.trying(), sequence_.is_connected());
    }
    return found;
}

void connector::go_on(const finding& found) {
    assert(!found.timed_out);
    set_timer();
    if (found.next_address) try_next_address(std::make_error_code(std::errc::timed_out));
}

void connector::try_next_address(std::error_code last) {
    const routing::shortage lack = routing::shortage_in(last);
    if (owner_.dial_with_more_room(lack)) return;
    if (lack != routing::shortage::none) return owner_.fail(routing::without_descriptor(last));
    const auto before = sequence_.trying();
    const auto* const address = sequence_.next(io::clock::now());
    if (address == nullptr) {
        const endpoint& at = owner_.at();
        owner_.fail(error{errc::cannot_connect, at.is_unix_socket() ? base::why_not_connected(at.host, last)
                                                : through_proxy()
                                                    ? named_proxy() + " cannot be reached: " + last.message()
                                                    : last.message()});
        return;
    }
    if (before) context_.connect_state_of(owner_.node()).addresses.failed(*before);
    set_timer();
    connect_to(*address);
}

void connector::connect_to(const io::address& address) {
    socket_.stream().connect(address, socket_.handler([this, tries = ++tries_](std::error_code ec) {
        if (tries != tries_) return;
        if (ec) {
            try_next_address(ec);
        } else {
            connected();
        }
    }));
}

void connector::connected() {
    sequence_.connected();
    socket_.stream().connected(tcp_options_of(context_.settings()));
    if (context_.report().wants_starts()) {
        peer_ = first_hop();
        if (!peer_.is_unix_socket()) peer_.host = io::stream::numeric_host(*sequence_.trying());
    }
    if (through_proxy()) {
        const endpoint& at = owner_.at();
        proxy_ = protocol::proxy_dialogue::begin(context_.settings().proxy, at, io::stream::numeric_bytes(at.host));
        talk_to_proxy();
    } else {
        connected_to_node();
    }
}

std::string connector::named_proxy() const {
    return "the proxy " + context_.settings().proxy.text();
}

void connector::talk_to_proxy() {
    using step = protocol::proxy_dialogue::step;
    io::stream& stream = socket_.stream();
    const auto again = socket_.handler([this](boost::system::error_code) { talk_to_proxy(); });
    const auto ended = [this](std::error_code why) {
        owner_.fail(
            error{errc::cannot_connect,
                  named_proxy() + " has closed the connection without connecting to the server: " + why.message()});
    };
    for (;;) {
        switch (proxy_->next()) {
            case step::write: {
                const auto sent = stream.write(proxy_->to_write());
                if (!sent) return ended(sent.failure);
                if (sent.bytes == 0) return stream.wait_writable(again);
                proxy_->written(sent.bytes);
                break;
            }
            case step::read: {
                std::array<char, 512> space;
                const auto got = stream.read({space.data(), std::min(space.size(), proxy_->to_read())});
                if (!got) return ended(got.failure);
                if (got.bytes == 0) return stream.wait_readable(again);
                proxy_->received({space.data(), got.bytes});
                break;
            }
            case step::done:
                proxy_.reset();
                connected_to_node();
                return;
            case step::failed:
                owner_.fail(error{errc::cannot_connect, named_proxy() + " " + proxy_->problem()});
                return;
        }
    }
}

void connector::connected_to_node() {
    io::tls_context* const tls = context_.tls_of(owner_.node());
    if (tls == nullptr) {
        owner_.greet();
        return;
    }
    const auto begun = socket_.stream().encrypt(*tls, owner_.at());
    if (context_.report().active()) {
        if (const auto problem = tls->take_problem())
            context_.report().tell(&observer::certificates_not_renewed, *problem);
    }
    if (!begun) {
        owner_.fail(begun.error());
        return;
    }
    encrypting_ = true;
    agree_on_tls();
}

void connector::agree_on_tls() {
    const auto progress = socket_.stream().shake_hands();
    const auto again = socket_.handler([this](boost::system::error_code) { agree_on_tls(); });
    switch (progress.step) {
        case io::tls_progress::next::done:
            encrypting_ = false;
            owner_.greet();
            break;
        case io::tls_progress::next::readable:
            socket_.stream().wait_readable(again);
            break;
        case io::tls_progress::next::writable:
            socket_.stream().wait_writable(again);
            break;
        case io::tls_progress::next::new_connection:
            encrypting_ = false;
            connect_to(*sequence_.trying());
            break;
        case io::tls_progress::next::failed:
            if (owner_.dial_with_more_room(routing::shortage_in_tls(progress.failure))) return;
            owner_.fail(error{errc::cannot_connect, "no TLS connection: " + progress.problem});
            break;
    }
}

std::string connector::why_not_connected(const std::string& limit) const {
    if (encrypting_) return "no TLS connection" + limit + ": the server may not speak TLS";
    if (proxy_) return named_proxy() + " has not connected to the server" + limit;
    if (!sequence_.trying()) {
        return "the host name " + (through_proxy() ? "of " + named_proxy() + " " : "") + "was not resolved" + limit;
    }
    if (through_proxy()) return named_proxy() + " cannot be reached" + limit;
    return "not connected" + limit;
}

void connector::succeeded() {
    auto& node = context_.connect_state_of(owner_.node());
    context_.dialling_of(owner_.node()).end();
    context_.dialling_of(owner_.node()).answered();
    if (sequence_.trying()) node.addresses.worked(*sequence_.trying());
}

void connector::avoid_address() {
    if (sequence_.trying()) context_.connect_state_of(owner_.node()).addresses.failed(*sequence_.trying());
}

void connector::reset() noexcept {
    sequence_.end();
    proxy_.reset();
    encrypting_ = false;
}

}  // namespace valkeyxx::clients
