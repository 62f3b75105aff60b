#include "client/connection/sending/request_writer.hpp"

#include <algorithm>
#include <cassert>
#include <string>

#include "client/connection/connection.hpp"
#include "client/connection/wrapped_command.hpp"
#include "command_core/script_request.hpp"
#include "routing/record_query.hpp"
#include "routing/retry/all_shards_option.hpp"

namespace valkeyxx::clients {

// ASKING, MULTI and the commands that belong to them are written together, so nothing can come between them. A server
// remembers ASKING until the end of the transaction that follows it.
void request_writer::write(request& r, bool asking) {
    if (asking) out_.add_own(asking_bytes, protocol::entry_kind::asking);
    if (r.facts().how == handling::blocks && r.is_from_user()) {
        blocking_.write(r, asking);
    } else if (r.facts().how == handling::script) {
        write_script(r);
    } else if (r.is_wrapped()) {
        write_wrapped(r);
    } else if (r.facts().how == handling::once_record) {
        const bool has_eval_ro = !refuses_eval_ro_ && !owner_.server().lacks_eval_ro();
        const std::string request =
            routing::record_query_with(once_prefix_, r.bytes(), has_eval_ro, owner_.greeting().may_be_proxy());
        out_.append(request);
        r.position = mux_.add(&r, request.size());
    } else if (r.facts().how == handling::transaction) {
        transactions_.write(r);
    } else if (r.facts().how == handling::cached) {
        tracking_.write(r, asking);
    } else if (r.route.attempt.omits_all_shards()) {
        const std::string request = routing::without_all_shards(r.bytes());
        out_.append(request);
        r.position = mux_.add(&r, request.size());
    } else if (r.borrows()) {
        r.position = out_.add_large(r);
    } else {
        r.position =
            out_.add(r, r.bytes(), r.is_from_user() ? protocol::entry_kind::request : protocol::entry_kind::question);
        if (!r.is_from_user()) record_.count_without_effect();
    }
    if (r.order.has_unnamed_keys && !r.has_caller() && !transactions_.is_in_first()) tracking_.probe_behind_write();
}

bool request_writer::forget_scripts_before(const request& r) noexcept {
    if (r.facts().how != handling::once_record) return scripts_.lost(r.position);
    refuses_eval_ro_ = true;
    return false;
}

bool request_writer::whole_script_failed(const request& r, std::string_view error) {
    return scripts_.failed(r.is_wrapped() ? r.wrapped()->digest() : r.script().digest(), error);
}

std::string_view request_writer::explain_script_error(const request& r, std::string_view error) {
    return scripts_.explain(r.script().digest(), error);
}

// Sends the whole script for the first time on this connection, and its digest from then on. So the calls keep their
// order: a retry after NOSCRIPT, which later calls may overtake, is only needed if the server has lost the script.
void request_writer::write_script(request& r) {
    const detail::shared_script& script = r.script();
    if (!r.order.after_multi && scripts_.contains(script.digest())) {
        out_.append(r.bytes());
        r.route.attempt.sends_script(false);
        r.position = mux_.add(&r, r.bytes().size());
        return;
    }
    const std::string whole = as_eval(r.bytes(), script.text());
    out_.append(whole);
    if (!r.order.after_multi) {  // it cannot be repeated inside EXEC, and the server may never load it
        scripts_.add(script.digest(), mux_.next());
        r.route.attempt.sends_script();
    }
    r.position = mux_.add(&r, whole.size());
}

// The same for a wrapped_command.
void request_writer::write_wrapped(request& r) {
    wrapped_command& command = *r.wrapped();
    const bool is_whole = !scripts_.contains(command.digest());
    const auto before = out_.size();
    for (const std::string_view piece : command.begin_attempt(owner_.node(), owner_.protocol(), is_whole))
        out_.append(piece);
    if (is_whole) scripts_.add(command.digest(), mux_.next());
    r.route.attempt.sends_script(is_whole);
    r.position = mux_.add(&r, out_.size() - before);
}

// If no part of the request was passed to the socket, it is not sent any more. Otherwise the rest must be sent, too,
// and counts until then.
bool request_writer::abandon(request& r) noexcept {
    assert(r.position >= mux_.front() && r.position < mux_.next() && mux_.owner_at(r.position) == &r);
    if (withdraw(r)) return false;
    out_.give_back(mux_.at(r.position));
    const std::uint64_t before = r.wire.transaction ? r.wire.transaction->before : 0;
    const auto first = std::max(r.position - before, mux_.front());
    const auto left = std::min(mux_.unsent(first), r.wire_size());
    for (auto each = first; each <= r.position; ++each) mux_.abandon(each);
    if (left != 0) out_.abandon(left);
    return true;
}

bool request_writer::withdraw(request& r) noexcept {
    const std::uint64_t position = r.position;
    // A connection with one user has one command at a time. For a cached read, the cache expects certain replies.
    if (owner_.has_one_user() || mux_.kind_at(position) == protocol::entry_kind::cached) return false;
    // Later requests rely on the script being known to the server.
    if (r.has_sent_whole_script()) return false;
    // Other requests wait until the transaction has ended.
    if (transactions_.is_in_first() && r.facts().how == handling::transaction) return false;
    auto first = position - (r.wire.transaction ? r.wire.transaction->before : 0);
    if (first > mux_.front() && mux_.kind_at(first - 1) == protocol::entry_kind::asking) --first;
    if (!out_.withdraw(first, position)) return false;
    if (!r.is_from_user()) record_.uncount_without_effect();
    if (out_.has_many_gaps()) {
        owner_.track_plain();  // plain requests do not know their positions
        out_.close_gaps();
        owner_.measure_latency_again();
        scripts_.moved(mux_.next());
    }
    return true;
}

}  // namespace valkeyxx::clients
