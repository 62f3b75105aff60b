#include "client/connection/connection.hpp"

#include <algorithm>
#include <new>
#include <string>

#include "base/brief_error.hpp"
#include "io/stream.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr const char* repeats_handshake = "the client repeats an incomplete handshake";

resp::limits limits_of(const config& c) noexcept {
    const auto bytes = static_cast<std::uint32_t>(c.max_reply_bytes);
    // Scripts return lines of any length, errors repeat keys, and MONITOR reports each command in one line.
    return {.max_bulk_bytes = bytes,
            .max_elements = static_cast<std::uint32_t>(c.max_reply_values),
            .max_reply_bytes = bytes,
            .max_line_bytes = bytes};
}

}  // namespace

connection::connection(connection_context& context, flush_queue& dirty, routing::node_id node, bool reading,
                       bool exclusive)
    : context_{context},
      keep_alive_{context.shared_from_this()},
      dirty_{dirty},
      node_{node},
      at_{context.router().at(node)},
      decoder_{limits_of(context.settings())},
      limit_{context.settings().max_in_flight_per_shard, context.settings().max_bytes_in_flight_per_shard},
      reading_only_{reading},
      exclusive_{exclusive} {}

connection::~connection() = default;

auto connection::progress_now() const noexcept -> progress {
    const auto& line = limit_.waiting();
    return {.node = node_,
            .generation = generation_,
            .oldest = mux_.front(),
            .next = mux_.next(),
            .in_flight = in_flight(),
            .has_queued = !queued_.empty(),  // the last one is never null
            .is_down = !ready() && backlog() == 0,
            .first_without_room = line.empty() ? std::nullopt : std::optional{line.front().number()}};
}

void connection::enqueue(request& r, bool asking) {
    queued_.push_back(&r);
    r.wire.position = queued_.size() - 1;
    r.move_to(request::place::queued);
    r.route.asking = asking;
    if (!r.room.counted) ++queued_questions_;
    // Connects without the usual delay for the updater, which limits its own queries and needs current answers, and for
    // the exclusive_pool, which limits its own connections.
    if (state_ == state::idle) dial(exclusive_ || r.route.pinned != routing::no_node);
}

// A request that returns after a refusal goes before those that were submitted after it, but not before the client's
// own questions. Sorted only here: after the end of a connection, very many return, and those of different slots do so
// in any order.
std::vector<request*> connection::take_queued() noexcept {
    auto all = std::exchange(queued_, {});
    queued_questions_ = 0;
    std::erase(all, nullptr);
    for (auto from = all.begin(); from != all.end();) {
        const auto to = std::find_if(from, all.end(), [](const request* r) { return !r->room.counted; });
        std::stable_sort(from, to, [](const request* a, const request* b) { return a->number() < b->number(); });
        from = to == all.end() ? to : to + 1;
    }
    return all;
}

void connection::not_taken(const request& r) noexcept {
    const bool is_here = r.where() == request::place::in_flight || r.where() == request::place::queued;
    if (is_here) return;
    limit_.leave(r.bytes().size());
    out_.cut_to(mux_.unwritten() - lent_.size());  // removes the part of this request that has no entry
}

void connection::no_memory() noexcept {
    const errc code = state_ == state::ready ? errc::connection_lost : errc::cannot_connect;
    fail(base::brief_error(code, "closed, since there was no memory to continue"));
}

void connection::flush() noexcept {
    if (!stream_ || writing_) {
        if (lends_ && !waits_for_lent_) write_lent();
        return;
    }
    delayed_ = false;
    if (!delay_.measures()) time_write();
    if (!borrowed_.empty()) [[unlikely]]
        write_at_once();
    if (unwritable_) [[unlikely]] {
        write_failed(std::exchange(unwritable_, {}));
        return;
    }
    while (!out_.empty()) {
        if (mux_.withdrawn() != 0) [[unlikely]] {
            out_.consume(mux_.pass_gap());
            if (abandoned_bytes_ > out_.size()) set_abandoned_bytes(out_.size());
            if (out_.empty()) break;
        }
        const io::transfer done = stream_->write(out_.view().substr(0, mux_.before_gap(out_.size())));
        if (!done) {
            write_failed(done.failure);
            return;
        }
        if (done.bytes == 0) {
            await_writable();
            return;
        }
        mux_.wrote(done.bytes);
        out_.consume(done.bytes);
        if (abandoned_bytes_ > out_.size()) [[unlikely]]
            set_abandoned_bytes(out_.size());
    }
    out_.trim(kept_buffer);
}

