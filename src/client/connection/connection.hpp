// The connection to one node, shared by all commands for it. It connects when first needed and reconnects after it was
// lost.
//
// This class has the state of the connection, takes requests, and assigns replies to them (connection_replies.cpp). Its
// parts do the rest, and each resets its own state when the connection ends:
//
//   transport/   connection_socket waits for data; connector reaches the node
//   lifecycle/   handshaker; liveness_check; pop_ending; connection_record reports the beginning and the end
//   sending/     request_queue holds requests that wait; request_writer writes special ones; send_buffer sends
//   receiving/   reply_reader parses; push_dispatcher serves a listener; cache_tracking serves the cache
//
// Everything here and in the parts requires the engine's lock. Only the functions that get it as an argument release
// it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <new>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <boost/intrusive/slist.hpp>

#include "client/connection/connection_context.hpp"
#include "client/connection/lifecycle/connection_record.hpp"
#include "client/connection/lifecycle/handshaker.hpp"
#include "client/connection/lifecycle/liveness_check.hpp"
#include "client/connection/lifecycle/pop_ending.hpp"
#include "client/connection/lifecycle/role_guard.hpp"
#include "client/connection/plain_io.hpp"
#include "client/connection/push_listener.hpp"
#include "client/connection/receiving/cache_tracking.hpp"
#include "client/connection/receiving/push_dispatcher.hpp"
#include "client/connection/receiving/reply_reader.hpp"
#include "client/connection/replica_listener.hpp"
#include "client/connection/request.hpp"
#include "client/connection/retired.hpp"
#include "client/connection/sending/request_queue.hpp"
#include "client/connection/sending/request_writer.hpp"
#include "client/connection/sending/send_buffer.hpp"
#include "client/connection/sending/write_history.hpp"
#include "client/connection/shard_limit.hpp"
#include "client/connection/transport/connection_socket.hpp"
#include "client/connection/transport/connector.hpp"
#include "protocol/latency_sample.hpp"
#include "protocol/liveness.hpp"
#include "protocol/multiplexer.hpp"
#include "routing/apart/apart_rule.hpp"

#include <valkeyxx/credentials.hpp>

