#include "client/connection/connection.hpp"

#include <algorithm>
#include <cassert>
#include <functional>
#include <limits>
#include <new>
#include <optional>
#include <string>
#include <vector>

#include <boost/intrusive/list.hpp>

#include "base/brief_error.hpp"
#include "io/stream.hpp"
#include "routing/nodes/unidentified_node.hpp"
#include "routing/reads/replica_rule.hpp"
#include "routing/retry/repeat_rule.hpp"

namespace valkeyxx::clients {
namespace {

constexpr const char* repeats_handshake = "the client repeats an incomplete handshake";
constexpr const char* ends_handshake =
    "closed by the server during the handshake: a proxy may not accept SELECT, or a user name in AUTH";
constexpr const char* ends_without_tls =
    "closed by the server before its first reply: if it expects TLS, use valkeys:// or config::tls";
constexpr const char* leaves_server = "the client cannot use this server: its address may lead to another one";

// The requests of a connection that ends.
class casualties {
  public:
    explicit casualties(std::size_t most) noexcept {
        try {
            listed_.reserve(most);
        } catch (const std::bad_alloc&) {
            // see add()
        }
    }

    void add(casualty one) noexcept {
        if (listed_.size() != listed_.capacity()) {
            listed_.push_back(one);
        } else {
            (one.sent ? sent_ : unsent_).push_back(*one.who);
        }
    }

