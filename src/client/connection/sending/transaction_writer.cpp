#include "client/connection/sending/transaction_writer.hpp"

#include <cassert>
#include <new>
#include <string>
#include <string_view>
#include <utility>

#include "client/connection/connection.hpp"
#include "protocol/exec_reply.hpp"

namespace valkeyxx::clients {
namespace {

constexpr std::string_view multi_bytes = "*1\r\n$5\r\nMULTI\r\n";
constexpr std::string_view discard_bytes = "*1\r\n$7\r\nDISCARD\r\n";

}  // namespace

void transaction_writer::write(request& r) {
    assert(!is_in_first());
    request::transaction_replies& parts = *r.wire.transaction;
    parts.refusal.reset();
    parts.multi_refused = false;
    if (state_ == state::untried) {
        begin_first(r);
        return;
    }
    out_.reserve(parts.replies + 1);
    out_.add_part(r, r.bytes(), protocol::entry_kind::part);  // for MULTI; only the last entry needs the exact bytes
    parts.before = parts.replies;
    for (std::uint32_t i = 1; i < parts.replies; ++i) out_.add_part(r, {}, protocol::entry_kind::part);
    r.position = out_.add(r, {});
}

void transaction_writer::begin_first(request& r) {
    r.position = out_.add_part(r, multi_bytes, protocol::entry_kind::multi);
    r.wire.transaction->before = 0;
    state_ = state::begun;
    queue_.park(parked_by::transaction);
}

void transaction_writer::part_reply(request* whose, reply_view reply) {
    if (whose == nullptr || !reply.is_error()) return;
    request::transaction_replies& parts = *whose->wire.transaction;
    // Replies before that to EXEC. The first of all is for MULTI.
    const auto left = whose->position - owner_.oldest();
    if (left + 1 == parts.replies) {
        parts.multi_refused = true;
        state_ = state::untried;
    }
    if (!parts.refusal) {
        parts.refusal.emplace(reply.text());
        parts.refused = static_cast<std::uint32_t>(parts.replies - 1 - left);
    }
}

void transaction_writer::multi_reply(request* whose, reply_view reply) {
    assert(is_in_first());
    if (whose == nullptr) {
        give_up_first(reply);
        return;
    }
    request& r = *whose;
    if (reply.is_error()) {
        owner_.limit().leave(r.wire_size());
        context_.request_listener().rejected(r, reply.text());
        end_first(state::untried);
        return;
    }
    const std::string_view rest = r.bytes().substr(multi_bytes.size());
    request::transaction_replies& parts = *r.wire.transaction;
    try {
        out_.reserve(parts.replies, rest.size());
    } catch (const std::bad_alloc&) {
        r.move_to(request::place::nowhere);
        context_.request_listener().no_memory(r, executed::no);
        throw;  // the server has started a transaction, so the connection must be closed
    }
    state_ = state::running;
    parts.before = parts.replies - 1;
    for (std::uint32_t i = 0; i < parts.before; ++i) {
        out_.add_part(r, i == 0 ? rest : std::string_view{}, protocol::entry_kind::part);
    }
    r.position = out_.add(r, parts.before == 0 ? rest : std::string_view{}, protocol::entry_kind::exec);
    out_.flush();
}

// The owner has left before the reply to MULTI, and nothing else was sent.
void transaction_writer::give_up_first(reply_view multi) {
    if (multi.is_error()) {
        end_first(state::untried);
        return;
    }
    out_.reserve(1);
    out_.add_own(discard_bytes, protocol::entry_kind::exec);
    out_.flush();
}

void transaction_writer::exec_reply(reply_view reply) {
    const bool given_up = state_ == state::begun;
    if (protocol::leaves_transaction_open(reply)) {
        const std::string refused = given_up ? "DISCARD" : "EXEC";
        owner_.fail(error{errc::connection_lost, "the server has accepted MULTI, but refuses " + refused});
    } else {
        end_first(given_up ? state::untried : state::allowed);
    }
}

void transaction_writer::end_first(state found) {
    if (!is_in_first()) return;  // the connection has ended meanwhile
    state_ = found;
    owner_.unpark(parked_by::transaction);
    for (const auto& next : std::exchange(deferred_, {})) next();
}

}  // namespace valkeyxx::clients