namespace valkeyxx::clients {

struct flush_tag;
using flush_hook = boost::intrusive::slist_base_hook<boost::intrusive::tag<flush_tag>,
                                                     boost::intrusive::link_mode<boost::intrusive::normal_link>>;
/// The connections that have something to write.
using flush_queue =
    boost::intrusive::slist<connection, boost::intrusive::base_hook<flush_hook>,
                            boost::intrusive::constant_time_size<false>, boost::intrusive::cache_last<true>>;

class connection final : public std::enable_shared_from_this<connection>,
                         public retirable<std::shared_ptr<connection>>,
                         public flush_hook,
                         private timed {
  public:
    /// @param dirty      the connection adds itself to this queue when it has something for flush()
    /// @param reading    for reads from a replica: sends READONLY first
    /// @param exclusive  for one command or session at a time: see exclusive_pool
    connection(connection_context& context, flush_queue& dirty, routing::node_id node, bool reading,
               bool exclusive = false);
    connection(const connection&) = delete;
    connection& operator=(const connection&) = delete;
    ~connection() override;

    [[nodiscard]] routing::node_id node() const noexcept { return node_; }
    [[nodiscard]] const endpoint& at() const noexcept { return at_; }
    /// The address that it is connected to, if the observer wants starts.
    [[nodiscard]] const endpoint& peer() const noexcept { return connector_.peer(); }
    [[nodiscard]] bool reading() const noexcept { return reading_only_; }
    [[nodiscard]] bool exclusive() const noexcept { return exclusive_; }
    /// Whether it is exclusive, and not shared by the calls of a side_channel.
    [[nodiscard]] bool has_one_user() const noexcept { return exclusive_ && !is_in_side_channel(); }
    [[nodiscard]] bool ready() const noexcept { return state_ == state::ready; }
    /// Whether the node has left the oldest command unanswered for config::suspect_after, and has sent nothing else.
    [[nodiscard]] bool suspected() const noexcept { return liveness_.suspected(); }
    /// The same, but not for a connection with one user whose node answers on another one.
    [[nodiscard]] bool casts_doubt() const noexcept {
        return suspected() && (!has_one_user() || liveness_.last_answer() == liveness_check::answer::none);
    }
    /// Whether this one is suspected, and nothing is known to have arrived on the other since its silence began.
    [[nodiscard]] bool is_silent_like(const connection& other) const noexcept {
        return suspected() && other.liveness_.checked_at() < liveness_.silent_since();
    }
    /// The number of requests that are queued or in flight, including those that were given up, but without the
    /// client's own commands.
    [[nodiscard]] std::size_t backlog() const noexcept {
        return mux_.requests() + queue_.backlog() + (writer_.transactions().has_only_begun() ? 1 : 0);
    }
    [[nodiscard]] bool connecting() const noexcept { return state_ != state::idle && state_ != state::ready; }
    [[nodiscard]] std::size_t in_flight() const noexcept {
        return state_ == state::ready ? mux_.size() - mux_.withdrawn() : 0;
    }
    [[nodiscard]] std::size_t queued() const noexcept { return queue_.count(); }
    /// Whether a request has no position yet, so that next() does not cover it.
    [[nodiscard]] bool has_unwritten() const noexcept {
        return !queue_.empty() || writer_.transactions().has_only_begun();
    }
    /// Bytes that have not been passed to the socket yet.
    [[nodiscard]] std::size_t queued_bytes() const noexcept { return out_.size(); }
    /// How many bytes have arrived of the next reply, if it is for the handshake or a question of the client; else 0.
    [[nodiscard]] std::size_t arrived_of_answer() const noexcept {
        const bool is_own = !mux_.empty() && (!ready() || mux_.front_kind() == protocol::entry_kind::question);
        return is_own ? in_.unread().size() : 0;
    }
    [[nodiscard]] bool receives_large_reply() const noexcept { return in_.has_begun(routing::least_large_transfer); }
    /// Requests that were written and are not in the node's tally yet.
    [[nodiscard]] std::uint64_t untold_requests() const noexcept { return record_.untold_requests(); }
    /// Whether users' commands were written since the connection became ready, apart from those that were refused.
    [[nodiscard]] bool has_carried_commands() const noexcept { return ready() && record_.has_carried_commands(); }
    /// The server has refused a user's command without running it.
    void count_refusal() noexcept { record_.count_without_effect(); }
    /// Whether there is room for the request, and no other request waits for it. False if the request exceeds the limit
    /// by itself: see shard_limit::takes().
    [[nodiscard]] bool has_room(const request& r) const noexcept { return limit_.open_to(backlog(), r.wire_size()); }
    [[nodiscard]] shard_limit& limit() noexcept { return limit_; }
    [[nodiscard]] const shard_limit& limit() const noexcept { return limit_; }
    /// Whether the connection has no requests and no listener.
    [[nodiscard]] bool unused() const noexcept {
        const bool only_wakes = mux_.size() == 1 && mux_.front_kind() == protocol::entry_kind::wake;
        return (mux_.empty() || only_wakes) && queue_.empty() && !has_listener();
    }
    /// Whether it has a command that blocks and whose reply is never overdue.
    [[nodiscard]] bool blocks_unwatched() const noexcept { return liveness_.blocks_unwatched(); }
    /// Whether the topology has replaced its node, which does not answer. Commands that name the node still wait,
    /// unless the cluster has forgotten it.
    [[nodiscard]] bool waits_in_vain(bool is_forgotten = false) const noexcept;

    /// Takes over the request. The next flush() sends it. If this throws std::bad_alloc, request::place says where the
    /// request is.
    void submit(request& r, bool asking) {
        if (may_have_ended() && !exclusive_) [[unlikely]]
            check_after_rest();
        if (r.wire.blocking) [[unlikely]]
            ask_if_too_late(r);
        if (exclusive_) [[unlikely]]
            history_.before(r);
        role_.before(r);
        r.wire.on = this;
        limit_.enter(r.wire_size());
        try {
            if (state_ == state::ready && !queue_.is_parked()) [[likely]] {
                write(r, asking);
            } else {
                enqueue(r, asking);
            }
        } catch (const std::bad_alloc&) {
            not_taken(r);
            throw;
        }
    }
    /// The same for a request that is_question().
    void submit_question(request& r, bool asking);
    /// Whether this many plain requests, of `bytes` bytes together, may be added.
    [[nodiscard, gnu::always_inline]] bool is_open_to(std::size_t commands, std::size_t bytes) const noexcept {
        return state_ == state::ready && !queue_.is_parked() && !role_.needs_tracking() &&
               limit_.open_to(backlog() + commands - 1, bytes);
    }
    /// Adds one of them. False: there is no room for it.
    [[nodiscard, gnu::always_inline]] bool add_plain(request& r) noexcept {
        const std::size_t size = r.bytes().size();
        if (mux_.is_full() || !out_.try_copy(r.bytes())) return false;
        mux_.add_in_room(&r, size, protocol::entry_kind::plain);
        limit_.enter(size);
        if (const auto& info = *r.facts().info; !info.has(command_flags::readonly))
            has_published_ = info.id == command_id::spublish;
        mark();
        return true;
    }
    /// For many of them. Nothing else may use the connection until close_sink().
    [[nodiscard]] plain_sink open_sink(protocol::entry_kind kind) noexcept {
        mark();
        return {mux_.begin_fill(kind), out_.free()};
    }
    /// Returns what was added.
    protocol::multiplexer<request>::amount close_sink(const plain_sink& sink) noexcept {
        const auto added = mux_.end_fill(sink.entries());
        out_.commit(added.bytes);
        limit_.enter(added.bytes);
        if (sink.only_publishes()) has_published_ = true;
        return added;
    }
    /// Has all plain requests tracked.
    void track_plain() noexcept;
    /// The same for at least this one.
    void track_plain(const request& one) noexcept;
    /// See multiplexer::track_overdue().
    io::time_point track_overdue(io::time_point now) noexcept;
    /// Whether check_after_rest() must be called before a command is written. If the connection already has something
    /// to write, it need not be checked.
    [[nodiscard]] bool may_have_ended() noexcept { return !marked_ && (has_rested() || role_.is_due(used_at_)); }
    /// Whether nothing was submitted for a while; from now on, this is false. A thread that is busy with other
    /// connections does not notice the end of this one. look_for_end() finds it before a command is lost.
    [[nodiscard]] bool has_rested() noexcept {
        const auto now = context_.called_at();
        return now - std::exchange(used_at_, now) > connection_context::rest;
    }
    /// If nothing is in flight, and the peer has closed the connection, closes it here, too. Costs a system call.
    void look_for_end();
    /// The same, and the checks that are due: ask_if_unchecked(), and that of the role.
    void check_after_rest();
    /// Whether the two requests before this one were given up, too, and have no reply yet. Requires that it is in
    /// flight.
    [[nodiscard]] bool follows_given_up(const request& r) const noexcept;
    /// Whether most of the latest requests in flight have much more time than this one. Then its timeout says little.
    [[nodiscard]] bool has_unusually_little_time(const request& r) const noexcept;
    /// Whether the socket has taken all of it. May wait for the write of another thread. Requires that it is in flight.
    [[nodiscard]] bool has_sent(const request& r) noexcept {
        out_.count_written();
        return mux_.unsent(r.position) == 0;
    }
    /// The tracked requests of users that were written, or are about to be, and have no reply.
    [[nodiscard]] std::vector<request*> tracked_in_flight() const;
    /// Also for a transaction of which only MULTI was written; for others, once for each reply. Requires track_plain().
    template <class Use>
    void for_each_in_flight(Use use) const {
        for (auto position = mux_.front(); position != next(); ++position) {
            request* const r = mux_.owner_at(position);
            if (r != nullptr && r->is_from_user()) use(*r);
        }
    }
    /// The same, and for those that wait here or for room. Tracks them first.
    template <class Use>
    void for_each_request(Use use) {
        track_plain();
        for_each_in_flight(use);
        limit_.for_each_waiting(use);
        queue_.for_each(use);
    }
    /// The request was given up, and its reply will be discarded. Returns whether the node may still run it.
    bool abandon(request& r) noexcept;
    /// From now on, submitted requests wait here until unpark(), since the node may have been replaced.
    void park() noexcept { queue_.park(parked_by::owner); }
    /// The server is of no use to the client, but its address may lead to another one next time. The connection is
    /// closed after all replies have arrived, and the next command reconnects. If a session has it, it is spent() from
    /// now on. Called while a reply is handled.
    void renew() noexcept {
        if (!ready()) return;
        if (held_) {
            spent_ = true;
        } else {
            queue_.park(parked_by::renewal);
        }
    }
    /// If the name of the server has several addresses, this one is tried last next time.
    void avoid_address() noexcept { connector_.avoid_address(); }
    /// Whether it is closed after its last reply, because of renew().
    [[nodiscard]] bool awaits_renewal() const noexcept { return queue_.is_parked(parked_by::renewal); }
    /// The same for any reason. What is submitted now goes to the next connection.
    [[nodiscard]] bool awaits_replacement() const noexcept { return queue_.awaits_replacement(); }
    /// The same as renew() if its address is known to lead to another server now, or if no messages reach this one.
    /// Called when no reply is on the stack. Requires ready().
    void leave_server(const error& why);
    /// Another server has replaced that of this connection. If this one is silent, a write that it still runs is
    /// probably lost, and counts as a lost reply. Requires ready().
    void supersede() noexcept {
        track_plain();
        is_superseded_ = true;
        distrusts_writes_ = suspected();
    }
    [[nodiscard]] bool is_superseded() const noexcept { return is_superseded_; }
    /// The session may go on, but must close the connection with end_for_renewal() when it leaves it.
    [[nodiscard]] bool spent() const noexcept { return spent_ || handshake_.may_get_more(); }
    /// It is spent() because of renew(), and not only because another handshake may get more.
    [[nodiscard]] bool is_at_useless_server() const noexcept { return spent_; }
    /// Closes the connection. If that is because of renew(), and the name of the server has several addresses, this one
    /// is tried last next time.
    void end_for_renewal() noexcept;
    /// The server has sent an error after which it closes the connection.
    [[nodiscard]] bool has_had_last_reply() const noexcept { return queue_.is_parked(parked_by::last_reply); }
    void unpark() { unpark(parked_by::owner); }
    /// A command has been sent, and its reply has not been read.
    [[nodiscard]] bool awaits_reply() const noexcept {
        return !mux_.empty() && (mux_.sent(mux_.at_front(0)) || out_.is_being_written());
    }
    /// Sends what is queued, as far as the socket accepts it. Requires that the connection was removed from the
    /// flush_queue.
    void flush_marked() noexcept {
        before_flush();
        out_.flush();
    }
    /// The same, but usually releases the lock while it writes. The connection may be destroyed meanwhile.
    void flush_marked(std::unique_lock<std::mutex>& lock) noexcept {
        before_flush();
        out_.flush(lock);
    }
    /// The latency of the next write is measured, and reported to node_events::measured().
    void measure_latency() noexcept { latency_.want(); }
    /// The same, in place of a measurement in progress.
    void measure_latency_again() noexcept { latency_.restart(); }
    /// Whether the node is so busy that what is queued may wait for more: see protocol::write_delay.
    [[nodiscard]] bool write_can_wait() const noexcept;
    /// Instead of flush_marked(). The connection returns to the flush_queue with its next command or reply.
    void delay_write() noexcept {
        marked_ = false;
        out_.delay();
    }
    [[nodiscard]] bool delays_write() const noexcept { return out_.is_delayed(); }

    /// Whether a thread may read this connection directly: it is ready, no other thread reads it, and the event loop
    /// has nothing to write to it.
    [[nodiscard, gnu::always_inline]] bool can_read_directly() const noexcept {
        // A confirmed write may wait for the WAIT of another connection.
        return state_ == state::ready && (out_.empty() || out_.is_about_to_be_sent()) && socket_.can_read_directly() &&
               (asks_replicas_ == nullptr || !mux_.empty());
    }
    [[nodiscard]] bool is_read_directly() const noexcept { return socket_.is_read_directly(); }
    /// A user's command has had no reply in time: see protocol::liveness::timed_out().
    void timed_out(io::time_point counts_from) noexcept {
        if (ready()) liveness_.timed_out(counts_from);
    }
    /// What the server says about this connection: see node_events::ask_about(). Requires suspected().
    void answered(liveness_check::answer said) noexcept { liveness_.answered(said); }
    /// Sends a PING, and further commands only after its reply. If the server closes the connection then, the commands
    /// are probably the reason.
    void ask_first() { liveness_.ask_first(); }
    /// The same if the peer has not answered for three times config::ping_interval, as after a pause of the process.
    /// If the connection is dead, the commands are then known not to have run.
    void ask_if_unchecked(io::time_point now) {
        if (ready() && !queue_.is_parked() && liveness_.is_unchecked(now)) [[unlikely]]
            ask_first();
    }

    struct direct_read {
        std::shared_ptr<connection> owner;  ///< nullptr if the engine keeps the connection
        std::optional<io::transfer> got;    ///< nullopt: the connection has ended for lack of memory
        bool is_for_buffer = false;
    };
    /// Blocks without the lock until data arrives or a short time has passed. Call take_data() next.
    [[nodiscard]] direct_read read_directly(std::unique_lock<std::mutex>& lock);
    /// Processes the data. False if none has arrived. Requires read.got.
    bool take_data(const direct_read& read);

    using ended_by = clients::ended_by;
    /// Closes the connection, with a reset if a write has no reply, and returns its requests to the engine, in order.
    /// The next submit() reconnects.
    void fail(const error& why, ended_by whom = ended_by::client) noexcept;
    /// For cancellation, close() and disconnect(), which must not lose the element of a pop.
    [[nodiscard]] pop_ending& ending() noexcept { return ending_; }
    /// Returns the requests that wait for the connection, so that they can go to other nodes. Those that are only for
    /// this node stay.
    void give_back(const error& why);
    /// Whether requests wait for it that could use the shared connection instead.
    [[nodiscard]] bool has_queued_detour() const noexcept;
    /// Whether such a request is for a slot that another node serves by now.
    [[nodiscard]] bool has_queued_for_other_node() const noexcept;
    /// See request_writer for these two.
    [[nodiscard]] bool forget_scripts_before(const request& r) noexcept { return writer_.forget_scripts_before(r); }
    [[nodiscard]] bool whole_script_failed(const request& r, std::string_view error) {
        return writer_.whole_script_failed(r, error);
    }
    [[nodiscard]] bool has_sent_script(std::string_view digest) const noexcept {
        return writer_.has_sent_script(digest);
    }
    /// The error to report for this call of a script: see protocol::known_scripts::explain().
    [[nodiscard]] std::string_view explain_script_error(const request& r, std::string_view error) {
        return writer_.explain_script_error(r, error);
    }
    /// Whether a session or a connection_lease owns the connection, even between its commands.
    void hold(bool held) noexcept { held_ = held; }
    [[nodiscard]] bool held() const noexcept { return held_; }
    /// What an exclusive connection is for. Only those for calls count towards config::max_exclusive_connections.
    enum class purpose : std::uint8_t { calls, probes, side_channel };
    /// Called before it connects.
    void keep_for(purpose what, std::uint64_t number_in_pool) noexcept {
        purpose_ = what;
        number_in_pool_ = number_in_pool;
    }
    [[nodiscard]] std::uint64_t number_in_pool() const noexcept { return number_in_pool_; }
    [[nodiscard]] purpose kept_for() const noexcept { return purpose_; }
    [[nodiscard]] bool is_for_probes() const noexcept { return purpose_ == purpose::probes; }
    [[nodiscard]] bool is_in_side_channel() const noexcept { return purpose_ == purpose::side_channel; }
    /// Too high if the server was busy when it was measured.
    [[nodiscard]] io::clock::duration round_trip() const noexcept { return liveness_.round_trip(); }
    /// The ID that the server has given to the connection (CLIENT ID); 0: unknown, as in RESP2.
    [[nodiscard]] std::int64_t client_id() const noexcept { return handshake_.client_id(); }
    /// See io::stream::own_address(). Requires ready().
    [[nodiscard]] std::string own_address() const;
    /// The result of its handshake. Requires ready().
    [[nodiscard]] const handshaker& greeting() const noexcept { return handshake_; }
    [[nodiscard]] role_guard& role() noexcept { return role_; }
    [[nodiscard]] const role_guard& role() const noexcept { return role_; }
    [[nodiscard]] io::time_point ready_at() const noexcept { return record_.ready_at(); }
    /// The position of the oldest command without a reply.
    [[nodiscard]] std::uint64_t oldest() const noexcept { return mux_.front(); }
    /// The position that the next command will get.
    [[nodiscard]] std::uint64_t next() const noexcept { return mux_.front() + mux_.size(); }
    /// Whether the connection receives the announcements of its sentinel.
    [[nodiscard]] bool hears() const noexcept { return ready() && handshake_.subscribed(); }
    /// Changes when a connection attempt starts, and when a connection ends.
    [[nodiscard]] std::uint64_t generation() const noexcept { return socket_.generation(); }
    /// Continues with the requested credentials.
    /// @param generation  that of the request for them
    void authorize(std::uint64_t generation, const result<credentials>& answer) noexcept;
    /// The credentials have changed: requests the new ones.
    void authenticate_again() { handshake_.authenticate_again(); }
    /// A session has ended. Authenticates again if the credentials have changed during the session.
    void catch_up() noexcept;
    /// Sends a command whose reply is ignored. Requires ready().
    void tell(std::string_view bytes);
    /// Closes the connection without reporting an error. Requires that it has no requests.
    void close() noexcept;

    // --- for confirmed writes ---

    /// nullptr removes the listener.
    void set_replica_listener(replica_listener* who) noexcept { asks_replicas_ = who; }
    [[nodiscard]] replica_listener* replicas_asked_by() const noexcept { return asks_replicas_; }
    /// Whether a command that is written now follows all requests that were submitted.
    [[nodiscard]] bool has_written_all() const noexcept { return ready() && !queue_.is_parked() && queue_.empty(); }
    [[nodiscard]] write_history& history() noexcept { return history_; }
    /// Writes a command of that listener. Requires has_written_all().
    void ask_replicas(std::string_view bytes);
    /// The reply to the last of them is not due before `until`.
    /// @param wake_at  when to send a PING behind it
    void last_question_blocks(io::time_point until, std::optional<io::time_point> wake_at) noexcept {
        liveness_.begin_block({.position = next() - 1, .until = until, .wake_at = wake_at}, io::clock::now());
    }

    // --- for watched_connections ---

    /// There is data, or the connection has ended.
    void arrived() { socket_.arrived(); }
    /// Waits in the event loop again.
    void leave_watch() noexcept { socket_.leave_watch(); }
    void watch_writable(bool wanted) noexcept { socket_.watch_writable(wanted); }

    // --- for the client-side cache ---

    /// Whether the server tracks keys for this connection and sends invalidations.
    [[nodiscard]] bool tracks() const noexcept { return tracking_.active(); }
    /// Processes data that has arrived, without blocking. Does nothing while a thread reads the connection directly.
    /// @param most_reads  other connections wait meanwhile
    void look(int most_reads = reads_in_a_row);
    /// Asks whether the server is there, and still serves this key's slot. Requires tracks().
    void probe(std::string_view key);

    // --- for push listeners ---

    /// For a new connection, which then has no other users. Its loss is only reported to the listener, and says nothing
    /// about the node. nullptr removes the listener before the connection is closed.
    void set_listener(push_listener* who) noexcept { pushes_.set_listener(who); }
    [[nodiscard]] bool has_listener() const noexcept { return pushes_.has_listener(); }
    /// Whether its listener is no monitor.
    [[nodiscard]] bool has_subscriptions() noexcept { return has_listener() && pushes_.listener().subscribes(); }
    /// Also after the listener was removed.
    [[nodiscard]] bool is_listener_only() const noexcept { return pushes_.is_dedicated(); }
    /// Connects now, unless the connection is ready or connecting.
    void open() {
        if (state_ == state::idle) dial(dial_time::soon);
    }
    /// Writes a command of the listener, with the next flush(). Requires ready().
    void say(std::string_view bytes);
    /// Stops reading until resume(). Data that arrives waits in the socket.
    void pause() noexcept { socket_.pause(); }
    void resume();
    [[nodiscard]] bool paused() const noexcept { return socket_.paused(); }
    [[nodiscard]] int protocol() const noexcept { return handshake_.protocol(); }
    [[nodiscard]] protocol::server_version server() const noexcept { return handshake_.server(); }

    // --- for its parts ---

    /// Whether it is the one that all commands for the node share.
    [[nodiscard]] bool is_common() const noexcept { return !reading_only_ && !exclusive_ && !is_listener_only(); }
    /// Tells the engine if the last plain write since the last call was SPUBLISH. It knows of tracked ones.
    void report_plain_write() {
        if (std::exchange(has_published_, false)) [[unlikely]]
            context_.node_listener().publishes(*this);
    }
    /// The attempt to connect has failed. True: an idle connection has given up its place, and another attempt has
    /// begun.
    [[nodiscard]] bool dial_with_more_room(routing::shortage what) noexcept;
    /// The server has refused the handshake.
    void refused(const error& why);
    /// Replicas of a cluster need READONLY, and so do single ones that would redirect reads: see
    /// handshake_settings::wants_redirect. Sentinels do not know it.
    [[nodiscard]] bool sends_readonly() const noexcept {
        return reading_only_ && !context_.uses_sentinel() && context_.settings().replicas.empty() &&
               !context_.is_sentinel(node_);
    }
    [[nodiscard]] bool wants_tracking() const noexcept {
        return context_.cache() != nullptr && is_common() && !context_.is_sentinel(node_) &&
               !withholds(command_id::client_caching) && !withholds(command_id::pttl);
    }
    /// Whether the node would close the connection at this question of the client.
    [[nodiscard]] bool withholds(command_id question) const noexcept {
        return context_.connect_state_of(node_).questions.withholds(question, io::clock::now());
    }
    /// The socket has reached the node: begins the handshake.
    void greet() { handshake_.begin(); }
    /// There is something to send: joins the flush_queue.
    [[gnu::always_inline]] void mark() noexcept {
        if (marked_) return;
        marked_ = true;
        dirty_.push_back(*this);
        liveness_.watch();
    }
    /// Writes the requests that wait, unless there is another reason.
    void unpark(parked_by reason);
    /// Writes the queued requests if they may go, or asks the question for which they wait. Requires ready().
    void go_on_with_queue();
    /// The reply to ask_first().
    void first_reply(reply_view reply);
    void pass_on_refusal(std::string_view text);
    /// Reads what has arrived, and waits for more.
    void on_readable();
    /// Requires request_queue::awaits_replies(), and that all replies have arrived.
    void after_replies();
    /// The connection fails. Its requests are retried as after any lost connection.
    void no_memory() noexcept;
    /// Calls no_memory() if there is no memory for `work`.
    template <class Work>
    void or_fail(Work work) noexcept {
        try {
            work();
        } catch (const std::bad_alloc&) {
            no_memory();
        }
    }
    /// The error for commands whose socket has failed.
    [[nodiscard]] static error lost_by(std::error_code ec) noexcept;

  private:
    static constexpr int reads_in_a_row = 16;  // then other connections get their turn

    // not_dialled: did not connect, since the node has just refused the same credentials, or has been down for long.
    // The attempt fails in a moment. dialling: the connector is at work, and then the handshaker.
    enum class state : std::uint8_t { idle, not_dialled, dialling, ready };

    // Whether an attempt keeps the pause after the last failure: always, only in a long outage, or never.
    enum class dial_time : std::uint8_t { after_pause, soon, at_once };

    // The beginning and the end.
    void dial(dial_time when) noexcept;
    void dial_due(io::time_point now);
    void dial_takes_long();
    [[nodiscard]] std::string why_not_ready() const;
    void became_ready();
    void greet_again();
    void dial_again() noexcept;
    void ended(std::error_code ec) noexcept;
    [[nodiscard]] bool blame_question(io::time_point now) noexcept;
    void shut_down() noexcept;
    // The connector and the liveness_check share one timer, since only one needs it at a time.
    void on_due(io::time_point now) noexcept override;

    // Requests.
    void before_flush() noexcept {
        marked_ = false;
        if (latency_.is_wanted()) [[unlikely]]
            begin_to_measure();
    }
    void ask_if_too_late(const request& blocking);
    void enqueue(request& r, bool asking);
    void write(request& r, bool asking) {
        if (r.waited.reason != wait_reason::none) [[unlikely]]
            note_end_of_wait(r);
        if (role_.is_replica() && role_.withholds(r)) [[unlikely]] {
            role_.write_in_place_of(r);
        } else if (request_writer::is_needed_for(r, asking)) [[unlikely]] {
            writer_.write(r, asking);
        } else if (!r.borrows() && out_.try_copy(r.bytes())) [[likely]] {
            r.position = mux_.add(&r, r.bytes().size());
        } else {
            r.position = out_.add_large(r);
        }
        r.move_to(request::place::in_flight);
        mark();
        if (context_.report().wants_starts()) [[unlikely]]
            context_.report().sent(r, connector_.peer());
    }
    static void note_end_of_wait(request& r) noexcept;
    [[nodiscard]] bool is_unfit_replica() const noexcept;
    [[nodiscard]] bool has_unanswered_write() noexcept;
    void write_queued() noexcept;
    void write_or_hold(request& r);
    [[nodiscard]] bool goes_alone(const request& r) const noexcept;
    // There was no memory for the request.
    void not_taken(const request& r) noexcept;

    // Replies.
    std::span<char> space() noexcept;
    bool read_what_came(int most_reads);
    bool received_in_silence(std::size_t bytes) noexcept;
    bool read_held();
    bool end_direct_read(const io::transfer& got);
    bool received(std::size_t bytes) noexcept;
    bool parse() noexcept;
    bool take_plain() noexcept;
    bool skip_queued() noexcept;
    void begin_to_measure() noexcept;
    void end_measurement() noexcept;
    void take(reply_view reply);
    // `whose` is nullptr if the request was given up.
    void answer(request* whose, reply_view reply) {
        if (whose == nullptr) return;
        limit_.leave(whose->wire_size());
        if ((distrusts_writes_ || role_.is_replica()) && !reply.is_error() && discards_reply_to(*whose)) [[unlikely]]
            return;
        context_.replied(*whose, reply);
    }
    // True: the reply comes from a former primary and is not used. The request goes on without it.
    [[nodiscard]] bool discards_reply_to(request& r) noexcept;
    void blocking_reply(request* whose, reply_view reply);
    bool begin_text();
    [[nodiscard]] bool awaits_text_for_buffer() const noexcept;
    std::span<char> space_before_buffer() noexcept;
    std::span<char> few_bytes_for_buffer() noexcept;
    bool text_arrived(std::size_t bytes) noexcept;
    void take_text();
    [[nodiscard]] bool get_past_reply();
    void refuse_reply();
    void too_large() noexcept;
    void unreadable(const error& why, const error& whole, bool is_reply) noexcept;

    connection_context& context_;
    std::shared_ptr<void> keep_alive_;  // handlers in the event loop keep the connection alive, and this the context
    flush_queue& dirty_;
    replica_listener* asks_replicas_ = nullptr;
    io::time_point used_at_{};
    std::uint64_t after_given_up_write_ = 0;  // a position
    std::uint64_t number_in_pool_ = 0;
    endpoint at_;
    routing::node_id node_;
    state state_ = state::idle;
    const bool reading_only_;
    const bool exclusive_;
    bool marked_ = false;  // in the flush_queue
    bool held_ = false;
    bool spent_ = false;
    bool is_superseded_ = false;
    bool distrusts_writes_ = false;
    bool has_published_ = false;  // see report_plain_write()
    purpose purpose_ = purpose::calls;
    bool has_ignored_refusal_ = false;  // of the last attempt, since it was old

    protocol::multiplexer<request> mux_;
    protocol::latency_sample latency_;
    shard_limit limit_;
    request_queue queue_;
    reply_reader in_;
    push_dispatcher pushes_{*this, mux_};
    connection_socket socket_{*this, context_};
    send_buffer out_{*this, context_, mux_, socket_, limit_};
    connector connector_{*this, context_, *this, socket_};
    connection_record record_{*this, context_, mux_, out_};
    role_guard role_{*this, context_, out_};
    cache_tracking tracking_{*this, context_, out_};
    write_history history_{*this, context_, mux_, out_, queue_};
    request_writer writer_{*this, context_, liveness_, mux_, out_, queue_, record_, tracking_};
    handshaker handshake_{*this, context_, mux_, socket_, out_, writer_.transactions()};
    liveness_check liveness_{*this, context_, *this, mux_, out_, queue_, handshake_, pushes_};
    pop_ending ending_{*this, context_, writer_.blocking(), in_, out_};
};

}  // namespace valkeyxx::clients