    void tell(connection_context& context, const connection_end& how) noexcept {
        // The client's own questions come last: the end of one may bring a new topology, and then all requests that
        // wait go on. They must find those before them waiting, too.
        std::stable_partition(listed_.begin(), listed_.end(), [](const casualty& c) { return c.who->is_from_user(); });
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

  private:
    std::vector<casualty> listed_;
    // Used if there is no memory for `listed_`. They only record whether a request was sent.
    boost::intrusive::list<request> sent_;
    boost::intrusive::list<request> unsent_;
};

}  // namespace

connection::connection(connection_context& context, flush_queue& dirty, routing::node_id node, bool reading,
                       bool exclusive)
    : context_{context},
      keep_alive_{context.shared_from_this()},
      dirty_{dirty},
      at_{context.router().at(node)},
      node_{node},
      reading_only_{reading},
      exclusive_{exclusive},
      limit_{context.settings().max_in_flight_per_shard, context.settings().max_bytes_in_flight_per_shard},
      in_{context.settings()} {}

connection::~connection() = default;

// --- requests ---

// If the reply cannot arrive before the deadline, an element would be lost. So the command waits for a PING instead,
// which measures the round trip again.
void connection::ask_if_too_late(const request& blocking) {
    if (ready() && !queue_.is_parked() && blocking.deadline() - io::clock::now() < round_trip() + round_trip() / 4)
        ask_first();
}

void connection::enqueue(request& r, bool asking) {
    queue_.add(r);
    r.route.asking = asking;
    if (r.waited.reason == wait_reason::none)
        r.waited.reason = suspected() ? wait_reason::earlier : wait_reason::connection;
    if (queue_.is_parked_only(parked_by::identity)) return ask_first();
    // Connects without the usual delay for the updater, which limits its own queries and needs current answers, and for
    // the exclusive_pool, which limits its own connections.
    if (state_ != state::idle) return;
    const bool is_pinned = r.route.pinned != routing::no_node;
    dial((is_pinned || is_for_probes()) && r.is_from_user() ? dial_time::at_once
         : is_pinned || exclusive_                          ? dial_time::soon
                                                            : dial_time::after_pause);
}

void connection::note_end_of_wait(request& r) noexcept {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(r.deadline() - io::clock::now()).count();
    r.waited.left_ms =
        static_cast<std::uint32_t>(std::clamp<std::int64_t>(left, 0, std::numeric_limits<std::uint32_t>::max()));
}

void connection::not_taken(const request& r) noexcept {
    const bool is_here = r.where() == request::place::in_flight || r.where() == request::place::queued;
    if (is_here) return;
    limit_.leave(r.wire_size());
    out_.drop_incomplete();
}

void connection::write_queued() noexcept {
    for (request* const r : queue_.take_all()) {
        r->move_to(request::place::nowhere);
        try {
            role_.before(*r);
            write_or_hold(*r);
        } catch (const std::bad_alloc&) {
            not_taken(*r);
            context_.request_listener().no_memory(*r, executed::no);
        }
    }
    if (exclusive_ && unused()) context_.exclusive_listener().idle(*this);
}

bool connection::goes_alone(const request& r) const noexcept {
    return r.is_question() && !exclusive_ && context_.goes_alone(r.facts().info->id, node_);
}

void connection::submit_question(request& r, bool asking) {
    if (!ready() || !goes_alone(r)) return submit(r, asking);
    queue_.park(parked_by::lone_question);
    const auto go_on = [this] {
        if (mux_.empty()) unpark(parked_by::lone_question);
    };
    try {
        submit(r, asking);
    } catch (const std::bad_alloc&) {
        go_on();
        throw;
    }
    go_on();
}

void connection::write_or_hold(request& r) {
    if (r.wire.blocking) ask_if_too_late(r);
    if (exclusive_) history_.before(r);
    const bool is_alone = goes_alone(r);
    const std::size_t size = r.wire_size();  // A request that is held back may end.
    if (is_alone && !mux_.empty()) queue_.park(parked_by::lone_question);
    if (queue_.is_parked()) {  // for that, or by an earlier transaction
        enqueue(r, r.route.asking);
    } else if (r.is_from_user() && !r.route.asking &&
               (is_common() || is_in_side_channel() || context_.router().status(node()).is_leaving()) &&
               context_.request_listener().held_back(r)) {
        limit_.leave(size);
    } else {
        write(r, r.route.asking);
        if (is_alone) queue_.park(parked_by::lone_question);
    }
}

void connection::unpark(parked_by reason) {
    queue_.unpark(reason);
    if (state_ == state::ready) go_on_with_queue();
}

void connection::go_on_with_queue() {
    if (!queue_.is_parked()) {
        write_queued();
    } else if (queue_.is_parked_only(parked_by::identity) && !queue_.empty()) {
        ask_first();
    }
}

void connection::first_reply(reply_view reply) {
    if (handshake_.is_unidentified() && !handshake_.identify(reply)) return;
    record_.answered_first();
    liveness_.answered_first();
    if (handshake_.is_unidentified()) return pass_on_refusal(reply.text());
    const bool was_withheld = queue_.is_parked(parked_by::identity);
    const auto before = generation();
    queue_.unpark(parked_by::identity);
    unpark(parked_by::question);
    if (was_withheld && before == generation()) pushes_.tell_ready();
}

// The node may be foreign, and be ready for commands by the time that they arrive. So they are not sent, and
// wait or fail as after a refusal of their own. Those that come later cause another question.
void connection::pass_on_refusal(std::string_view text) {
    const auto passes = [](const request& r) {
        return !r.is_from_user() || routing::is_for_busy_node(r.facts(), r.route.pinned != routing::no_node);
    };
    const auto self = shared_from_this();
    const auto before = generation();
    const std::string refusal{text};  // The input buffer ends with the connection.
    queue_.park(parked_by::identity);
    for (request* const r : queue_.take_all_and_reserve()) {
        if (passes(*r)) {
            queue_.add(*r);
            continue;
        }
        r->move_to(request::place::nowhere);
        limit_.leave(r->wire_size());
        context_.request_listener().turned_away(*r, refusal);
    }
    if (before != generation()) return;
    queue_.unpark(parked_by::question);
    if (!queue_.is_parked_only(parked_by::identity) || queue_.any_of(std::not_fn(passes))) return go_on_with_queue();
    queue_.unpark(parked_by::identity);
    write_queued();
    if (before == generation()) queue_.park(parked_by::identity);
}

void connection::give_back(const error& why) {
    for (request* const r : queue_.take_all_and_reserve()) {
        if (r->route.pinned != routing::no_node && r->order.detour != routing::detour::taken) {
            queue_.add(*r);
            continue;
        }
        r->move_to(request::place::nowhere);
        limit_.leave(r->wire_size());
        context_.request_listener().unsent(*r, why);
    }
}

bool connection::waits_in_vain(bool is_forgotten) const noexcept {
    if (!casts_doubt()) return false;
    if (is_forgotten) return true;
    if (reading_only_ || context_.router().is_primary(node_) || context_.router().is_new_node(node_)) return false;
    bool is_named = false;
    for (auto position = mux_.front(); position != next() && !held_; ++position) {
        const auto kind = mux_.kind_at(position);
        const request* const r = mux_.owner_at(position);
        if (r == nullptr || !takes_room(kind)) continue;
        if (is_plain(kind) || r->route.pinned == routing::no_node) return true;
        is_named = true;
    }
    return !is_named;
}

bool connection::has_queued_detour() const noexcept {
    return queue_.any_of([](const request& r) { return r.order.detour == routing::detour::taken; });
}

bool connection::has_queued_for_other_node() const noexcept {
    return queue_.any_of([this](const request& r) { return r.is_for_other_node(context_.router(), node_); });
}

// Replies to the connection's own commands, and to the parts of a transaction, lie between those to requests.
bool connection::follows_given_up(const request& r) const noexcept {
    int found = 0;
    for (auto position = r.position; position != mux_.front() && found != 2;) {
        if (!takes_room(mux_.kind_at(--position))) continue;
        if (mux_.owner_at(position) != nullptr) return false;
        ++found;
    }
    return found == 2;
}

bool connection::has_unusually_little_time(const request& r) const noexcept {
    constexpr std::uint64_t most_compared = 8;
    const auto twice = 2 * context_.time_allowed(r);
    int with_more = 0;  // less those with about the same
    const auto first = mux_.next() - std::min(mux_.next() - mux_.front(), most_compared);
    for (auto position = first; position != mux_.next(); ++position) {
        const request* const other = mux_.owner_at(position);
        if (other == nullptr || other == &r || !takes_room(mux_.kind_at(position))) continue;
        const bool is_part = mux_.kind_at(position) == protocol::entry_kind::plain_part;
        const auto allowed =
            is_part ? io::clock::duration{context_.settings().command_timeout} : context_.time_allowed(*other);
        with_more += allowed > twice ? 1 : -1;
    }
    return with_more > 0;
}

std::vector<request*> connection::tracked_in_flight() const {
    std::vector<request*> all;
    for (auto position = mux_.front(); position != next(); ++position) {
        const auto kind = mux_.kind_at(position);
        request* const owner = mux_.owner_at(position);
        if (owner != nullptr && takes_room(kind) && !is_plain(kind)) all.push_back(owner);
    }
    return all;
}

bool connection::abandon(request& r) noexcept {
    out_.count_written();
    const bool is_written = r.where() == request::place::in_flight;
    if (is_written && r.position == mux_.front()) {
        if (resp::string_in_buffer* const text = in_.text_in_buffer()) text->leave_buffer();
    }
    limit_.leave(r.wire_size());
    if (!is_written) queue_.remove(r);
    const bool is_withheld = is_written && mux_.kind_at(r.position) == protocol::entry_kind::withheld;
    if (!is_written || !writer_.abandon(r) || is_withheld) return false;
    if (r.is_from_user() && !routing::only_reads(r.facts()))
        after_given_up_write_ = std::max(after_given_up_write_, r.position + 1);
    return true;
}

// Requires track_plain().
bool connection::has_unanswered_write() noexcept {
    bool found = oldest() < after_given_up_write_;
    for_each_in_flight([&](const request& r) { found = found || (!routing::only_reads(r.facts()) && has_sent(r)); });
    return found;
}

std::string connection::own_address() const {
    return socket_.stream().own_address();
}

void connection::track_plain() noexcept {
    mux_.track_plain([this](request& r, std::uint64_t at) { context_.request_listener().track(r, *this, at); });
}

void connection::track_plain(const request& one) noexcept {
    mux_.track_one(one, [this](request& r, std::uint64_t at) { context_.request_listener().track(r, *this, at); });
}

io::time_point connection::track_overdue(io::time_point now) noexcept {
    return mux_.track_overdue(
        now, [this](request& r, std::uint64_t at) { context_.request_listener().track(r, *this, at); });
}

// Commands only wait behind one that was sent. So its reply, or the end of the connection, always ends the delay.
bool connection::write_can_wait() const noexcept {
    // A listener may stop reading. No command can join those of a parked connection. The client's own commands, such
    // as a query for the topology, hold up others.
    const bool is_usual =
        ready() && !has_listener() && !exclusive_ && !queue_.is_parked() && mux_.requests() == mux_.size();
    return is_usual && out_.can_wait();
}

// --- commands that are no requests ---

void connection::tell(std::string_view bytes) {
    out_.reserve(1);
    out_.add_own(bytes, protocol::entry_kind::question);
    mark();
}

void connection::ask_replicas(std::string_view bytes) {
    out_.reserve(1);
    out_.add_own(bytes, protocol::entry_kind::replicas);
    mark();
}

void connection::say(std::string_view bytes) {
    out_.reserve(1);
    out_.add_own(bytes, protocol::entry_kind::listener);
    mark();
}

void connection::probe(std::string_view key) {
    if (writer_.transactions().is_in_first()) {
        writer_.transactions().after_first([this, later = std::string{key}] {
            if (tracks()) probe(later);
        });
        return;
    }
    // For the requests that follow: submit() does not check a connection that has something to write.
    ask_if_unchecked(io::clock::now());
    role_.ask_if_due();
    tracking_.probe(key);
}

void connection::authorize(std::uint64_t generation, const result<credentials>& answer) noexcept {
    if (generation == socket_.generation()) or_fail([&] { handshake_.authorize(answer); });
}

void connection::catch_up() noexcept {
    or_fail([this] { handshake_.catch_up(); });
}

// --- the beginning ---

void connection::dial(dial_time when) noexcept try {
    assert(state_ == state::idle && mux_.empty());
    const auto now = io::clock::now();
    static_cast<void>(context_.tally(node_));  // creates the tally that shut_down() needs
    auto& node = context_.dialling_of(node_);
    if (when == dial_time::after_pause && node.too_early(now)) {
        fail(error{node.why()});
        return;
    }
    if (context_.refusal_of(node_, now, sends_readonly()) != nullptr ||
        (when == dial_time::soon && node.pauses_all(now))) {
        state_ = state::not_dialled;
        context_.timers().add(*this, now);
        return;
    }
    const bool again = node.failing() && when == dial_time::after_pause;
    node.begin();
    state_ = state::dialling;
    connector_.begin(now);
    if (again) context_.node_listener().connects_again(*this);
    connector_.connect();
} catch (const std::bad_alloc&) {
    no_memory();
}

void connection::on_due(io::time_point now) noexcept try {
    if (state_ == state::ready) {
        if (!ending_.has_begun()) liveness_.on_due(now);
    } else if (state_ == state::not_dialled) {
        if (const auto& known = context_.tally(node_).refusal_of(sends_readonly())) {
            fail(error{known->why});
        } else if (context_.dialling_of(node_).pauses_all(now)) {
            fail(error{context_.dialling_of(node_).why()});
        } else {  // another connection has succeeded meanwhile
            state_ = state::idle;
            dial(dial_time::at_once);
        }
    } else {
        dial_due(now);
    }
} catch (const std::bad_alloc&) {
    no_memory();
}

void connection::dial_due(io::time_point now) {
    assert(state_ == state::dialling);
    // Only the handshake with a cluster can have a long reply, that to CLUSTER SLOTS.
    const auto found = connector_.look(now, context_.one_shard() ? 0 : arrived_of_answer());
    if (found.timed_out) {
        fail(error{errc::cannot_connect, why_not_ready()});
        return;
    }
    const auto self = shared_from_this();
    const auto before = generation();
    connector_.go_on(found);
    if (found.slow && before == generation()) dial_takes_long();
}

// Reads that wait for the connection go to other nodes. The attempt continues.
void connection::dial_takes_long() {
    context_.node_listener().suspected(*this);
    if (!reading_only_) return;
    const error why{errc::cannot_connect,
                    "not connected within " + std::to_string(context_.settings().suspect_after.count()) + " ms"};
    give_back(why);
}

std::string connection::why_not_ready() const {
    const auto limit = " within " + std::to_string(context_.connect_timeout_of(node_).count()) + " ms";
    if (handshake_.awaits_credentials()) return "no credentials" + limit;
    if (handshake_.awaits_reply()) return "the handshake got no reply" + limit;
    return connector_.why_not_connected(limit);
}

// The node has not failed, and the requests stay.
bool connection::dial_with_more_room(routing::shortage what) noexcept {
    if (what == routing::shortage::none) return false;
    const auto self = shared_from_this();
    const auto before = generation();
    if (!context_.exclusive_listener().make_room(node_, what)) return false;
    if (before != generation()) return true;
    while (!mux_.empty()) mux_.match();
    dial_again();
    return true;
}

// Commands fail at once if the credentials are refused. So a refusal that has lain in the socket during a pause of the
// process is checked by another attempt.
void connection::refused(const error& why) {
    if (dial_with_more_room(routing::shortage_in_refusal(why.text()))) return;
    const bool is_old = io::clock::now() - connector_.began() > 2 * context_.connect_timeout_of(node_);
    has_ignored_refusal_ = is_old && why.which() == errc::authentication_failed && !has_ignored_refusal_;
    if (!has_ignored_refusal_) return fail(why);
    while (!mux_.empty()) mux_.match();
    dial_again();
}

void connection::became_ready() {
    assert(state_ == state::dialling);
    has_ignored_refusal_ = false;
    if (handshake_.finds_cluster() && context_.node_listener().met_cluster(*this)) return;
    state_ = state::ready;
    timer_queue::remove(*this);
    record_.begin();
    connector_.succeeded();
    context_.tally(node_).refusal_of(sends_readonly()) = {};
    ++context_.counters().connects;
    if (context_.is_synchronous()) socket_.allow_blocking();
    const protocol::handshake& done = handshake_.accept(record_.ready_at());
    if (handshake_.is_unidentified()) queue_.park(parked_by::identity);
    role_.begin(done);
    if (done.at_replica()) context_.node_listener().at_replica(*this);
    record_.tell_ready();
    if (wants_tracking()) tracking_.begin(done);
    handshake_.finish();
    context_.node_listener().recovered(*this);
    liveness_.on_ready();
    if (reading() && !exclusive_ && is_unfit_replica()) {
        give_back(base::brief_error(errc::client_closed, "the replica was not checked since it has been connected"));
    }
    go_on_with_queue();
    if (!handshake_.is_unidentified()) {
        pushes_.tell_ready();
    } else if (has_listener() && !queue_.is_parked(parked_by::question)) {  // It is told in first_reply().
        ask_first();
    }
    context_.exclusive_listener().connect_over(node_);
}

// The reads in the queue were routed before the last connection ended. The server may have restarted without its data.
bool connection::is_unfit_replica() const noexcept {
    const routing::router& router = context_.router();
    return router.is_replica(node_) && !routing::may_be_read(router, node_);
}

// --- the end ---

void connection::after_replies() {
    assert(queue_.awaits_replies() && mux_.empty());
    if (!queue_.awaits_replacement()) {
        unpark(parked_by::lone_question);
    } else if (awaits_renewal() && held_) {  // since renew(): the last reply was to a write that needs its WAIT
        spent_ = true;
        unpark(parked_by::renewal);
    } else if (awaits_renewal()) {
        end_for_renewal();
    } else if (has_had_last_reply()) {
        fail(lost_by(std::make_error_code(std::errc::connection_reset)), ended_by::server);
    } else {
        greet_again();
    }
}

void connection::leave_server(const error& why) {
    const auto before = generation();
    if (has_listener()) pushes_.listener().on_wrong_server();
    give_back(why);
    if (before != generation()) return;
    const bool is_idle = mux_.empty() && !held_;
    if (is_listener_only() || (is_idle && queue_.empty())) return fail(why);
    renew();
    if (is_idle) end_for_renewal();  // which keeps the commands that name this node
}

void connection::end_for_renewal() noexcept {
    if (is_for_probes() && awaits_renewal())
        return fail(base::brief_error(errc::client_closed, "its questions have been answered"));
    if (!spent_ && !awaits_renewal()) return fail(base::brief_error(errc::client_closed, repeats_handshake));
    connector_.avoid_address();
    const error why = base::brief_error(errc::client_closed, leaves_server);
    // Commands that name this node are never retried, so they stay for the next connection. The others stay with them,
    // so that all keep their order.
    const auto names_node = [](const request& r) { return r.is_from_user() && r.route.pinned != routing::no_node; };
    if (exclusive_ || !queue_.any_of(names_node)) return fail(why);
    const auto self = shared_from_this();
    record_.tell_failure(why, ended_by::client, connector_, io::clock::now());
    dial_again();
}

// The commands that came meanwhile return to the engine, which keeps their order. Reads from a replica have none: they
// stay here, as does what is only for this node.
void connection::greet_again() {
    if (!reading_only_) give_back(base::brief_error(errc::client_closed, repeats_handshake));
    dial_again();
}

// The queued requests stay.
void connection::dial_again() noexcept {
    shut_down();
    limit_.enter(queue_.bytes());
    dial(dial_time::at_once);
}

error connection::lost_by(std::error_code ec) noexcept {
    if (ec == std::errc::connection_reset) return base::brief_error(errc::connection_lost, "closed by the server");
    try {
        return error{errc::connection_lost, ec.message()};
    } catch (const std::bad_alloc&) {
        return error{{.code = errc::connection_lost}};
    }
}

void connection::ended(std::error_code ec) noexcept {
    const bool is_end_of_file = ec == std::make_error_code(std::errc::connection_reset);
    if (ending_.has_begun()) return is_end_of_file ? ending_.closed_by_peer() : ending_.finish();
    out_.count_written();
    // A write that has failed first has taken the reason from the socket, which then only reports an end.
    if (const auto first = out_.unwritable(); first && first != std::errc::broken_pipe) ec = first;
    // Or by a firewall or proxy: write_fences does not rely on it.
    const bool by_server = ec == std::errc::connection_reset;
    const bool has_reply = handshake_.awaits_reply() ? handshake_.has_reply() : record_.has_had_reply();
    const bool may_need_tls = by_server && !has_reply && context_.tls_of(node_) == nullptr;
    const error why = may_need_tls ? base::brief_error(errc::connection_lost, ends_without_tls) : lost_by(ec);
    if (by_server && handshake_.awaits_reply()) {
        if (!handshake_.hung_up())
            return fail(has_reply ? base::brief_error(errc::connection_lost, ends_handshake) : why, ended_by::server);
        const auto self = shared_from_this();
        while (!mux_.empty()) mux_.match();
        return dial_again();
    }
    fail(why, by_server ? ended_by::server : ended_by::client);
}

void connection::no_memory() noexcept {
    const errc code = state_ == state::ready ? errc::connection_lost : errc::cannot_connect;
    fail(base::brief_error(code, "closed, since there was no memory to continue"));
}

// The server has closed the connection, perhaps at a question that has no request. Such a question is sent together
// with a command, so their replies may be lost together. True: that command has only asked for the last IDs of streams.
bool connection::blame_question(io::time_point now) noexcept {
    if (!ready()) return false;
    routing::question_memory& questions = context_.connect_state_of(node_).questions;
    bool has_only_asked = false;
    for (std::size_t i = 0; i != mux_.size(); ++i) {
        const auto kind = mux_.at_front(i).kind();
        const command_id what = kind == protocol::entry_kind::history   ? command_id::info
                                : kind == protocol::entry_kind::last_id ? command_id::xrevrange
                                : kind == protocol::entry_kind::caching ? command_id::client_caching
                                : kind == protocol::entry_kind::expiry  ? command_id::pttl
                                                                        : command_id::raw;
        if (what != command_id::raw) questions.hung_up(what, ready_at(), now);
        has_only_asked = has_only_asked || (what == command_id::xrevrange && !held_);
    }
    return has_only_asked;
}

void connection::fail(const error& why, ended_by whom) noexcept {
    if (is_read_directly()) {
        socket_.defer_failure(why, whom);
        return;
    }
    const auto self = shared_from_this();
    out_.count_written();
    track_plain();
    const auto now = io::clock::now();
    if (state_ == state::dialling || state_ == state::ready) record_.tell_failure(why, whom, connector_, now);
    const bool dialled_in_vain = connecting();
    const connection_end how{.why = why,
                             .node = node_,
                             .since = record_.ready_at(),
                             .by_server = whom == ended_by::server,
                             .served = record_.served(),
                             .by_user = whom == ended_by::user,
                             .was_ready = ready(),
                             .block_has_ended = ending_.has_succeeded()};
    if (ready()) {
        context_.request_listener().closing(*this, how);
        if (has_unanswered_write()) socket_.stream().reset();
        liveness_.ask_first_next_time(how.by_server && !mux_.empty());
    }
    const bool has_only_asked = how.by_server && blame_question(now);
    casualties all{mux_.size() + queue_.count()};
    while (!mux_.empty()) {
        const auto entry = mux_.match();
        const bool is_request = takes_room(entry.kind()) || entry.kind() == protocol::entry_kind::question;
        if (entry.owner != nullptr && is_request) {
            const bool is_withheld = entry.kind() == protocol::entry_kind::withheld;
            all.add({.who = entry.owner,
                     .sent = !is_withheld && mux_.sent(entry) && !has_only_asked,
                     .begun = !is_withheld && mux_.begun(entry, entry.owner->sent_size())});
        } else if (entry.owner != nullptr && entry.kind() == protocol::entry_kind::multi) {
            all.add({entry.owner, false});
        }
    }
    for (request* const r : queue_.take_all()) all.add({r, false});
    shut_down();
    if (exclusive_) context_.exclusive_listener().lost(*this);
    const bool is_news = whom != ended_by::user && why != errc::client_closed;
    if (!context_.closed() && !is_listener_only() && is_news) context_.node_listener().disconnected(*this, why);
    pushes_.tell_lost(why);
    if (asks_replicas_ != nullptr) asks_replicas_->lost(why);
    all.tell(context_, how);
    if (dialled_in_vain || (exclusive_ && context_.exclusive_listener().has_stranded_requests(node_)))
        context_.exclusive_listener().connect_over(node_);
}

void connection::close() noexcept {
    while (!mux_.empty()) mux_.match();
    const bool dialled_in_vain = connecting();
    shut_down();
    if (dialled_in_vain) context_.exclusive_listener().connect_over(node_);
}

void connection::shut_down() noexcept {
    out_.count_written();
    timer_queue::remove(*this);
    if (state_ == state::dialling) context_.dialling_of(node_).end();
    connector_.reset();
    if (state_ != state::idle) record_.tell_end();
    state_ = state::idle;
    spent_ = is_superseded_ = distrusts_writes_ = false;
    socket_.close();
    handshake_.reset();
    in_.reset();
    mux_.reset();
    latency_.restart();
    writer_.reset();
    history_.reset();
    tracking_.reset();
    role_.reset();
    out_.reset();
    limit_.leave_all();  // after out_.reset(), which returns the bytes of requests that were given up
    liveness_.reset();
    ending_.reset();
    record_.reset();
    queue_.reset();
    if (!context_.closed()) context_.node_listener().ended(*this);
}

}  // namespace valkeyxx::clients
