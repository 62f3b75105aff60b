// The connection to one node, shared by all commands for it. It connects when first needed and reconnects after it was
// lost.
//
// Everything here requires the engine's lock. Only read_directly() releases it, while it blocks.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <new>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <boost/intrusive/slist.hpp>

#include "base/bytes.hpp"
#include "client/connection/connection_context.hpp"
#include "client/connection/plain_io.hpp"
#include "client/connection/push_listener.hpp"
#include "client/connection/reply_source.hpp"
#include "client/connection/request.hpp"
#include "client/connection/retired.hpp"
#include "client/connection/shard_limit.hpp"
#include "io/address.hpp"
#include "io/forward.hpp"
#include "resp/decoder.hpp"
#include "resp/long_string.hpp"
#include "resp/skipper.hpp"
#include "session/borrowed_parts.hpp"
#include "session/client_cache.hpp"
#include "session/connect_sequence.hpp"
#include "session/handshake.hpp"
#include "session/known_scripts.hpp"
#include "session/liveness.hpp"
#include "session/multiplexer.hpp"
#include "session/proxy_dialogue.hpp"
#include "session/write_delay.hpp"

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
                         public reply_source,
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
    [[nodiscard]] bool reading() const noexcept { return reading_only_; }
    [[nodiscard]] bool exclusive() const noexcept { return exclusive_; }
    [[nodiscard]] bool ready() const noexcept { return state_ == state::ready; }
    /// Whether the node has left the oldest command unanswered for config::suspect_after, and has sent nothing else.
    [[nodiscard]] bool suspected() const noexcept { return life_.suspected(); }
    /// The number of requests that are queued or in flight, including those that were given up, but without the
    /// client's own commands.
    [[nodiscard]] std::size_t backlog() const noexcept { return mux_.requests() + queued_.size() - queued_questions_; }
    [[nodiscard]] bool connecting() const noexcept { return state_ != state::idle && state_ != state::ready; }
    [[nodiscard]] std::size_t in_flight() const noexcept {
        return state_ == state::ready ? mux_.size() - mux_.withdrawn() : 0;
    }
    [[nodiscard]] std::size_t queued() const noexcept {
        return queued_.size() - static_cast<std::size_t>(std::count(queued_.begin(), queued_.end(), nullptr));
    }
    /// Bytes that have not been passed to the socket yet.
    [[nodiscard]] std::size_t queued_bytes() const noexcept { return lent_.size() + out_.size(); }
    /// Requests that were written and are not in the node's tally yet.
    [[nodiscard]] std::uint64_t untold_requests() const noexcept { return requests() - told_requests_; }
    /// Whether users' commands were written since the connection became ready, apart from those that were refused.
    [[nodiscard]] bool has_carried_commands() const noexcept { return ready() && requests() > without_effect_; }
    /// The server has refused a user's command without running it.
    void count_refusal() noexcept { ++without_effect_; }
    /// Whether there is room for the request, and no other request waits for it. False if the request exceeds the limit
    /// by itself: see shard_limit::takes().
    [[nodiscard]] bool has_room(const request& r) const noexcept { return limit_.open_to(backlog(), r.bytes().size()); }
    [[nodiscard]] shard_limit& limit() noexcept { return limit_; }
    [[nodiscard]] const shard_limit& limit() const noexcept { return limit_; }
    /// Whether the connection has no requests and no listener.
    [[nodiscard]] bool unused() const noexcept { return mux_.empty() && queued_.empty() && listener_ == nullptr; }

    /// Takes over the request. The next flush() sends it. If this throws std::bad_alloc, request::place says where the
    /// request is.
    void submit(request& r, bool asking) {
        if (may_have_ended() && !exclusive_) [[unlikely]]
            look_for_end();
        r.wire.on = this;
        limit_.enter(r.bytes().size());
        try {
            if (state_ == state::ready && parked_ == 0) [[likely]] {
                write(r, asking);
            } else {
                enqueue(r, asking);
            }
        } catch (const std::bad_alloc&) {
            not_taken(r);
            throw;
        }
    }
    /// Whether this many plain requests, of `bytes` bytes together, may be added to a sink.
    [[nodiscard]] bool is_open_to(std::size_t commands, std::size_t bytes) const noexcept {
        return state_ == state::ready && parked_ == 0 && limit_.open_to(backlog() + commands - 1, bytes);
    }
    /// Nothing else may use the connection until close_sink().
    [[nodiscard]] plain_sink open_sink(sessions::entry_kind kind) noexcept {
        mark();
        return {mux_.begin_fill(kind), out_.free().first(std::min(out_.room(), longest_copied))};
    }
    /// Returns what was added.
    sessions::multiplexer<request>::amount close_sink(const plain_sink& sink) noexcept {
        const auto added = mux_.end_fill(sink.entries());
        out_.commit(added.bytes);
        limit_.enter(added.bytes);
        return added;
    }
    /// Has all plain requests tracked.
    void track_plain() noexcept;
    /// The same if the deadline of a single command has passed. Returns the next such deadline; max(): there is none.
    io::time_point track_overdue(io::time_point now) noexcept;
    /// Whether look_for_end() must be called before a command is written. If the connection already has something to
    /// write, it need not be checked.
    [[nodiscard]] bool may_have_ended() noexcept { return !marked_ && has_rested(); }
    /// Whether nothing was submitted for a while; from now on, this is false. A thread that is busy with other
    /// connections does not notice the end of this one. look_for_end() finds it before a command is lost.
    [[nodiscard]] bool has_rested() noexcept {
        const auto now = context_.called_at();
        return now - std::exchange(used_at_, now) > connection_context::rest;
    }
    /// If nothing is in flight, and the peer has closed the connection, closes it here, too. Costs a system call.
    void look_for_end();
    /// The request was given up, and its reply will be discarded. Returns whether the node may still run it.
    bool abandon(request& r) noexcept;
    /// From now on, submitted requests wait here until unpark(), since the node may have been replaced.
    void park() noexcept { parked_ |= by_owner; }
    /// The server is of no use to the client, but its address may lead to another one next time. The connection is
    /// closed after all replies have arrived, and the next command reconnects. If a session has it, it is spent() from
    /// now on. Called while a reply is handled.
    void renew() noexcept {
        if (!ready()) return;
        if (held_) {
            spent_ = true;
        } else {
            parked_ |= by_renewal;
        }
    }
    /// The session may go on, but must close the connection with end_for_renewal() when it leaves it.
    [[nodiscard]] bool spent() const noexcept { return spent_ || may_get_more(); }
    /// Closes the connection. If that is because of renew(), and the name of the server has several addresses, this one
    /// is tried last next time.
    void end_for_renewal() noexcept;
    /// The server has sent an error after which it closes the connection.
    [[nodiscard]] bool has_had_last_reply() const noexcept { return (parked_ & by_last_reply) != 0; }
    void unpark() { unpark(by_owner); }
    /// A command has been sent, and its reply has not been read.
    [[nodiscard]] bool awaits_reply() const noexcept { return !mux_.empty() && mux_.sent(mux_.at_front(0)); }
    /// Sends what is queued, as far as the socket accepts it. Requires that the connection was removed from the
    /// flush_queue.
    void flush_marked() noexcept {
        marked_ = false;
        flush();
    }
    /// Whether the node is so busy that what is queued may wait for more: see sessions::write_delay.
    [[nodiscard]] bool write_can_wait() const noexcept;
    /// Instead of flush_marked(). The connection returns to the flush_queue with its next command or reply.
    void delay_write() noexcept {
        marked_ = false;
        delayed_ = true;
    }
    [[nodiscard]] bool delays_write() const noexcept { return delayed_; }

    /// Whether a thread may read this connection directly: it is ready, has nothing left to write, and no other thread
    /// waits for it.
    [[nodiscard, gnu::always_inline]] bool can_read_directly() const noexcept {
        return state_ == state::ready && out_.empty() && !read_directly_ && blocking_allowed_ && !paused_;
    }
    [[nodiscard]] bool is_read_directly() const noexcept { return read_directly_; }
    using doubt_by = sessions::liveness::doubt_by;
    /// The connection is closed unless a sign of life follows within config::connect_timeout. Otherwise the client
    /// would use a connection forever whose peer hangs or is gone.
    /// @param from  when that time begins; may be in the future
    void doubt(doubt_by whom, io::time_point from) noexcept;
    /// Sends a PING, and further commands only after its reply. If the server closes the connection then, the commands
    /// are probably the reason.
    void ask_first();
    /// The server is working on the commands of this connection, or has paused its clients. Withdraws a doubt that only
    /// the client's own commands have raised.
    void reassure() noexcept { life_.reassure(); }
    /// Blocks without the lock until data arrives or a short time has passed, then processes the data. False if none
    /// arrived.
    bool read_directly(std::unique_lock<std::mutex>& lock);

    /// user: closed by disconnect(), which does not mean that the node has failed.
    enum class ended_by : std::uint8_t { client, server, user };
    /// Closes the connection and returns its requests to the engine, in order. The next submit() reconnects.
    void fail(const error& why, ended_by whom = ended_by::client) noexcept;
    /// Returns the requests that wait for the connection, so that they can go to other nodes. Those that are only for
    /// this node stay.
    void give_back(const error& why);
    /// The server does not know the script of this request: it has lost all that were sent before the request.
    void forget_scripts_before(const request& r) noexcept { scripts_.lost(r.wire.position); }
    /// The error to report for this call of a script: see sessions::known_scripts::explain().
    [[nodiscard]] std::string_view explain_script_error(const request& r, std::string_view error);
    /// Whether a session or a connection_lease owns the connection, even between its commands.
    void hold(bool held) noexcept { held_ = held; }
    [[nodiscard]] bool held() const noexcept { return held_; }
    /// The ID that the server has given to the connection (CLIENT ID); 0: unknown, as in RESP2.
    [[nodiscard]] std::int64_t client_id() const noexcept { return client_id_; }
    /// The position of the oldest command without a reply.
    [[nodiscard]] std::uint64_t oldest() const noexcept { return mux_.front(); }
    [[nodiscard]] progress progress_now() const noexcept override;
    /// The position that the next command will get.
    [[nodiscard]] std::uint64_t next() const noexcept { return mux_.front() + mux_.size(); }
    /// Whether the connection receives the announcements of its sentinel.
    [[nodiscard]] bool hears() const noexcept { return ready() && hears_; }
    /// Changes when a connection attempt starts, and when a connection ends.
    [[nodiscard]] std::uint64_t generation() const noexcept { return generation_; }
    /// Continues with the requested credentials.
    /// @param generation  that of the request for them
    void authorize(std::uint64_t generation, const result<credentials>& answer) noexcept;
    /// The credentials have changed: requests the new ones.
    void authenticate_again();
    /// A session has ended. Authenticates again if the credentials have changed during the session.
    void catch_up() noexcept;
    /// Sends a command whose reply is ignored. Requires ready().
    void tell(std::string_view bytes);
    /// Closes the connection without reporting an error. Requires that it has no requests.
    void close() noexcept;

    // --- for watched_connections ---

    /// There is data, or the connection has ended.
    void arrived();
    /// Waits in the event loop again.
    void leave_watch() noexcept;
    void watch_writable(bool wanted) noexcept;

    // --- for the client-side cache ---

    /// Whether the server tracks keys for this connection and sends invalidations.
    [[nodiscard]] bool tracks() const noexcept { return kept_reads_ != nullptr; }
    /// Processes data that has arrived, without blocking. Does nothing while a thread reads the connection directly.
    void look();
    /// Asks whether the server is there, and still serves this key's slot. Requires tracks().
    void probe(std::string_view key);

    // --- for push listeners ---

    /// nullptr removes the listener. The connection is kept while it has one.
    /// @param dedicated  the connection has no other users. Its loss is only reported to the listener, and says nothing
    ///                   about the node
    void set_listener(push_listener* who, bool dedicated) noexcept {
        listener_ = who;
        listener_only_ = dedicated;
    }
    [[nodiscard]] bool has_listener() const noexcept { return listener_ != nullptr; }
    [[nodiscard]] bool is_listener_only() const noexcept { return listener_only_; }
    /// Connects now, unless the connection is ready or connecting.
    void open() {
        if (state_ == state::idle) dial(true);
    }
    /// Writes a command of the listener, with the next flush(). Requires ready().
    void say(std::string_view bytes);
    /// Stops reading until resume(). Data that arrives waits in the socket.
    void pause() noexcept { paused_ = true; }
    void resume();
    [[nodiscard]] bool paused() const noexcept { return paused_; }
    [[nodiscard]] int protocol() const noexcept { return protocol_; }

  private:
    static constexpr std::size_t read_chunk = 16384;  // bytes; a read has at least so much room
    static constexpr std::size_t longest_copied = sessions::borrowed_parts::longest_copied;
    static constexpr std::size_t kept_buffer = 262144;  // bytes; an idle connection releases larger buffers

    // The requests of a connection that ends.
    class casualties {
      public:
        explicit casualties(std::size_t most) noexcept;
        void add(casualty one) noexcept;
        void tell(connection_context& context, const connection_end& how) noexcept;

      private:
        std::vector<casualty> listed_;
        // Used if there is no memory for `listed_`. They only record whether a request was sent.
        boost::intrusive::list<request> sent_;
        boost::intrusive::list<request> unsent_;
    };

    // turned_away: did not connect, since the node has just refused the same credentials. The attempt fails in a
    // moment.
    enum class state : std::uint8_t { idle, turned_away, dialling, encrypting, authorizing, handshaking, ready };

    // Reasons why requests wait although the connection is ready.
    static constexpr std::uint8_t by_owner = 1;
    static constexpr std::uint8_t by_transaction = 2;
    static constexpr std::uint8_t by_renewal = 4;
    static constexpr std::uint8_t by_question = 8;
    static constexpr std::uint8_t by_greeting = 16;
    static constexpr std::uint8_t by_last_reply = 32;  // the server is about to close the connection
    static constexpr std::uint8_t to_be_replaced = by_renewal | by_greeting | by_last_reply;

    // Whether the server allows MULTI and EXEC: see connection_transaction.cpp.
    enum class transactions : std::uint8_t { untried, begun, running, allowed };

    // Whether a handler in the event loop belongs to the current stream. Always false in a forked child.
    [[nodiscard]] bool goes_on(std::uint64_t generation) const noexcept;
    // If there is no memory for `work`, the connection fails. Its requests are retried as after any lost connection.
    template <class Work>
    void or_fail(Work work) noexcept {
        try {
            work();
        } catch (const std::bad_alloc&) {
            no_memory();
        }
    }
    void no_memory() noexcept;
    void dial(bool at_once) noexcept;
    void dial_next(std::error_code last);
    void watch_dial() noexcept;
    void dial_due(io::time_point now);
    void report_connect_result(const error& why, io::time_point now);
    [[nodiscard]] bool was_of_use(const error& why, io::time_point now) const noexcept;
    [[nodiscard]] bool through_proxy() const noexcept;
    [[nodiscard]] std::string named_proxy() const;
    void ask_proxy();
    void talk_to_proxy();
    void dialled();
    void connected_to_node();
    void agree_on_tls();
    void greet();
    void shake_hands(const credentials& with);
    void say_auth(const credentials& with);
    void auth_reply(reply_view reply);
    [[nodiscard]] error refusal(const error& why) const;
    void send_handshake(const sessions::handshake::round& round);
    void handshake_reply(reply_view reply);
    void became_ready();
    void tell_ready();
    void tell_end() noexcept;
    // The number of all requests that were ever written.
    [[nodiscard]] std::uint64_t requests() const noexcept { return mux_.front() + mux_.size() - not_requests_; }
    void write_queued() noexcept;
    void write_or_hold(request& r);
    void unpark(std::uint8_t reason);

    void enqueue(request& r, bool asking);
    // Empties the queue. Returns its requests in the order of their submission.
    [[nodiscard]] std::vector<request*> take_queued() noexcept;
    // There was no memory for the request.
    void not_taken(const request& r) noexcept;
    void write(request& r, bool asking) {
        if (asking || r.facts().how >= handling::blocks || !r.room.counted) [[unlikely]] {
            write_specially(r, asking);
        } else if (copy_out(r.bytes())) [[likely]] {
            r.wire.position = mux_.add(&r, r.bytes().size());
        } else {
            write_large(r);
        }
        r.move_to(request::place::in_flight);
        mark();
    }
    // False: it needs write_large().
    [[gnu::always_inline]] bool copy_out(std::string_view request) noexcept {
        return request.size() <= longest_copied && out_.append_if_room(request);
    }
    void mark() {
        if (marked_) return;
        marked_ = true;
        dirty_.push_back(*this);
        if (!life_.watched()) [[unlikely]]
            begin_watch();
    }
    void flush() noexcept;
    void time_write() noexcept;
    // Called after each read of the event loop.
    void review_delay() noexcept;
    void write_specially(request& r, bool asking);
    void write_large(request& r);
    void write_failed(std::error_code why) noexcept;
    void write_lent();
    void end_loan() noexcept;
    // Whether the socket would get the output buffer as it is, if it were written now.
    [[nodiscard]] bool may_write_at_once() const noexcept;
    void write_at_once() noexcept;
    // A request that may not have been sent completely is about to end.
    void give_back_bytes() noexcept;
    void give_back_lent() noexcept;
    void write_asking();
    void write_blocking(request& r, bool asking);
    // The command that blocks and is in flight; nullptr: there is none, or it was given up.
    [[nodiscard]] request* blocking_request() const noexcept;
    void last_id_reply(reply_view reply);
    void blocking_reply(request* whose, reply_view reply);
    void check_blocking(io::time_point now);
    void write_script(request& r);
    void write_once(request& r);
    void write_transaction(request& r);
    void begin_first_transaction(request& r);
    void multi_reply(request* whose, reply_view reply);
    void give_up_first_transaction(reply_view multi);
    void exec_reply(reply_view reply);
    void end_first_transaction(transactions found);
    [[nodiscard]] bool in_first_transaction() const noexcept { return (parked_ & by_transaction) != 0; }
    // Adds a command of the connection itself, which the node's tally does not count.
    void add_own(std::size_t bytes, sessions::entry_kind kind) {
        mux_.add(nullptr, bytes, kind);
        ++not_requests_;
    }
    void write_cached(request& r, bool asking);
    bool withdraw(request& r) noexcept;
    void close_gaps() noexcept;
    void set_abandoned_bytes(std::size_t bytes) noexcept;
    // Only replicas of a cluster, and single ones, need READONLY. Sentinels do not know it.
    [[nodiscard]] bool sends_readonly() const noexcept {
        return reading_only_ && !context_.of_service() && !context_.is_sentinel(node_);
    }
    [[nodiscard]] bool is_common() const noexcept { return !reading_only_ && !exclusive_ && !listener_only_; }
    void begin_tracking();
    void end_tracking(const error& why);
    void caching_reply(reply_view reply);
    void cached_reply(reply_view reply) noexcept;
    void expiry_reply(reply_view reply);
    // Replaces a wait that is still pending: each one leads to the next, so two would never end.
    void await_readable() noexcept;
    bool join_watch() noexcept;
    void unwatch() noexcept;
    void await_writable() noexcept;
    [[nodiscard]] std::span<char> space_for_rest();
    void on_readable();
    bool read_what_came();
    bool parse() noexcept;
    void take(reply_view reply);
    // `whose` is nullptr if the request was given up.
    void answer(request* whose, reply_view reply) {
        if (whose == nullptr) return;
        limit_.leave(whose->bytes().size());
        context_.replied(*whose, reply);
    }
    bool take_plain() noexcept;
    void tell_life();
    bool taken_by_listener(reply_view reply);
    std::span<char> space() noexcept;
    bool received(std::size_t bytes) noexcept;
    io::transfer block_for(std::span<char> free, std::unique_lock<std::mutex>& lock) noexcept;
    bool end_direct_read(const io::transfer& got);
    bool begin_text();
    bool text_arrived(std::size_t bytes) noexcept;
    void take_text();
    void too_large() noexcept;
    void unreadable(const error& why, const error& whole, bool is_reply) noexcept;
    // Whether the unread data begins with a push, which is no reply to a command.
    [[nodiscard]] bool push_has_begun() const noexcept { return in_.view().starts_with('>'); }
    [[nodiscard]] bool get_past_reply();
    void refuse_reply();
    [[nodiscard]] static error lost_by(std::error_code ec) noexcept;
    void ended(std::error_code ec) noexcept;
    void shut_down() noexcept;
    void begin_watch();
    void look_for_life(io::time_point now);
    void rest(io::time_point now);
    // Whether the handshake was incomplete, and it is time for another one, also if the connection is in constant use.
    [[nodiscard]] bool may_get_more() const noexcept {
        return incomplete_ && io::clock::now() - ready_at_ >= greets_again_after_;
    }
    void replace();
    void greet_again();
    void ask_for_life(io::time_point now);
    [[nodiscard]] bool others_can_answer() const noexcept;
    void silent(io::time_point now, bool replaceable);
    void dial_takes_long();
    [[nodiscard]] std::string why_not_ready() const;
    void on_due(io::time_point now) noexcept override;

    connection_context& context_;
    io::time_point used_at_{};
    std::shared_ptr<void> keep_alive_;  // handlers in the event loop keep the connection alive, and this the context
    flush_queue& dirty_;
    routing::node_id node_;
    endpoint at_;

    std::unique_ptr<io::stream> stream_;
    resp::decoder decoder_;
    std::optional<resp::skipper> skipper_;   // while a reply above the limits is skipped
    std::optional<resp::long_string> text_;  // while a long string is read: see connection_text.cpp
    sessions::multiplexer<request> mux_;
    std::unique_ptr<sessions::proxy_dialogue> proxy_;  // until the proxy has connected to the node
    std::optional<sessions::handshake> handshake_;
    std::optional<credentials> newer_;  // new credentials, for use after the session
    base::bytes in_;
    std::size_t came_ = 0;      // bytes of the last read
    bool life_untold_ = false;  // data has arrived, and the listener was not notified
    base::bytes out_;
    sessions::borrowed_parts borrowed_;  // of `out_`, until the next write
    // What is left to send of a large request, in its owner's memory. It is sent before `out_`. Meanwhile `writing_`
    // holds back the rest.
    std::string_view lent_;
    bool lends_ = false;            // a large request is being sent from there
    bool waits_for_lent_ = false;   // until the socket accepts more of it
    bool blocked_by_lent_ = false;  // blocking_allowed_ must be set again afterwards
    std::error_code unwritable_;    // why nothing more can be written; the socket reports it only once
    shard_limit limit_;
    std::size_t abandoned_bytes_ = 0;   // in out_, of commands that were given up; at most its size
    std::vector<request*> queued_;      // submitted before the connection was ready; null: given up
    std::size_t queued_questions_ = 0;  // how many of them are the client's own commands
    sessions::connect_sequence<io::address> connect_;
    sessions::liveness life_;
    sessions::write_delay delay_;

    std::uint32_t watched_ = 0;     // place in watched_connections; 0: none
    std::uint64_t generation_ = 0;  // counts streams: handlers of earlier ones are ignored
    std::uint64_t tries_ = 0;       // counts addresses: handlers of earlier ones are ignored
    std::uint64_t waits_ = 0;       // counts waits for data: handlers of earlier ones are ignored
    io::time_point ready_at_{};
    io::time_point reply_due_{};  // of a command that blocks; max(): it has no limit
    std::optional<io::time_point> overdue_since_;
    io::clock::duration greets_again_after_{};  // for may_get_more(); grows while the handshakes stay incomplete
    std::uint64_t first_request_ = 0;           // the position of the first one on this stream
    state state_ = state::idle;
    bool marked_ = false;   // in the flush_queue
    bool delayed_ = false;  // delay_write() has left data in `out_`
    bool reading_ = false;  // waiting until the socket is readable
    bool writing_ = false;  // waiting until the socket is writable
    std::uint8_t parked_ = 0;
    transactions transactions_ = transactions::untried;
    bool read_directly_ = false;  // a thread is in block_for()
    bool blocking_allowed_ = false;
    bool paused_ = false;
    bool listener_only_ = false;
    const bool reading_only_;
    const bool exclusive_;
    bool held_ = false;
    bool spent_ = false;
    bool hears_ = false;
    bool asks_first_ = false;         // PING before the first command: see ask_first()
    bool answered_first_ = false;     // the server has answered the PING of ask_first()
    bool incomplete_ = false;         // a new connection may get what the server has refused to this one for the moment
    bool outdated_ = false;           // the credentials have changed since they were requested
    std::uint64_t not_requests_ = 0;  // entries of mux_ that are no requests: handshakes, ASKING and others
    // Of requests(): those of earlier streams, the client's own, and those that the server has refused.
    std::uint64_t without_effect_ = 0;
    std::uint64_t told_requests_ = 0;  // already counted in the node's tally
    std::optional<error> doomed_;  // fail() was called while a thread was in block_for(): that thread calls it again
    ended_by doomed_by_ = ended_by::client;
    std::shared_ptr<connection> doomed_self_;  // until then: a closed client does not keep its connections
    sessions::known_scripts scripts_;
    push_listener* listener_ = nullptr;
    int protocol_ = 0;
    std::int64_t client_id_ = 0;
    std::vector<std::function<void()>> after_transaction_;  // writes that must not become part of a transaction

    // A read whose reply is being cached, or a probe. It has not got all replies yet.
    struct kept_read {
        sessions::client_cache::ticket ticket;  // 0: a probe, or the reply is not to be cached any more
        io::time_point asked;
        std::uint16_t slot;
        std::size_t replies_due;  // of the kind `expiry`
    };
    std::unique_ptr<std::deque<kept_read>> kept_reads_;  // nullptr: the server does not track keys
};

}  // namespace valkeyxx::clients