void connection::write_failed(std::error_code why) noexcept {
    if (why == std::errc::broken_pipe || why == std::errc::connection_reset) {
        // nothing more can be written: reading finds the end, after the replies that arrived before it
        writing_ = true;
    } else {
        fail(lost_by(why));
    }
}

bool connection::goes_on(std::uint64_t generation) const noexcept {
    return generation == generation_ && !context_.inherited();
}

void connection::write_queued() noexcept {
    for (request* const r : take_queued()) {
        r->move_to(request::place::nowhere);
        try {
            write_or_hold(*r);
        } catch (const std::bad_alloc&) {
            not_taken(*r);
            context_.request_listener().no_memory(*r, executed::no);
        }
    }
    if (exclusive_ && unused()) context_.node_listener().exclusive_idle(*this);
}

void connection::write_or_hold(request& r) {
    if (parked_ != 0) {  // by an earlier transaction
        enqueue(r, r.route.asking);
    } else if (r.room.counted && !r.route.asking && is_common() && context_.request_listener().held_back(r)) {
        limit_.leave(r.bytes().size());
    } else {
        write(r, r.route.asking);
    }
}

void connection::unpark(std::uint8_t reason) {
    parked_ &= static_cast<std::uint8_t>(~reason);
    if (state_ == state::ready && parked_ == 0) write_queued();
}

void connection::end_for_renewal() noexcept {
    if (!spent_ && (parked_ & by_renewal) == 0) {
        fail(base::brief_error(errc::client_closed, repeats_handshake));
        return;
    }
    if (connect_.trying()) context_.connect_state_of(node_).addresses.failed(*connect_.trying());
    fail(base::brief_error(errc::client_closed,
                           "the client cannot use this server: its address may lead to another one"));
}

// The connection was parked for this, and all replies have arrived.
void connection::replace() {
    if ((parked_ & by_renewal) != 0) {
        end_for_renewal();
    } else if (has_had_last_reply()) {
        fail(lost_by(std::make_error_code(std::errc::connection_reset)), ended_by::server);
    } else {
        greet_again();
    }
}

// The commands that came meanwhile return to the engine, which keeps their order. Reads from a replica have none: they
// stay here, as does what is only for this node.
void connection::greet_again() {
    if (listener_ != nullptr) {  // it has come meanwhile, and would miss messages
        unpark(by_greeting);
        return;
    }
    if (!reading_only_) give_back(base::brief_error(errc::client_closed, repeats_handshake));
    shut_down();
    for (const request* const r : queued_) {
        if (r != nullptr) limit_.enter(r->bytes().size());
    }
    dial(true);
}

void connection::await_writable() noexcept {
    writing_ = true;
    watch_writable(true);
    or_fail([this] {
        stream_->wait_writable([self = shared_from_this(), generation = generation_](boost::system::error_code) {
            const connection_context::turn turn{self->context_};
            if (!self->goes_on(generation)) return;
            self->writing_ = false;
            self->flush();
        });
    });
}

void connection::say(std::string_view bytes) {
    if (in_first_transaction()) [[unlikely]] {
        after_transaction_.emplace_back([this, later = std::string{bytes}] { say(later); });
        return;
    }
    mux_.reserve(1);
    out_.append(bytes);
    add_own(bytes.size(), sessions::entry_kind::listener);
    mark();
}

