// Connections through a proxy. sessions::proxy_dialogue decides what to say to it.
#include <algorithm>
#include <array>
#include <string>

#include "client/connection/connection.hpp"
#include "io/stream.hpp"

namespace valkeyxx::clients {

bool connection::through_proxy() const noexcept {
    return static_cast<bool>(context_.settings().proxy);
}

std::string connection::named_proxy() const {
    return "the proxy " + context_.settings().proxy.text();
}

void connection::ask_proxy() {
    proxy_ = sessions::proxy_dialogue::begin(context_.settings().proxy, at_, io::stream::numeric_bytes(at_.host));
    talk_to_proxy();
}

void connection::talk_to_proxy() {
    using step = sessions::proxy_dialogue::step;
    const auto again = [self = shared_from_this(), generation = generation_](boost::system::error_code) {
        const connection_context::turn turn{self->context_};
        if (self->goes_on(generation)) self->or_fail([&] { self->talk_to_proxy(); });
    };
    const auto ended = [this](std::error_code why) {
        fail(error{errc::cannot_connect,
                   named_proxy() + " has closed the connection without connecting to the server: " + why.message()});
    };
    for (;;) {
        switch (proxy_->next()) {
            case step::write: {
                const auto sent = stream_->write(proxy_->to_write());
                if (!sent) return ended(sent.failure);
                if (sent.bytes == 0) return stream_->wait_writable(again);
                proxy_->written(sent.bytes);
                break;
            }
            case step::read: {
                std::array<char, 512> space;
                const auto got = stream_->read({space.data(), std::min(space.size(), proxy_->to_read())});
                if (!got) return ended(got.failure);
                if (got.bytes == 0) return stream_->wait_readable(again);
                proxy_->received({space.data(), got.bytes});
                break;
            }
            case step::done:
                proxy_.reset();
                connected_to_node();
                return;
            case step::failed:
                fail(error{errc::cannot_connect, named_proxy() + " " + proxy_->problem()});
                return;
        }
    }
}

}  // namespace valkeyxx::clients
