// How a connection reads replies and assigns them to requests.
#include <algorithm>
#include <new>
#include <string>

#include "base/brief_error.hpp"
#include "base/growth.hpp"
#include "client/connection/connection.hpp"
#include "io/large_pages.hpp"
#include "io/stream.hpp"
#include "resp/server_error.hpp"

namespace valkeyxx::clients {
namespace {

constexpr std::size_t longest_read = 1048576;
constexpr int reads_in_a_row = 16;  // then other connections get their turn

// There may be no memory for the text either.
error no_room_for_reply(std::size_t arrived) noexcept try {
    return error{errc::out_of_memory, "there is not enough memory for the reply, of which " + std::to_string(arrived) +
                                          " bytes have arrived"};
} catch (const std::bad_alloc&) {
    return base::no_memory(executed::no);
}

}  // namespace

error connection::lost_by(std::error_code ec) noexcept {
    if (ec == std::errc::connection_reset) return base::brief_error(errc::connection_lost, "closed by the server");
    try {
        return error{errc::connection_lost, ec.message()};
    } catch (const std::bad_alloc&) {
        return error{{.code = errc::connection_lost}};
    }
}

void connection::ended(std::error_code ec) noexcept {
    // A write that has failed first has taken the reason from the socket, which then only reports an end.
    if (unwritable_ && unwritable_ != std::errc::broken_pipe) ec = unwritable_;
    // else the server may not know that the connection has ended
    const bool by_server = ec == std::errc::connection_reset;
    if (by_server && state_ == state::handshaking) context_.connect_state_of(node_).words.hung_up();
    fail(lost_by(ec), by_server ? ended_by::server : ended_by::client);
}

void connection::await_readable() noexcept {
    reading_ = true;
    ++waits_;
    if (context_.watched().active() && join_watch()) return;
    or_fail([this] {
        stream_->wait_readable(
            [self = shared_from_this(), generation = generation_, wait = waits_](boost::system::error_code) {
                // Errors are ignored here: reading reports them again, with the reason.
                const connection_context::turn turn{self->context_};
                if (!self->goes_on(generation) || wait != self->waits_) return;
                self->reading_ = false;
                if (!self->read_directly_ && !self->paused_) self->on_readable();
            });
    });
}

void connection::on_readable() {
    if (!read_what_came()) return;
    review_delay();
    if (!paused_) await_readable();
}

// Where to read into. Empty: there is no memory for the next reply, and the connection has been closed.
std::span<char> connection::space() noexcept {
    try {
        if (text_) [[unlikely]]
            return text_->space();
        return in_.empty() ? in_.prepare(read_chunk) : space_for_rest();
    } catch (const std::bad_alloc&) {
        too_large();
        return {};
    }
}

// The beginning of a reply is there. Its rest is read in large pieces, but little memory is reserved for what the
// server has only announced: see base::reservation().
std::span<char> connection::space_for_rest() {
    const std::size_t held = in_.size();
    const std::size_t due = base::reservation(held + decoder_.missing(), held) - held;
    std::size_t least = due < read_chunk ? read_chunk : due + read_chunk;  // what follows a long string needs room, too
    // The last read has filled the memory, so more is probably due than this reply.
    if (in_.room() == 0 && in_.capacity() < kept_buffer) least = std::max(least, in_.capacity());
    // A small rest must not make the memory of a long reply grow: all of it would be copied.
    if (held > kept_buffer && due <= in_.room()) least = due;
    const std::size_t before = in_.capacity();
    const std::span<char> free = in_.prepare(least);
    if (in_.capacity() != before) io::prefer_large_pages(free.data(), free.size());
    return free.first(std::min(free.size(), longest_read));
}

// Bytes were read into space(). False: the connection has ended.
inline bool connection::received(std::size_t bytes) noexcept {
    came_ = bytes;
    if (text_) [[unlikely]]
        return text_arrived(bytes);
    in_.commit(bytes);
    return bytes == 0 || parse();
}

// False: the connection has ended, or is paused.
bool connection::read_what_came() {
    for (int i = 0; i < reads_in_a_row; ++i) {
        const auto free = space();
        if (free.empty()) [[unlikely]]
            return false;
        const io::transfer got = stream_->read(free);
        if (!got) {
            ended(got.failure);
            return false;
        }
        if (!received(got.bytes)) return false;
        if (got.bytes < free.size()) break;
        if (paused_) [[unlikely]]
            return false;
    }
    return true;
}

io::transfer connection::block_for(std::span<char> free, std::unique_lock<std::mutex>& lock) noexcept {
    std::mutex& mutex = *lock.mutex();  // `lock` need not know: nothing throws in between
    read_directly_ = true;
    mutex.unlock();
    const io::transfer got = stream_->read_blocking(free);
    mutex.lock();
    read_directly_ = false;
    return got;
}

bool connection::read_directly(std::unique_lock<std::mutex>& lock) {
    const auto self = shared_from_this();
    const auto free = space();
    return free.empty() || end_direct_read(block_for(free, lock));
}

// False: nothing has arrived.
bool connection::end_direct_read(const io::transfer& got) {
    if (doomed_) [[unlikely]] {
        const auto self = std::move(doomed_self_);
        fail(*std::exchange(doomed_, std::nullopt), doomed_by_);
    } else if (!got) [[unlikely]] {
        ended(got.failure);
    } else {
        if (!received(got.bytes)) return true;
        // the event loop found it readable meanwhile, and left it to this thread
        if (!reading_ && !paused_) await_readable();
    }
    return got.bytes != 0;
}

inline void connection::take(reply_view reply) {
    if (reply.is_error() && ready() && resp::is_last_reply(reply.text())) [[unlikely]]
        parked_ |= by_last_reply;  // first: the reply may start the next command
    if (listener_ != nullptr) [[unlikely]] {
        if (taken_by_listener(reply)) return;
    }
    if (reply.kind() == value_kind::push) [[unlikely]] {
        context_.node_listener().pushed(*this, reply);
        return;
    }
    if (mux_.empty()) [[unlikely]] {
        fail(error{errc::protocol_error, "the server sent a reply without a command"});
        return;
    }
    const auto position = mux_.front();
    const auto entry = mux_.match();
    switch (entry.kind()) {
        case sessions::entry_kind::cached:
            cached_reply(reply);
            [[fallthrough]];
        case sessions::entry_kind::question:
        case sessions::entry_kind::request:
            answer(entry.owner, reply);
            return;
        case sessions::entry_kind::last_id:
            last_id_reply(reply);
            return;
        case sessions::entry_kind::blocking:
            blocking_reply(entry.owner, reply);
            return;
        case sessions::entry_kind::plain_part:
        case sessions::entry_kind::plain:
            context_.request_listener().track(*entry.owner, *this, position);
            answer(entry.owner, reply);
            return;
        case sessions::entry_kind::large:
            if (!mux_.sent(entry)) give_back_bytes();
            answer(entry.owner, reply);
            return;
        case sessions::entry_kind::part:
            if (entry.owner != nullptr && reply.is_error()) {
                auto& queueing = *entry.owner->wire.transaction;
                const auto left = entry.owner->wire.position -
                                  mux_.front();  // before the reply to EXEC; the first of them is for MULTI
                if (left + 1 == queueing.replies) {
                    queueing.multi_refused = true;
                    transactions_ = transactions::untried;
                }
                if (!queueing.refusal) {
                    queueing.refusal.emplace(reply.text());
                    queueing.refused = static_cast<std::uint32_t>(queueing.replies - 1 - left);
                }
            }
            return;
        case sessions::entry_kind::multi:
            multi_reply(entry.owner, reply);
            return;
        case sessions::entry_kind::exec: {
            const auto generation = generation_;
            answer(entry.owner, reply);
            if (generation == generation_) exec_reply(reply);
            return;
        }
        case sessions::entry_kind::sign:
            answered_first_ = true;
            first_request_ = mux_.front();
            unpark(by_question);
            return;
        case sessions::entry_kind::asking:
            return;  // if ASKING was refused, so is the command after it
        case sessions::entry_kind::handshake:
            handshake_reply(reply);
            return;
        case sessions::entry_kind::auth:
            auth_reply(reply);
            return;
        case sessions::entry_kind::hello:  // the reply to AUTH has arrived before it
            return;
        case sessions::entry_kind::listener:
            // The listener had no memory to go on, and has left before the end of its command. After an error, only it
            // knows whether another reply follows.
            if (reply.is_error()) {
                fail(base::brief_error(errc::connection_lost, "closed, since replies cannot be told apart any more"));
            }
            return;
        case sessions::entry_kind::caching:
            caching_reply(reply);
            return;
        case sessions::entry_kind::expiry:
            expiry_reply(reply);
            return;
        case sessions::entry_kind::withdrawn:
            fail(error{errc::protocol_error, "the server sent a reply to a command before it got the command"});
            return;
    }
}

// Once for all replies of one read, since the listener reads the clock.
void connection::tell_life() {
    if (listener_ != nullptr && std::exchange(life_untold_, false)) listener_->on_life();
}

bool connection::taken_by_listener(reply_view reply) {
    tell_life();
    if (reply.kind() == value_kind::push || listener_->is_push(reply)) {
        try {
            return listener_->on_push(reply);
        } catch (const std::bad_alloc&) {
            fail(base::brief_error(errc::connection_lost, "closed, since there was no memory for a message"));
            return true;
        }
    }
    if (mux_.empty() || mux_.front_kind() != sessions::entry_kind::listener) return false;
    const auto generation = generation_;
    if (listener_->on_reply(reply) && generation == generation_) mux_.match();
    return true;
}

void connection::resume() {
    // the thread in block_for() will parse the data
    if (!std::exchange(paused_, false) || state_ != state::ready || read_directly_) return;
    const auto self = shared_from_this();  // the connection may be released when it ends
    // Not await_readable(): data that TLS has already taken from the socket does not wake the event loop.
    came_ = 0;
    if (parse() && !paused_ && !reading_) on_readable();
}

// Only the request that this reply belongs to gets the reason. For the others, the connection was lost.
void connection::too_large() noexcept {
    const auto bytes = text_ ? text_->arrived() : in_.size();
    const bool is_reply = !push_has_begun();
    text_.reset();
    in_.clear();
    in_.trim(0);  // the next steps need memory, too
    unreadable(no_room_for_reply(bytes),
               base::brief_error(errc::connection_lost, "closed, since there was no memory for a reply"), is_reply);
}

// @param whole     the error for the connection
// @param is_reply  false: it is a push, which belongs to no request
void connection::unreadable(const error& why, const error& whole, bool is_reply) noexcept {
    track_plain();
    borrowed_.give_back(out_);  // the first request ends before the connection does
    // The request that this reply belongs to is not retried: it would get the same reply again, which may be too large.
    if (is_reply && !mux_.empty() && !skipper_) {
        // In a transaction, this may be one of the earlier replies. The reply to EXEC will not arrive any more.
        auto entry = mux_.match();
        while (entry.kind() == sessions::entry_kind::part) entry = mux_.match();
        if (entry.owner != nullptr) context_.request_listener().unreadable(*entry.owner, why);
    }
    fail(whole);
}

// Skips a reply or push above the limits. Only the reply's command fails, since the data after it is valid. False: the
// connection must end, since the data is invalid, for a listener, or a part of a dialogue such as the handshake.
bool connection::get_past_reply() {
    if (!skipper_) {
        track_plain();
        const bool is_push = push_has_begun();
        const bool is_of_request =
            !mux_.empty() && (takes_room(mux_.front_kind()) || mux_.front_kind() == sessions::entry_kind::question);
        if (!decoder_.above_limits() || listener_ != nullptr || !(is_push || is_of_request)) return false;
        skipper_.emplace();
        if (!is_push) {
            const auto generation = generation_;
            refuse_reply();
            if (generation != generation_) return true;  // the connection has ended
        } else if (tracks()) {
            context_.cache()->flush(node_);  // it may report the change of any key
        }
    }
    in_.consume(skipper_->take(in_.view()));
    if (skipper_->is_bad()) return false;
    if (skipper_->over()) {
        skipper_.reset();
        decoder_.reset();
    } else {
        static_cast<void>(in_.prepare(longest_read));  // the next read uses all of it
    }
    return true;
}

void connection::refuse_reply() {
    const auto entry = mux_.match();
    if (entry.kind() == sessions::entry_kind::large && !mux_.sent(entry)) give_back_bytes();
    if (entry.owner != nullptr) {
        limit_.leave(entry.owner->bytes().size());
        context_.request_listener().unreadable(*entry.owner, error{errc::protocol_error,
                                                                   "the reply is above the client's limits "
                                                                   "(config::max_reply_bytes, max_reply_values): " +
                                                                       decoder_.problem()});
    }
    if (entry.kind() == sessions::entry_kind::exec) exec_reply({});  // EXEC has run: its errors are short
}

bool connection::parse() noexcept try {
    const auto generation = generation_;
    if (listener_ != nullptr) [[unlikely]]
        life_untold_ = true;
    while (!in_.empty()) {
        if (take_plain()) continue;
        auto outcome = resp::decoder::status::need_more;
        try {
            outcome = decoder_.parse(in_.view());
        } catch (const std::bad_alloc&) {
            too_large();
            return false;
        }
        if (outcome == resp::decoder::status::ready) [[likely]] {
            life_.heard();
            take(decoder_.reply());
            if (generation != generation_) return false;  // handling the reply has closed the connection
            in_.consume(decoder_.consumed());
            if (paused_) [[unlikely]]
                return true;
        } else {
            const bool incomplete = outcome == resp::decoder::status::need_more;
            if (!incomplete && !get_past_reply()) {
                const error why{errc::protocol_error, "the server sent data that is not RESP: " + decoder_.problem()};
                unreadable(why, why, !push_has_begun());
                return false;
            }
            if (generation != generation_) return false;
            if (incomplete && decoder_.missing() >= resp::long_string::least && !begin_text()) return false;
            if (incomplete || skipper_) {
                if (life_.heard_part(came_)) tell_life();
                return true;
            }
            life_.heard();
        }
    }
    in_.trim(kept_buffer);
    decoder_.trim();
    if ((parked_ & to_be_replaced) != 0 && mux_.empty()) [[unlikely]]
        replace();
    else if (exclusive_ && unused()) [[unlikely]]
        may_get_more() && !held_ ? end_for_renewal() : context_.node_listener().exclusive_idle(*this);
    return generation == generation_;
} catch (const std::bad_alloc&) {
    no_memory();
    return false;
}

}  // namespace valkeyxx::clients
