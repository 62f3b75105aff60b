// The part of a connection that serves the client-side cache: it asks the server to track keys and passes invalidations
// on.
//
//   CLIENT CACHING YES   GET user:1   PTTL user:1       in one write
//
// The server tracks the key of the GET. If the key changes before the PTTL runs, the invalidation arrives before the
// reply to PTTL. So the time to live belongs to the cached value.
#include <new>
#include <numeric>

#include "client/connection/connection.hpp"

#include "command/keys.hpp"
#include "io/stream.hpp"
#include "resp/encoder.hpp"
#include "resp/server_error.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/observer.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {
namespace {

constexpr std::string_view caching_bytes = "*3\r\n$6\r\nCLIENT\r\n$7\r\nCACHING\r\n$3\r\nYES\r\n";

std::string question_of(std::string_view verb, std::string_view key) {
    std::string bytes;
    resp::append_command(bytes, std::array{verb, key});
    return bytes;
}

}  // namespace

void connection::begin_tracking() {
    if (context_.cache() == nullptr || !is_common() || context_.is_sentinel(node_)) return;
    if (handshake_->tracking()) {
        kept_reads_ = std::make_unique<std::deque<kept_read>>();
    } else {
        end_tracking(resp::read_server_error(handshake_->why_not_tracking()));
    }
}

void connection::end_tracking(const error& why) {
    kept_reads_.reset();
    context_.report().tell(&observer::not_tracked, at_, why);
}

// Caches the reply only if the node certainly serves the slot, which is not so during a migration.
void connection::write_cached(request& r, bool asking) {
    auto& cache = *context_.cache();
    sessions::client_cache::ticket ticket = 0;
    std::vector<std::string_view> keys;
    const auto now = io::clock::now();
    if (!tracks()) {
        cache.note_untracked();
    } else if (!asking && context_.node_listener().may_keep(node_, r.facts().slot)) {
        const auto words = routing::words_of(r.bytes());
        std::vector<std::uint32_t> positions;
        if (find_keys(*r.facts().info, words, positions) == key_search::found) {
            for (const auto at : positions) keys.push_back(words[at]);
            const auto ttl = static_cast<std::chrono::milliseconds>(r.facts().kept_for);
            ticket = cache.begin({.request = r.bytes(), .keys = keys, .ttl = ttl, .by = node_}, now);
        }
    }
    if (ticket == 0) {
        out_.append(r.bytes());
        r.wire.position = mux_.add(&r, r.bytes().size());
        return;
    }
    std::vector<std::string> questions;
    try {
        questions.reserve(keys.size());
        for (const std::string_view key : keys) questions.push_back(question_of("PTTL", key));
        mux_.reserve(2 + questions.size());
        out_.prepare(std::accumulate(questions.begin(), questions.end(), caching_bytes.size() + r.bytes().size(),
                                     [](std::size_t sum, const std::string& q) { return sum + q.size(); }));
        kept_reads_->push_back({ticket, now, r.facts().slot, keys.size()});
    } catch (const std::bad_alloc&) {
        cache.give_up(ticket);
        throw;
    }
    // From here on nothing throws: all of this is written, or nothing.
    out_.append(caching_bytes);
    add_own(caching_bytes.size(), sessions::entry_kind::caching);
    out_.append(r.bytes());
    r.wire.position = mux_.add(&r, r.bytes().size(), sessions::entry_kind::cached);
    for (const std::string& question : questions) {
        out_.append(question);
        add_own(question.size(), sessions::entry_kind::expiry);
    }
}

// EXISTS does not count as an access to the key, and is refused if the node does not serve the slot.
void connection::probe(std::string_view key) {
    if (in_first_transaction()) {
        after_transaction_.emplace_back([this, later = std::string{key}] {
            if (tracks()) probe(later);
        });
        return;
    }
    const std::string question = question_of("EXISTS", key);
    mux_.reserve(1);
    out_.prepare(question.size());
    kept_reads_->push_back({0, io::clock::now(), key_slot(key), 1});
    out_.append(question);
    add_own(question.size(), sessions::entry_kind::expiry);
    mark();
}

// The replies that belong to one read arrive together, and in the order of the reads.
void connection::caching_reply(reply_view reply) {
    if (!reply.is_error() || !kept_reads_) return;
    context_.cache()->lost(node_);  // the server may not send invalidations for keys that it has tracked so far, either
    end_tracking(resp::read_server_error(reply.text()));
}

void connection::cached_reply(reply_view reply) noexcept {
    if (!kept_reads_) return;
    try {
        context_.cache()->answered(kept_reads_->front().ticket, reply);
    } catch (const std::bad_alloc&) {
        context_.cache()->lost(node_);  // the command gets the reply anyway
    }
}

void connection::expiry_reply(reply_view reply) {
    if (!kept_reads_) return;
    kept_read& read = kept_reads_->front();
    context_.cache()->expires(read.ticket, reply);
    if (--read.replies_due != 0) return;
    const kept_read over = read;
    kept_reads_->pop_front();
    context_.node_listener().probed(*this, over.slot, over.asked, reply);
}

void connection::look() {
    if (state_ != state::ready || read_directly_ || paused_) return;
    // Data that TLS has already taken from the socket does not complete a wait that is pending.
    if (read_what_came() && !paused_ && (!reading_ || stream_->may_hold_more())) await_readable();
}

}  // namespace valkeyxx::clients