void connection::fail(const error& why, ended_by whom) noexcept {
    if (read_directly_) {
        if (!doomed_) {
            doomed_ = why;
            doomed_by_ = whom;
            doomed_self_ = shared_from_this();
        }
        stream_->interrupt();
        return;
    }
    const auto self = shared_from_this();
    track_plain();
    const auto now = io::clock::now();
    if (state_ != state::idle && state_ != state::turned_away) {
        if (whom != ended_by::user) report_connect_result(why, now);
        if (why.which() == errc::authentication_failed) context_.refused(node_, sends_readonly(), why, now);
        ++context_.counters().disconnects;
        if (context_.report().active()) {
            // Commands see a lost connection, but for the observer nothing has failed.
            const bool on_request = whom == ended_by::user;
            context_.report().tell(&observer::disconnected, at_,
                                   on_request ? base::brief_error(errc::client_closed, why.text().c_str()) : why);
        }
    }
    const bool dialled_in_vain = connecting();
    const connection_end how{.why = why,
                             .node = node_,
                             .client_id = client_id_,
                             .since = ready_at_,
                             .by_server = whom == ended_by::server,
                             .served = answered_first_ || mux_.front() > first_request_,
                             .by_user = whom == ended_by::user};
    if (state_ == state::ready) asks_first_ = how.by_server && !mux_.empty();
    casualties all{mux_.size() + queued_.size()};
    while (!mux_.empty()) {
        const auto entry = mux_.match();
        const bool is_request = takes_room(entry.kind()) || entry.kind() == sessions::entry_kind::question;
        if (entry.owner != nullptr && is_request) {
            all.add({.who = entry.owner,
                     .sent = mux_.sent(entry),
                     .begun = mux_.begun(entry, entry.owner->bytes().size())});
        } else if (entry.owner != nullptr && entry.kind() == sessions::entry_kind::multi) {
            all.add({entry.owner, false});
        }
    }
    for (request* const r : take_queued()) all.add({r, false});
    shut_down();
    if (exclusive_) context_.node_listener().exclusive_lost(*this);
    const bool is_news = whom != ended_by::user && why != errc::client_closed;
    if (!context_.closed() && !listener_only_ && is_news) context_.node_listener().disconnected(*this, why);
    if (listener_ != nullptr) listener_->on_lost(why);
    all.tell(context_, how);
    if (dialled_in_vain || (exclusive_ && context_.node_listener().has_stranded_requests(node_)))
        context_.node_listener().connect_over(node_);
}

connection::casualties::casualties(std::size_t most) noexcept {
    try {
        listed_.reserve(most);
    } catch (const std::bad_alloc&) {
        // see add()
    }
}

void connection::casualties::add(casualty one) noexcept {
    if (listed_.size() != listed_.capacity()) {
        listed_.push_back(one);
    } else {
        (one.sent ? sent_ : unsent_).push_back(*one.who);
    }
}

void connection::casualties::tell(connection_context& context, const connection_end& how) noexcept {
    // The client's own questions come last: the end of one may bring a new topology, and then all requests that wait go
    // on. They must find those before them waiting, too.
    std::stable_partition(listed_.begin(), listed_.end(), [](const casualty& c) { return c.who->room.counted; });
    for (const casualty& c : listed_) c.who->move_to(request::place::nowhere);
    if (!listed_.empty()) context.request_listener().lost(listed_, how);
    for (auto* const line : {&sent_, &unsent_}) {
        while (!line->empty()) {
            request& r = line->front();
            line->pop_front();
            r.move_to(request::place::nowhere);
            context.request_listener().no_memory(r, line == &sent_ ? executed::unknown : executed::no);
        }
    }
}

void connection::shut_down() noexcept {
    timer_queue::remove(*this);
    if (connecting() && state_ != state::turned_away) context_.connect_state_of(node_).dialling.end();
    connect_.end();
    if (state_ != state::idle) tell_end();
    state_ = state::idle;
    ++generation_;
    unwatch();
    stream_.reset();
    handshake_.reset();
    newer_.reset();
    decoder_.reset();
    skipper_.reset();
    text_.reset();
    mux_.reset();
    scripts_.clear();
    if (kept_reads_) {
        kept_reads_.reset();
        context_.cache()->lost(node_);
    }
    lent_ = {};
    borrowed_.forget();
    unwritable_.clear();
    lends_ = waits_for_lent_ = false;
    in_.clear();
    out_.clear();
    in_.trim(kept_buffer);
    out_.trim(kept_buffer);
    set_abandoned_bytes(0);
    limit_.leave_all();
    reading_ = writing_ = blocking_allowed_ = paused_ = answered_first_ = spent_ = incomplete_ = false;
    life_.reset();
    delay_ = {};
    delayed_ = false;
    client_id_ = 0;
    transactions_ = transactions::untried;
    parked_ &= by_owner;
    after_transaction_.clear();
}

void connection::close() noexcept {
    while (!mux_.empty()) mux_.match();
    const bool dialled_in_vain = connecting();
    shut_down();
    if (dialled_in_vain) context_.node_listener().connect_over(node_);
}

}  // namespace valkeyxx::clients
