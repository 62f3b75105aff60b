#include "io/stream.hpp"

#include <utility>

#include "network/link.hpp"
#include "network/network.hpp"

namespace valkeyxx::io {

struct stream::resolving {
    std::function<void(std::error_code, std::vector<address>)> done;
};

std::optional<stream::address> stream::address_of(const endpoint& at) {
    boost::system::error_code none;
    const auto numeric = boost::asio::ip::make_address(at.host, none);
    return none ? std::nullopt : std::optional{address{numeric, at.port}};
}

void stream::resolve(const endpoint& at, std::function<void(std::error_code, std::vector<address>)> done) {
    resolving_ = std::make_shared<resolving>(std::move(done));
    auto& net = simulation::machine::current().net();
    net.resolve(at, [loop = loop_, waiting = resolving_](std::error_code ec, std::vector<address> found) {
        loop->socket_is_ready([waiting, ec, found = std::move(found)]() mutable {
            if (waiting->done) std::exchange(waiting->done, nullptr)(ec, std::move(found));
        });
    });
}

void stream::connect(const address& to, std::function<void(std::error_code)> done) {
    if (auto before = std::exchange(link_, nullptr)) before->close_by_client();
    cancel_dialling();
    if (!descriptor_) descriptor_ = simulation::machine::current().net().take_descriptor();
    if (!descriptor_)
        return loop_->post([done = std::move(done)] { done(std::make_error_code(std::errc::too_many_files_open)); });
    dialling_ = std::make_shared<simulation::dialling>();
    dialling_->into = &link_;
    dialling_->done = [d = dialling_.get(), loop = loop_, done = std::move(done)](std::error_code ec,
                                                                                  const auto& made) {
        if (d->into != nullptr) *d->into = made;
        loop->socket_is_ready([done, ec] { done(ec); });  // may destroy this stream
    };
    simulation::machine::current().net().dial(to, dialling_);
}

void stream::connected(const tcp_options& how) {
    link_->set_timeouts(how.keepalive, how.user_timeout);
}

transfer stream::read_blocking(std::span<char> into, std::mutex& held) noexcept {
    held.unlock();
    link_->wait_readable_until(clock::now() + slice_);
    held.lock();
    return read(into);
}

transfer stream::read(std::span<char> into) noexcept {
    return link_->read(into);
}

bool stream::has_ended() const noexcept {
    return link_->ended_by_server();
}

transfer stream::write(std::string_view bytes) noexcept {
    return link_->write(bytes);
}

stream::handler stream::by_loop(const wait& pending) const {
    return [loop = loop_, pending](boost::system::error_code ec) {
        loop->socket_is_ready([pending, ec] {
            if (*pending) std::exchange(*pending, {})(ec);
        });
    };
}

void stream::await_readable(handler ready) {
    readable_ = std::make_shared<handler>(std::move(ready));
    link_->await_readable(by_loop(readable_));
}

void stream::await_writable(handler ready) {
    writable_ = std::make_shared<handler>(std::move(ready));
    link_->await_writable(by_loop(writable_));
}

void stream::end_sending() noexcept {
    link_->end_sending_by_client();
}

void stream::interrupt() noexcept {
    if (link_) link_->close_by_client();
}

void stream::reset() const noexcept {
    link_->reset_by_client();
}

std::string stream::own_address() const {
    return link_->client_address();
}

void stream::cancel_dialling() noexcept {
    if (!dialling_ || !dialling_->done) return;
    dialling_->into = nullptr;
    loop_->post([d = dialling_, given_up = std::exchange(dialling_->done, {})]() mutable {
        given_up(std::make_error_code(std::errc::operation_canceled), nullptr);
    });
}

void stream::close() noexcept {
    if (resolving_ && resolving_->done) {
        loop_->post([given_up = std::exchange(resolving_->done, nullptr)] {
            given_up(std::make_error_code(std::errc::operation_canceled), {});
        });
    }
    cancel_dialling();
    for (const wait& pending : {readable_, writable_}) {
        if (!pending || !*pending) continue;
        loop_->post([ready = std::move(*pending)]() mutable { ready(boost::asio::error::operation_aborted); });
    }
    if (auto l = std::exchange(link_, nullptr)) l->close_by_client();
    descriptor_.reset();
}

}  // namespace valkeyxx::io
