// How a thread that is the only caller of a synchronous client sends a command and takes its reply. Inlined, since most
// synchronous commands take this path.
#pragma once

#include <cstddef>
#include <string_view>

#include "client/connection/connection.hpp"
#include "io/stream.hpp"

namespace valkeyxx::clients {

[[gnu::always_inline]] inline bool connection::send_awaited(lone_command& c) noexcept {
    const std::string_view bytes = c.bytes();
    if (!can_read_alone() || marked_ || parked_ != 0 || writing_ || !mux_.empty() || !in_.empty() ||
        listener_ != nullptr || out_.room() < bytes.size() || !limit_.open_to(0, bytes.size())) [[unlikely]]
        return false;
    const auto now = context_.called_at();
    if (now - used_at_ > connection_context::rest) return false;  // its end must be looked for
    used_at_ = now;
    mux_.add_in_room(c.as_owner(), bytes.size(), sessions::slot_kind::awaited);
    limit_.enter(bytes.size());
    if (!life_.watched()) [[unlikely]]
        begin_watch();
    const io::transfer done = stream_->write(bytes);
    mux_.wrote(done.bytes);
    if (done.bytes != bytes.size()) [[unlikely]]
        send_rest(bytes.substr(done.bytes), done.failure);
    return true;
}

[[gnu::always_inline]] inline bool connection::take_awaited() noexcept {
    resp::node reply;
    const std::size_t size = decoder_.parse_value(in_.view(), reply);
    if (size == 0) return false;
    lone_command& c = lone_command::of(mux_.at_front(0).owner);
    if (context_.wants_commands()) [[unlikely]]
        context_.tell_lone(mux_, 1, node_);
    mux_.match(1);
    life_.heard();
    limit_.leave(c.size());
    context_.answered(1, c.size());
    c.answered(reply, in_, 0, node_);
    c.run();
    in_.consume(size);
    return true;
}

}  // namespace valkeyxx::clients
