#include "client/connection/receiving/cache_tracking.hpp"

#include <array>
#include <cassert>
#include <new>
#include <numeric>
#include <string>
#include <vector>

#include "client/connection/connection.hpp"
#include "command_core/keys.hpp"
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

void cache_tracking::begin(const protocol::handshake& done) {
    assert(!active());
    if (done.tracking()) {
        reads_ = std::make_unique<std::deque<kept_read>>();
    } else {
        end(resp::read_server_error(done.why_not_tracking()));
    }
}

void cache_tracking::end(const error& why) {
    reads_.reset();
    context_.report().tell(&observer::not_tracked, owner_.at(), why);
}

// Caches the reply only if the node certainly serves the slot, which is not so during a migration.
void cache_tracking::write(request& r, bool asking) {
    auto& cache = *context_.cache();
    protocol::client_cache::ticket ticket = 0;
    std::vector<std::string_view> keys;
    const auto now = io::clock::now();
    if (!active()) {
        cache.note_untracked();
    } else if (!asking && context_.cache_listener().may_keep(owner_.node(), r.facts().slot)) {
        const auto words = routing::words_of(r.bytes());
        std::vector<std::uint32_t> positions;
        if (find_keys(*r.facts().info, words, positions) == key_search::found) {
            for (const auto at : positions) keys.push_back(words[at]);
            const auto ttl = static_cast<std::chrono::milliseconds>(r.facts().kept_for);
            ticket = cache.begin({.request = r.bytes(), .keys = keys, .ttl = ttl, .by = owner_.node()}, now);
        }
    }
    if (ticket == 0) {
        r.position = out_.add(r, r.bytes());
        return;
    }
    std::vector<std::string> questions;
    try {
        questions.reserve(keys.size());
        for (const std::string_view key : keys) questions.push_back(question_of("PTTL", key));
        out_.reserve(2 + questions.size(),
                     std::accumulate(questions.begin(), questions.end(), caching_bytes.size() + r.bytes().size(),
                                     [](std::size_t sum, const std::string& q) { return sum + q.size(); }));
        reads_->push_back({ticket, now, r.facts().slot, keys.size()});
    } catch (const std::bad_alloc&) {
        cache.give_up(ticket);
        throw;
    }
    // From here on nothing throws: all of this is written, or nothing.
    out_.add_own(caching_bytes, protocol::entry_kind::caching);
    r.position = out_.add(r, r.bytes(), protocol::entry_kind::cached);
    for (const std::string& question : questions) out_.add_own(question, protocol::entry_kind::expiry);
}

// EXISTS does not count as an access to the key, and is refused if the node does not serve the slot.
void cache_tracking::probe(std::string_view key) {
    assert(active());
    const std::string question = question_of("EXISTS", key);
    out_.reserve(1, question.size());
    reads_->push_back({0, io::clock::now(), key_slot(key), 1});
    out_.add_own(question, protocol::entry_kind::expiry);
    owner_.mark();
}

void cache_tracking::probe_behind_write() noexcept try {
    if (!active()) return;
    if (const auto key = context_.cache()->some_key_of(owner_.node())) probe(*key);
} catch (const std::bad_alloc&) {
    // The next read is sent instead.
}

void cache_tracking::caching_reply(reply_view reply) {
    if (reply.text() == "OK" || !active()) return;
    // The server may not send invalidations for keys that it has tracked so far, either.
    context_.cache()->lost(owner_.node());
    end(reply.is_error() ? resp::read_server_error(reply.text())
                         : error{errc::unexpected_reply, "CLIENT CACHING was not answered with OK"});
}

void cache_tracking::cached_reply(reply_view reply) noexcept {
    if (!active()) return;
    assert(!reads_->empty());
    try {
        context_.cache()->answered(reads_->front().ticket, reply);
    } catch (const std::bad_alloc&) {
        context_.cache()->lost(owner_.node());  // the command gets the reply anyway
    }
}

void cache_tracking::expiry_reply(reply_view reply) {
    if (!active()) return;
    assert(!reads_->empty());
    kept_read& read = reads_->front();
    context_.cache()->expires(read.ticket, reply);
    if (--read.replies_due != 0) return;
    const kept_read over = read;
    reads_->pop_front();
    context_.cache_listener().probed(owner_, over.slot, over.asked, reply);
}

void cache_tracking::reset() noexcept {
    if (!active()) return;
    reads_.reset();
    context_.cache()->lost(owner_.node());
}

}  // namespace valkeyxx::clients
