// How a connection writes each kind of request, and removes requests that were not sent.
#include "client/connection/connection.hpp"

#include <algorithm>

#include "command/script_request.hpp"
#include "io/stream.hpp"
#include "routing/exactly_once/once_request.hpp"

namespace valkeyxx::clients {
namespace {

constexpr std::string_view asking_bytes = "*1\r\n$6\r\nASKING\r\n";

}  // namespace

// ASKING, MULTI and the commands that belong to them are written together, so nothing can come between them. A server
// remembers ASKING until the end of the transaction that follows it.
void connection::write_specially(request& r, bool asking) {
    if (asking) write_asking();
    if (r.facts().how == handling::blocks && r.room.counted) {
        write_blocking(r, asking);
    } else if (r.facts().how == handling::script) {
        write_script(r);
    } else if (r.facts().how == handling::once_script) {
        write_once(r);
    } else if (r.facts().how == handling::transaction) {
        write_transaction(r);
    } else if (r.facts().how == handling::cached) {
        write_cached(r, asking);
    } else {
        out_.append(r.bytes());
        r.wire.position = mux_.add(&r, r.bytes().size(),
                                   r.room.counted ? sessions::entry_kind::request : sessions::entry_kind::question);
        if (!r.room.counted) ++without_effect_;
    }
}

void connection::write_asking() {
    out_.append(asking_bytes);
    add_own(asking_bytes.size(), sessions::entry_kind::asking);
}

std::string_view connection::explain_script_error(const request& r, std::string_view error) {
    return scripts_.explain(script_request{r.bytes()}.digest(), error);
}

// Sends the whole script for the first time on this connection, and its digest from then on. So the calls keep their
// order: a retry after NOSCRIPT, which later calls may overtake, is only needed if the server has lost the script.
void connection::write_script(request& r) {
    const script_request script{r.bytes()};
    const auto before = out_.size();
    if (scripts_.contains(script.digest())) {
        out_.append(script.head());
        out_.append(script.digest());
        out_.append(script.tail());
    } else {
        out_.append(script.whole());
        scripts_.add(script.digest(), mux_.next());
        r.route.attempt.sends_script();
    }
    r.wire.position = mux_.add(&r, out_.size() - before);
}

// The same for a script that runs commands once. The request contains its digest.
void connection::write_once(request& r) {
    const routing::once_script& script = *r.on_write(node_, protocol_);
    const auto before = out_.size();
    if (scripts_.contains(script.digest)) {
        out_.append(r.bytes());
    } else {
        const auto whole = routing::with_script(r.bytes(), script);
        out_.append(whole.head);
        out_.append(whole.tail);
        scripts_.add(script.digest, mux_.next());
        r.route.attempt.sends_script();
    }
    r.wire.position = mux_.add(&r, out_.size() - before);
}

void connection::tell(std::string_view bytes) {
    mux_.reserve(1);
    out_.append(bytes);
    add_own(bytes.size(), sessions::entry_kind::question);
    mark();
}

// If no part of the request was passed to the socket, it is not sent any more. Otherwise the rest must be sent, too,
// and counts until then.
bool connection::abandon(request& r) noexcept {
    if (r.where() == request::place::in_flight) give_back_bytes();
    limit_.leave(r.bytes().size());
    if (r.where() != request::place::in_flight) {
        queued_[r.wire.position] = nullptr;
        if (!r.room.counted) --queued_questions_;
        while (!queued_.empty() && queued_.back() == nullptr) queued_.pop_back();
        return false;
    }
    if (withdraw(r)) return false;
    const std::uint64_t before = r.wire.transaction ? r.wire.transaction->before : 0;
    const auto first = std::max(r.wire.position - before, mux_.front());
    const auto left = std::min(mux_.unsent(first), r.bytes().size());
    for (auto each = first; each <= r.wire.position; ++each) mux_.abandon(each);
    if (left != 0) set_abandoned_bytes(abandoned_bytes_ + left);
    return true;
}

bool connection::withdraw(request& r) noexcept {
    // An exclusive connection has one command at a time. For a cached read, the cache expects certain replies.
    if (exclusive_ || mux_.kind_at(r.wire.position) == sessions::entry_kind::cached) return false;
    // Later requests rely on the script being known to the server.
    const auto whole_script = r.bytes().size() - script_request::digest_size;
    if (r.facts().how == handling::script && mux_.unsent(r.wire.position) >= whole_script) return false;
    if (r.facts().how == handling::once_script && mux_.unsent(r.wire.position) > r.bytes().size()) return false;
    // Other requests wait until the transaction has ended.
    if (in_first_transaction() && r.facts().how == handling::transaction) return false;
    auto first = r.wire.position - (r.wire.transaction ? r.wire.transaction->before : 0);
    if (first > mux_.front() && mux_.kind_at(first - 1) == sessions::entry_kind::asking) --first;
    if (!mux_.withdraw(first, r.wire.position, stream_->promised())) return false;
    ++not_requests_;
    if (!r.room.counted) --without_effect_;
    // Gaps may take at most a quarter of the memory, so closing them costs no more than making them.
    constexpr std::size_t entry_size = sizeof(sessions::multiplexer<request>::entry);
    const auto useless = mux_.gap_bytes() + entry_size * mux_.withdrawn();
    if (4 * useless >= out_.size() + entry_size * mux_.size()) close_gaps();
    return true;
}

void connection::close_gaps() noexcept {
    track_plain();  // plain requests do not know their positions
    const auto before = mux_.size();
    out_.cut_to(
        mux_.close_gaps([this](std::size_t from, std::size_t to, std::size_t size) { out_.pull(from, to, size); },
                        [](request& r, std::uint64_t position) { r.wire.position = position; }));
    not_requests_ -= before - mux_.size();
    scripts_.moved(mux_.next());
    delay_.moved();
}

void connection::set_abandoned_bytes(std::size_t bytes) noexcept {
    limit_.leave(abandoned_bytes_);
    limit_.enter(bytes);
    context_.abandoned_bytes_changed(abandoned_bytes_, bytes);
    abandoned_bytes_ = bytes;
}

}  // namespace valkeyxx::clients
