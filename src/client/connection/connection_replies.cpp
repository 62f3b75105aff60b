// How a connection reads replies and assigns them to requests.
#include <algorithm>
#include <cassert>
#include <new>
#include <string>
#include <system_error>

#include "base/brief_error.hpp"
#include "client/connection/connection.hpp"
#include "command_core/table.hpp"
#include "io/stream.hpp"
#include "resp/server_error.hpp"
#include "resp/size_reply.hpp"
#include "routing/reads/primary_rule.hpp"

namespace valkeyxx::clients {
namespace {

// There may be no memory for the text either.
error no_room_for_reply(std::size_t arrived) noexcept try {
    return error{errc::out_of_memory, "there is not enough memory for the reply, of which " + std::to_string(arrived) +
                                          " bytes have arrived"};
} catch (const std::bad_alloc&) {
    return base::no_memory(executed::no);
}

}  // namespace

void connection::on_readable() {
    if (!read_what_came(reads_in_a_row)) return;
    if (out_.review_delay()) mark();
    if (!paused()) socket_.await_readable();
}

void connection::look(int most_reads) {
    if (state_ != state::ready || !socket_.may_read()) return;
    // Data that TLS has already taken from the socket does not complete a wait that is pending.
    if (read_what_came(most_reads) && !paused() && (!socket_.awaits_readable() || socket_.stream().may_hold_more()))
        socket_.await_readable();
}

void connection::look_for_end() {
    if (!in_.is_idle()) return;  // a reply is being handled, which must stay where it is
    if (state_ != state::ready || !mux_.empty() || !socket_.may_read() || !socket_.stream().may_have_ended()) return;
    const auto self = shared_from_this();
    const auto before = generation();
    look();  // there may be messages before the end
    if (before == generation() && !has_listener() && socket_.stream().has_ended())
        ended(std::make_error_code(std::errc::connection_reset));
}

void connection::check_after_rest() {
    look_for_end();
    ask_if_unchecked(context_.called_at());
    report_plain_write();
    role_.ask_if_due();
}

void connection::resume() {
    // the thread in read_directly() will parse the data
    if (!socket_.resume() || state_ != state::ready || is_read_directly()) return;
    const auto self = shared_from_this();  // the connection may be released when it ends
    // Not await_readable(): data that TLS has already taken from the socket does not wake the event loop.
    in_.forget_last_read();
    if (parse() && !paused() && (!socket_.awaits_readable() || socket_.stream().may_hold_more())) on_readable();
}

// Where to read into. Empty: there is no memory for the next reply, and the connection has been closed.
std::span<char> connection::space() noexcept {
    try {
        return in_.space();
    } catch (const std::bad_alloc&) {
        too_large();
        return {};
    }
}

// Whether the next reply may be read directly into a buffer of its caller.
inline bool connection::awaits_text_for_buffer() const noexcept {
    if (mux_.empty() || is_plain(mux_.front_kind())) return false;
    const request* const whose = mux_.owner_at(mux_.front());
    return whose != nullptr && whose->fills_buffer() && whose->buffer().size() >= resp::string_in_buffer::least;
}

// In place of space(), if so. What arrives together with the header has to be copied.
std::span<char> connection::space_before_buffer() noexcept {
    const auto free = space();
    return in_.is_idle() ? free.first(std::min(free.size(), resp::string_in_buffer::most_to_copy)) : free;
}

// Bytes were read into space(). False: the connection has ended.
inline bool connection::received(std::size_t bytes) noexcept {
    if (suspected()) [[unlikely]]
        return received_in_silence(bytes);
    if (in_.reads_text()) [[unlikely]]
        return text_arrived(bytes);
    in_.commit(bytes);
    return bytes == 0 || parse();
}

// The beginning of a reply ends the suspicion before the reply is handled, which may send other commands to the node.
[[gnu::noinline]] bool connection::received_in_silence(std::size_t bytes) noexcept {
    const auto goes_on = [this, before = generation()] {
        or_fail([this] { liveness_.look_for_recovery(); });
        return before == generation();
    };
    if (in_.reads_text()) return text_arrived(bytes) && goes_on();
    if (bytes != 0 && in_.empty() && !in_.skips()) liveness_.heard_beginning();
    in_.commit(bytes);
    return bytes == 0 || (goes_on() && parse() && goes_on());
}

// False: the connection has ended, or is paused.
bool connection::read_what_came(int most_reads) {
    for (int i = 0; i < most_reads; ++i) {
        const auto free = awaits_text_for_buffer() ? space_before_buffer() : space();
        if (free.empty()) [[unlikely]]
            return false;
        const io::transfer got = socket_.stream().read(free);
        if (!got) {
            ended(got.failure);
            return false;
        }
        if (!received(got.bytes)) return false;
        if (got.bytes < free.size()) break;
        if (paused()) [[unlikely]]
            return false;
    }
    return true;
}

connection::direct_read connection::read_directly(std::unique_lock<std::mutex>& lock) {
    // The engine keeps a common connection until it is closed, and then connection_socket does until the read has
    // ended.
    direct_read read{.owner = {}, .got = {}, .is_for_buffer = awaits_text_for_buffer()};
    if (read.is_for_buffer || !is_common()) [[unlikely]]
        read.owner = shared_from_this();
    const auto free = read.is_for_buffer ? few_bytes_for_buffer() : space();
    if (!free.empty()) read.got = socket_.read_directly(free, lock);
    return read;
}

// The buffer of a caller is written only under the lock, since another thread may end its call meanwhile. So the read
// that blocks takes only a few bytes.
[[gnu::noinline]] std::span<char> connection::few_bytes_for_buffer() noexcept {
    resp::string_in_buffer* const text = in_.text_in_buffer();
    return text != nullptr ? text->own_space() : space_before_buffer();
}

bool connection::take_data(const direct_read& read) {
    if (!end_direct_read(*read.got)) return false;
    if (read.is_for_buffer && in_.text_in_buffer() != nullptr) [[unlikely]]
        look(1);
    return true;
}

// Data that TLS has already taken from the socket completes no wait. False: the connection has ended.
bool connection::read_held() {
    while (!paused() && socket_.stream().may_hold_more()) {
        const auto free = space();
        if (free.empty()) return false;
        const io::transfer got = socket_.stream().read_held(free);
        if (!got) ended(got.failure);
        if (!got || !received(got.bytes)) return false;
        if (got.bytes == 0 && socket_.stream().may_hold_more()) {
            socket_.await_readable();  // TLS has to write first, such as the update of a key
            break;
        }
    }
    return true;
}

// False: nothing has arrived.
bool connection::end_direct_read(const io::transfer& got) {
    if (socket_.has_deferred_failure()) [[unlikely]] {
        const auto failure = socket_.take_deferred_failure();
        if (ending_.has_begun() && !received(got.bytes)) return true;  // it has read the reply to the pop
        fail(failure.why, failure.whom);
    } else if (!got) [[unlikely]] {
        ended(got.failure);
    } else {
        if (!received(got.bytes)) return true;
        if (socket_.stream().may_hold_more()) [[unlikely]] {
            if (!read_held()) return true;
        }
        // the event loop found it readable meanwhile, and left it to this thread
        if (!socket_.awaits_readable() && !paused()) socket_.await_readable();
    }
    return got.bytes != 0;
}

inline void connection::take(reply_view reply) {
    if (reply.is_error() && ready() && resp::is_last_reply(reply.text())) [[unlikely]]
        queue_.park(parked_by::last_reply);  // first: the reply may start the next command
    if (has_listener()) [[unlikely]] {
        if (pushes_.take(reply)) return;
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
        case protocol::entry_kind::cached:
            tracking_.cached_reply(reply);
            [[fallthrough]];
        case protocol::entry_kind::request:
            answer(entry.owner, reply);
            return;
        case protocol::entry_kind::question:
            if (entry.owner != nullptr) context_.note_reply(entry.owner->facts().info->id, node_);
            answer(entry.owner, reply);
            return;
        case protocol::entry_kind::replicas:
            liveness_.end_block_at(position);
            if (asks_replicas_ != nullptr) asks_replicas_->answered(reply);
            return;
        case protocol::entry_kind::history:
            history_.answered(reply);
            return;
        case protocol::entry_kind::role:
        case protocol::entry_kind::withheld:
            role_.answered(reply);
            if (entry.owner == nullptr) return;
            limit_.leave(entry.owner->wire_size());
            context_.request_listener().withheld(*entry.owner);
            return;
        case protocol::entry_kind::last_id:
            context_.note_reply(command_id::xrevrange, node_);
            writer_.blocking().last_id_reply(reply);
            return;
        case protocol::entry_kind::blocking:
            blocking_reply(entry.owner, reply);
            return;
        case protocol::entry_kind::plain_part:
        case protocol::entry_kind::plain:
            context_.request_listener().track(*entry.owner, *this, position);
            answer(entry.owner, reply);
            return;
        case protocol::entry_kind::large:
            out_.give_back(entry);
            answer(entry.owner, reply);
            return;
        case protocol::entry_kind::part:
            writer_.transactions().part_reply(entry.owner, reply);
            return;
        case protocol::entry_kind::multi:
            writer_.transactions().multi_reply(entry.owner, reply);
            return;
        case protocol::entry_kind::exec: {
            const auto before = generation();
            answer(entry.owner, reply);
            if (before == generation()) writer_.transactions().exec_reply(reply);
            return;
        }
        case protocol::entry_kind::sign:
            first_reply(reply);
            return;
        case protocol::entry_kind::asking:
            return;  // if ASKING was refused, so is the command after it
        case protocol::entry_kind::handshake:
            if (handshake_.handshake_reply(reply)) became_ready();
            return;
        case protocol::entry_kind::auth:
            handshake_.auth_reply(reply);
            return;
        case protocol::entry_kind::wake:
        case protocol::entry_kind::hello:  // the reply to AUTH has arrived before it
            return;
        case protocol::entry_kind::listener:
            // The listener had no memory to go on, and has left before the end of its command. After an error, only it
            // knows whether another reply follows.
            if (reply.is_error()) {
                fail(base::brief_error(errc::connection_lost, "closed, since replies cannot be told apart any more"));
            }
            return;
        case protocol::entry_kind::caching:
            context_.note_reply(command_id::client_caching, node_);
            tracking_.caching_reply(reply);
            return;
        case protocol::entry_kind::expiry:
            context_.note_reply(command_id::pttl, node_);
            tracking_.expiry_reply(reply);
            return;
        case protocol::entry_kind::withdrawn:
            fail(error{errc::protocol_error, "the server sent a reply to a command before it got the command"});
            return;
    }
}

void connection::blocking_reply(request* whose, reply_view reply) {
    liveness_.end_block();
    const bool is_in_vain = reply.is_null() || (reply.is_error() && ending_.has_begun());
    if (whose == nullptr || !is_in_vain) {
        std::vector<resp::node> room;
        answer(whose, whose != nullptr && whose->wire.blocking ? whose->wire.blocking->result_in(reply, room) : reply);
        return ending_.finish();
    }
    limit_.leave(whose->wire_size());
    if (ending_.has_begun()) return ending_.answered_in_vain(*whose, reply);
    context_.request_listener().blocked_in_vain(*whose, reply);
}

// Of the replies to MULTI and to the commands behind it, only errors matter.
[[gnu::noinline]] bool connection::skip_queued() noexcept {
    resp::node reply;
    const std::size_t size = in_.decoder().parse_value(in_.unread(), reply);
    if (size == 0) return false;
    liveness_.heard();
    in_.consume(size);
    static_cast<void>(mux_.match());
    return true;
}

// False: the next reply needs the usual way.
inline bool connection::take_plain() noexcept {
    if (mux_.empty() || has_listener() || !in_.decoder().is_between_replies()) return false;
    const auto due = mux_.first_entries();
    if (!is_plain(due.front().kind())) return due.front().kind() == protocol::entry_kind::part && skip_queued();
    const request::taken done = due.front().owner->take_replies(
        {.bytes = in_.unread(), .decoder = in_.decoder(), .due = due, .from = node_, .on = *this});
    if (done.replies == 0) return false;
    assert(done.replies <= due.size());
    liveness_.heard();
    in_.consume(done.bytes);
    mux_.match(done.replies);
    limit_.leave(done.request_bytes);
    context_.answered(done.replies, done.request_bytes);
    return true;
}

// Commands on exclusive connections may block, and the client's own ones may be read long after their replies came.
[[gnu::noinline]] void connection::begin_to_measure() noexcept {
    if (!ready() || exclusive_ || mux_.requests() == 0) return;
    latency_.begin(mux_.next() - 1, mux_.requests(), io::clock::now());
}

[[gnu::noinline]] void connection::end_measurement() noexcept {
    const auto now = io::clock::now();
    const auto sample = latency_.end(now);
    if (liveness_.has_missed_look(now)) return measure_latency();
    context_.node_listener().measured(*this, sample.latency, sample.in_flight);
}

bool connection::parse() noexcept try {
    const auto before = generation();
    pushes_.note_data();
    while (!in_.empty()) {
        if (take_plain()) continue;
        auto outcome = resp::decoder::status::need_more;
        try {
            outcome = in_.parse();
        } catch (const std::bad_alloc&) {
            too_large();
            return false;
        }
        if (outcome == resp::decoder::status::ready) [[likely]] {
            liveness_.heard();
            take(in_.decoder().reply());
            if (before != generation()) return false;  // handling the reply has closed the connection
            in_.consume_reply();
            if (paused()) [[unlikely]]
                return true;
        } else {
            const bool incomplete = outcome == resp::decoder::status::need_more;
            if (incomplete && handshake_.awaits_reply() &&
                !handshake_.accepts_size(std::max(in_.least_size(), in_.decoder().bytes_of_nodes())))
                return false;
            if (!incomplete && !get_past_reply()) {
                const error why{errc::protocol_error,
                                "the server sent data that is not RESP: " + in_.decoder().problem()};
                unreadable(why, why, !in_.push_has_begun());
                return false;
            }
            if (before != generation()) return false;
            if (incomplete && in_.long_text_has_begun(awaits_text_for_buffer()) && !begin_text()) return false;
            if (incomplete || in_.skips()) {
                if (latency_.is_answered(mux_.front())) end_measurement();
                if (receives_large_reply()) context_.node_listener().large_reply(*this);
                if (liveness_.heard_part(in_.last_read())) pushes_.tell_life();
                return true;
            }
            liveness_.heard();
        }
    }
    in_.trim();
    if (after_given_up_write_ != 0) [[unlikely]] {
        if (oldest() >= after_given_up_write_) after_given_up_write_ = 0;
        context_.request_listener().caught_up(*this);
    }
    if (latency_.is_answered(mux_.front())) [[unlikely]]
        end_measurement();
    if (queue_.awaits_replies() && mux_.empty()) [[unlikely]]
        after_replies();
    else if (exclusive_ && unused()) [[unlikely]]
        handshake_.may_get_more() && !held_ ? end_for_renewal() : context_.exclusive_listener().idle(*this);
    return before == generation();
} catch (const std::bad_alloc&) {
    no_memory();
    return false;
}

// A long string has begun. Replies that the client keeps or joins itself, such as the plain ones of a pipeline, need a
// copy in any case. False: there is no memory for it, and the connection has ended.
bool connection::begin_text() {
    if (mux_.empty() || has_listener()) return true;
    const auto kind = mux_.front_kind();
    const bool is_single = kind == protocol::entry_kind::request || kind == protocol::entry_kind::large ||
                           kind == protocol::entry_kind::plain;
    if (!is_single) return true;
    const request* const whose = mux_.owner_at(mux_.front());
    const bool has_buffer = whose != nullptr && whose->fills_buffer();
    // The reply of a write is needed even if it does not fit: the write may have to be confirmed.
    const bool discards = whose == nullptr || (has_buffer && whose->facts().info->has(command_flags::readonly));
    try {
        in_.begin_text(has_buffer ? whose->buffer() : std::span<char>{}, discards);
    } catch (const std::bad_alloc&) {
        too_large();
        return false;
    }
    return true;
}

// False: the connection has ended.
bool connection::text_arrived(std::size_t bytes) noexcept try {
    const auto status = in_.commit_text(bytes);
    if (status == reply_reader::text_status::incomplete) {
        if (liveness_.heard_part(bytes)) pushes_.tell_life();
        return true;
    }
    if (status == reply_reader::text_status::invalid) {
        const error why{errc::protocol_error, "the server sent data that is not RESP: " + in_.text_problem()};
        in_.end_text();
        unreadable(why, why, true);
        return false;
    }
    const auto before = generation();
    take_text();
    if (before != generation()) return false;  // handling the reply has closed the connection
    in_.end_text();  // only now, so that look_for_end() does not read while the reply is handled
    return parse();  // there is nothing to parse, but this also ends what has waited for the reply
} catch (const std::bad_alloc&) {
    no_memory();
    return false;
}

void connection::take_text() {
    liveness_.heard();
    const auto position = mux_.front();
    const auto entry = mux_.match();
    request* const whose = entry.owner;
    if (entry.kind() == protocol::entry_kind::plain) {
        context_.request_listener().track(*whose, *this, position);
    }
    out_.give_back(entry);
    if (whose == nullptr) return;  // given up meanwhile
    limit_.leave(whose->wire_size());
    if (discards_reply_to(*whose)) return;
    const resp::string_in_buffer* const text = in_.text_in_buffer();
    if (text == nullptr) {
        context_.replied(*whose, in_.take_text());
    } else if (text->text().empty()) {
        context_.request_listener().unreadable(*whose, resp::too_small(whose->buffer().size(), text->size() - 2));
    } else {
        context_.replied(*whose, reply_view{detail::text_reply{text->text()}});
    }
}

// The request was on its way when the client learned of the change. A script may have published a message, so it cannot
// count as not run.
bool connection::discards_reply_to(request& r) noexcept {
    const bool needs_primary = role_.is_replica() && role_.needs_primary(r);
    if (needs_primary && routing::leaves_no_trace(r.facts())) {
        context_.request_listener().withheld(r);
        return true;
    }
    return (needs_primary || distrusts_writes_) && context_.request_listener().loses_reply(r);
}

// Only the request that this reply belongs to gets the reason. For the others, the connection was lost.
void connection::too_large() noexcept {
    const bool is_reply = !in_.push_has_begun();
    const auto bytes = in_.release();  // the next steps need memory, too
    unreadable(no_room_for_reply(bytes),
               base::brief_error(errc::connection_lost, "closed, since there was no memory for a reply"), is_reply);
}

// @param whole     the error for the connection
// @param is_reply  false: it is a push, which belongs to no request
void connection::unreadable(const error& why, const error& whole, bool is_reply) noexcept {
    track_plain();
    // The request that this reply belongs to is not retried: it would get the same reply again, which may be too large.
    if (is_reply && !mux_.empty() && !in_.skips()) {
        // In a transaction, this may be one of the earlier replies. The reply to EXEC will not arrive any more.
        auto entry = mux_.match();
        while (entry.kind() == protocol::entry_kind::part) entry = mux_.match();
        out_.give_back(entry);  // it ends before the connection does
        if (entry.owner != nullptr) context_.request_listener().unreadable(*entry.owner, why);
    }
    fail(whole);
}

// Skips a reply or push above the limits. Only the reply's command fails, since the data after it is valid. False: the
// connection must end, since the data is invalid, for a listener, or a part of a dialogue such as the handshake.
bool connection::get_past_reply() {
    if (!in_.skips()) {
        track_plain();
        const bool is_push = in_.push_has_begun();
        const bool is_of_request =
            !mux_.empty() && (takes_room(mux_.front_kind()) || mux_.front_kind() == protocol::entry_kind::question);
        if (!in_.decoder().above_limits() || has_listener() || !(is_push || is_of_request)) return false;
        const request* const whose = is_push ? nullptr : mux_.owner_at(mux_.front());
        if (whose != nullptr && whose->wants(demand::for_group) && in_.lift_limits()) return true;
        in_.begin_skipping();
        if (!is_push) {
            const auto before = generation();
            refuse_reply();
            if (before != generation()) return true;  // the connection has ended
        } else if (tracks()) {
            context_.cache()->flush(node_);  // it may report the change of any key
        }
    }
    return in_.skip();
}

void connection::refuse_reply() {
    const auto entry = mux_.match();
    if (entry.kind() == protocol::entry_kind::blocking) liveness_.end_block();
    out_.give_back(entry);
    if (entry.owner != nullptr) {
        limit_.leave(entry.owner->wire_size());
        context_.request_listener().unreadable(*entry.owner, error{errc::protocol_error,
                                                                   "the reply is above the client's limits "
                                                                   "(config::max_reply_bytes, max_reply_values): " +
                                                                       in_.decoder().problem()});
    }
    if (entry.kind() == protocol::entry_kind::exec)
        writer_.transactions().exec_reply({});  // EXEC has run: its errors are short
    if (entry.kind() == protocol::entry_kind::blocking) ending_.finish();
}

}  // namespace valkeyxx::clients
