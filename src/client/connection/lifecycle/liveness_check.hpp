// Watches a ready connection of any kind for silence, sends its PINGs, and closes it when that helps or when it is idle
// and not needed. protocol::liveness decides; this class performs the decisions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "client/connection/connection_context.hpp"
#include "client/connection/lifecycle/handshaker.hpp"
#include "client/connection/receiving/push_dispatcher.hpp"
#include "client/connection/sending/request_queue.hpp"
#include "client/connection/sending/send_buffer.hpp"
#include "client/connection/timer_queue.hpp"
#include "protocol/liveness.hpp"
#include "protocol/multiplexer.hpp"
#include "protocol/queue_forecast.hpp"

namespace valkeyxx::clients {

class liveness_check {
  public:
    using answer = protocol::liveness::answer;

    /// @param timer  that of the connection
    liveness_check(connection& owner, connection_context& context, timed& timer,
                   const protocol::multiplexer<request>& mux, send_buffer& out, request_queue& queue,
                   handshaker& handshake, push_dispatcher& pushes) noexcept
        : owner_{owner},
          context_{context},
          timer_{timer},
          mux_{mux},
          out_{out},
          queue_{queue},
          handshake_{handshake},
          pushes_{pushes} {}

    /// Commands are in flight from now on.
    void watch() noexcept {
        if (!life_.watched()) [[unlikely]]
            begin_watch();
    }
    /// A command that blocks has been written.
    struct block {
        std::uint64_t position;
        std::optional<io::time_point> until;    ///< nullopt: it has no limit
        std::optional<io::time_point> wake_at;  ///< see features::blocking_call::attempt
    };
    void begin_block(const block& command, io::time_point now) noexcept;
    [[nodiscard]] bool blocks_unwatched() const noexcept { return block_ && (!block_->until || look_at_ == never); }
    /// It has its reply.
    void end_block() noexcept;
    /// The same if it has this position.
    void end_block_at(std::uint64_t position) noexcept {
        if (block_ && block_->position == position) end_block();
    }

    /// The timer is due.
    void on_due(io::time_point now);
    /// Whether the process has not run when it should have looked. Then what is read now may have arrived long ago.
    [[nodiscard]] bool has_missed_look(io::time_point now) const noexcept { return look_at_ < now - interval(); }

    // See protocol::liveness.
    void heard() noexcept { life_.heard(); }
    void heard_beginning() noexcept { life_.heard_beginning(); }
    bool heard_part(std::size_t bytes) noexcept { return life_.heard_part(bytes); }
    [[nodiscard]] bool suspected() const noexcept { return life_.suspected(); }
    [[nodiscard]] io::time_point silent_since() const noexcept { return life_.silent_since(); }
    [[nodiscard]] io::time_point checked_at() const noexcept { return life_.checked_at(); }
    [[nodiscard]] answer last_answer() const noexcept { return life_.last_answer(); }
    void timed_out(io::time_point counts_from) noexcept;
    void answered(answer said) noexcept { life_.answered(said, io::clock::now()); }
    /// Data was read from a connection that is suspected.
    void look_for_recovery();

    /// See connection::ask_first(). If the connection is not ready, on_ready() does it.
    void ask_first();
    void ask_first_next_time(bool wanted) noexcept { asks_first_ = wanted; }
    void answered_first() noexcept;
    /// That of the handshake, or of the last PING of ask_first().
    [[nodiscard]] io::clock::duration round_trip() const noexcept { return round_trip_; }
    /// Whether the peer has not answered for so long that the connection may be dead without notice.
    [[nodiscard]] bool is_unchecked(io::time_point now) const noexcept;
    void on_ready();

    /// The connection has ended.
    void reset() noexcept;

  private:
    using stake = protocol::liveness::stake;
    static constexpr io::time_point never = io::time_point::max();

    void begin_watch() noexcept;
    void set_timer(io::time_point now) noexcept;
    void ping(io::time_point now);
    void look(io::time_point now);
    void look_at_queue(io::time_point now);
    void rest(io::time_point now);
    void silent(io::time_point now, io::clock::duration late);
    void recovered();
    void close();
    [[nodiscard]] bool has_calls_behind_check() const noexcept;
    [[nodiscard]] bool may_leave(const request& read) const noexcept;
    [[nodiscard]] stake at_stake() const noexcept;
    [[nodiscard]] io::clock::duration interval() const noexcept;
    [[nodiscard]] io::clock::duration between_pings() const noexcept;
    [[nodiscard]] protocol::liveness::situation situation(io::clock::duration late) const noexcept;

    connection& owner_;
    connection_context& context_;
    timed& timer_;
    const protocol::multiplexer<request>& mux_;
    send_buffer& out_;
    request_queue& queue_;
    handshaker& handshake_;
    push_dispatcher& pushes_;
    protocol::liveness life_;
    protocol::queue_forecast forecast_;
    std::optional<block> block_;
    io::time_point look_at_ = never;
    io::time_point ping_at_ = never;
    io::time_point asked_at_{};
    io::clock::duration round_trip_{};
    bool asks_first_ = false;  // PING before the first command of the next stream
    bool has_delayed_ping_ = false;
};

}  // namespace valkeyxx::clients
