// How a connection writes transactions: MULTI, the commands and EXEC in one write.
//
// If the server or a proxy refuses MULTI, it runs the commands behind it one by one, without regard to WATCH. So the
// first transaction of a connection sends MULTI alone, and other commands wait until EXEC is answered: if EXEC is
// refused, all later commands would become part of the transaction.
#include <new>
#include <string>
#include <string_view>
#include <utility>

#include "client/connection/connection.hpp"
#include "session/exec_reply.hpp"

namespace valkeyxx::clients {
namespace {

constexpr std::string_view multi_bytes = "*1\r\n$5\r\nMULTI\r\n";
constexpr std::string_view discard_bytes = "*1\r\n$7\r\nDISCARD\r\n";

}  // namespace

void connection::write_transaction(request& r) {
    request::transaction_replies& parts = *r.wire.transaction;
    parts.refusal.reset();
    parts.multi_refused = false;
    if (transactions_ == transactions::untried) {
        begin_first_transaction(r);
        return;
    }
    mux_.reserve(parts.replies + 1);
    out_.append(r.bytes());
    not_requests_ += parts.replies;
    parts.before = parts.replies;
    mux_.add(&r, r.bytes().size(), sessions::entry_kind::part);  // for MULTI; only the last entry needs the exact bytes
    for (std::uint32_t i = 1; i < parts.replies; ++i) mux_.add(&r, 0, sessions::entry_kind::part);
    r.wire.position = mux_.add(&r, 0);
}

void connection::begin_first_transaction(request& r) {
    out_.append(multi_bytes);
    r.wire.position = mux_.add(&r, multi_bytes.size(), sessions::entry_kind::multi);
    r.wire.transaction->before = 0;
    transactions_ = transactions::begun;
    parked_ |= by_transaction;
    ++not_requests_;
}

void connection::multi_reply(request* whose, reply_view reply) {
    if (whose == nullptr) {
        give_up_first_transaction(reply);
        return;
    }
    request& r = *whose;
    if (reply.is_error()) {
        limit_.leave(r.bytes().size());
        context_.request_listener().rejected(r, reply.text());
        end_first_transaction(transactions::untried);
        return;
    }
    const std::string_view rest = r.bytes().substr(multi_bytes.size());
    request::transaction_replies& parts = *r.wire.transaction;
    try {
        mux_.reserve(parts.replies);
        out_.prepare(rest.size());
    } catch (const std::bad_alloc&) {
        r.move_to(request::place::nowhere);
        context_.request_listener().no_memory(r, executed::no);
        throw;  // the server has started a transaction, so the connection must be closed
    }
    transactions_ = transactions::running;
    parts.before = parts.replies - 1;
    not_requests_ += parts.before;
    out_.append(rest);
    for (std::uint32_t i = 0; i < parts.before; ++i) {
        mux_.add(&r, i == 0 ? rest.size() : 0, sessions::entry_kind::part);
    }
    r.wire.position = mux_.add(&r, parts.before == 0 ? rest.size() : 0, sessions::entry_kind::exec);
    flush();
}

// The owner has left before the reply to MULTI, and nothing else was sent.
void connection::give_up_first_transaction(reply_view multi) {
    if (multi.is_error()) {
        end_first_transaction(transactions::untried);
        return;
    }
    mux_.reserve(1);
    out_.append(discard_bytes);
    add_own(discard_bytes.size(), sessions::entry_kind::exec);
    flush();
}

// Also for the reply to DISCARD.
void connection::exec_reply(reply_view reply) {
    const bool given_up = transactions_ == transactions::begun;
    if (sessions::leaves_transaction_open(reply)) {
        const std::string refused = given_up ? "DISCARD" : "EXEC";
        fail(error{errc::connection_lost, "the server has accepted MULTI, but refuses " + refused});
    } else {
        end_first_transaction(given_up ? transactions::untried : transactions::allowed);
    }
}

void connection::end_first_transaction(transactions found) {
    if (!in_first_transaction()) return;  // the connection has ended meanwhile
    transactions_ = found;
    unpark(by_transaction);
    for (const auto& next : std::exchange(after_transaction_, {})) next();
}

}  // namespace valkeyxx::clients
