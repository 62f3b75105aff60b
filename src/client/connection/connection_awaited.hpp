// How a thread that is the only caller of a synchronous client sends a command and takes its reply. Inlined, since most
// synchronous commands take this path.
#pragma once

#include <cstddef>
#include <mutex>
#include <span>
#include <string_view>

#include "client/connection/connection.hpp"
#include "io/stream.hpp"

namespace valkeyxx::clients {

[[gnu::always_inline]] inline bool connection::send_awaited(awaited_command& c, std::string_view bytes) noexcept {
    if (!can_read_alone() || marked_ || parked_ != 0 || writing_ || !mux_.empty() || !in_.empty() ||
        listener_ != nullptr || out_.room() < bytes.size() || !limit_.open_to(0, bytes.size())) [[unlikely]]
        return false;
    const auto now = context_.called_at();
    if (now - used_at_ > connection_context::rest) return false;  // its end must be looked for
    used_at_ = now;
    mux_.add_in_room(c.as_owner(), bytes.size(), sessions::entry_kind::awaited);
    limit_.enter(bytes.size());
    if (!life_.watched()) [[unlikely]]
        begin_watch();
    const io::transfer done = stream_->write(bytes);
    mux_.wrote(done.bytes);
    if (done.bytes != bytes.size()) [[unlikely]]
        send_rest(bytes.substr(done.bytes), done.failure);
    return true;
}

[[gnu::always_inline]] inline void connection::answer_awaited(reply_view reply) noexcept {
    auto& c = lone_command::of<awaited_command>(mux_.at_front(0).owner);
    if (context_.report().wants_commands()) [[unlikely]]
        context_.tell_lone(mux_, 1, node_);
    mux_.match(1);
    life_.heard();
    limit_.leave(c.size());
    context_.answered(1, c.size());
    c.take(reply, node_);
}

[[gnu::always_inline]] inline io::transfer connection::block_for(std::span<char> free,
                                                                 std::unique_lock<std::mutex>& lock) noexcept {
    std::mutex& mutex = *lock.mutex();  // `lock` need not know: nothing throws in between
    alone_ = true;
    mutex.unlock();
    const io::transfer got = stream_->read_blocking(free);
    mutex.lock();
    alone_ = false;
    return got;
}

[[gnu::always_inline]] inline bool connection::read_awaited(std::unique_lock<std::mutex>& lock) {
    if (in_.room() < read_chunk || in_.capacity() > kept_buffer || !decoder_.is_between_replies()) [[unlikely]]
        return read_alone(lock);
    const auto free = in_.free();
    const io::transfer got = block_for(free, lock);
    // Other threads may have used the connection meanwhile, but none has read from it.
    const bool undisturbed = !doomed_ && reading_ && listener_ == nullptr && parked_ == 0 &&
                             mux_.front_kind() == sessions::entry_kind::awaited;
    resp::node reply;
    if (!undisturbed || got.bytes == 0 || decoder_.parse_value({free.data(), got.bytes}, reply) != got.bytes)
        [[unlikely]]
        return end_reading_alone(got);
    came_ = got.bytes;
    answer_awaited({free.data(), &reply});
    return true;
}

}  // namespace valkeyxx::clients
