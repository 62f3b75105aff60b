// One TCP connection: two streams of bytes on their way through a network that may delay, split, hold or lose them.
//
//   client:  write() -> up.wire -> ... -> up.arrived -> node
//   node:    reply() -> down.wire -> ... -> down.arrived -> read()
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "io/stream.hpp"
#include "machine/machine.hpp"
#include "network/listener.hpp"
#include "network/session.hpp"

namespace valkeyxx::simulation {

class network;

class link final : public std::enable_shared_from_this<link> {
  public:
    using waiter = task<boost::system::error_code>;

    /// @param number  among the connections of the run
    link(network& net, listener& server, std::size_t window, std::uint64_t number);

    // The client's end.
    io::transfer read(std::span<char> into) noexcept;
    io::transfer write(std::string_view bytes) noexcept;
    void await_readable(waiter ready);
    void await_writable(waiter ready);
    /// For a simulated thread.
    void wait_readable_until(time_point deadline);
    /// After these times the kernel ends a dead connection, if network::settings::kernel_timeouts is set. 0: never.
    void set_timeouts(duration keepalive, duration unacknowledged) noexcept;
    /// The client can still read.
    void end_sending_by_client() noexcept;
    void close_by_client() noexcept;
    /// The same, but the client's kernel sends nothing again. What is under way, or was held up on the way, arrives.
    void reset_by_client() noexcept;
    [[nodiscard]] std::string client_address() const { return "10.9.9.9:" + std::to_string(number_); }

    // The server's end.
    /// The process reads all there is, into its session's `unread`.
    void read_by_server();
    void reply(std::string_view bytes);
    /// The process closes the connection, or its kernel does so for it. What it has sent before still arrives.
    void close_by_server();
    /// The machine is gone without a word.
    void vanish();
    [[nodiscard]] bool open_at_server() const noexcept { return server_open_; }
    /// Bytes that the process has, or could have, and has not dealt with.
    [[nodiscard]] std::size_t unanswered() const noexcept { return up_.arrived.size() + session_.unread.size(); }
    [[nodiscard]] bool ended_by_server() const noexcept { return down_.ended; }
    /// The client has closed, or ended its sending side, and everything it sent before has arrived.
    [[nodiscard]] bool ended_by_client() const noexcept { return up_.ended; }
    server_session& state() noexcept { return session_; }
    [[nodiscard]] const server_session& state() const noexcept { return session_; }

    // Faults.
    /// Nothing gets through any more, in neither direction, and nobody is told.
    void go_dead();
    /// Somebody on the way keeps what it is given, also after the client has closed, until let_go().
    void hold_up() noexcept { held_up_ = true; }
    void let_go();
    /// Somebody on the way tells the client that the connection is dead.
    void tell_dead();
    /// Somebody on the way resets the client's end, and passes on what it has got at let_go(). The server is not told.
    void reset_by_firewall();
    /// The next request is cut off in the middle, and the connection with it.
    void cut_next_request() noexcept { cut_request_ = true; }
    /// The next reply is lost, or all but its beginning, and the connection with it.
    void cut_next_reply() noexcept { cut_reply_ = true; }
    void disarm() noexcept { cut_request_ = cut_reply_ = false; }
    /// The way is free again: what was held up goes on.
    void resume();

    [[nodiscard]] listener& server() const noexcept { return server_; }
    [[nodiscard]] bool dead() const noexcept { return dead_ && client_open_; }
    [[nodiscard]] bool usable() const noexcept { return client_open_ && server_open_ && !dead_; }
    /// The client still has it, but it has ended, or a fault of its own has met it or is about to.
    [[nodiscard]] bool broken() const noexcept {
        return client_open_ && (!server_open_ || dead_ || held_up_ || cut_request_ || cut_reply_ || severed_);
    }
    /// Bytes are on their way, or a command waits at the server.
    [[nodiscard]] bool in_use() const noexcept { return !up_.wire.empty() || !down_.wire.empty() || unanswered() != 0; }
    [[nodiscard]] bool open_at_client() const noexcept { return client_open_; }
    [[nodiscard]] bool was_reset_by_client() const noexcept { return is_reset_; }
    [[nodiscard]] std::uint64_t number() const noexcept { return number_; }

    // What the client could have read.
    /// The bytes that the server has sent so far.
    [[nodiscard]] std::size_t replied() const noexcept { return replied_; }
    /// When the first `bytes` of them were in the client's socket; nullopt: never, or only after it was closed.
    /// Requires network::settings::notes_arrivals.
    [[nodiscard]] std::optional<time_point> arrival_of(std::size_t bytes) const;

  private:
    struct pipe {
        std::string wire;          // on its way
        std::string arrived;       // to be read
        std::size_t read = 0;      // of `arrived`
        std::size_t stalled = 0;   // of `wire`: has come to the cut and waits there
        time_point last{};         // when the last segment arrives
        bool end_stalled = false;  // so does the end of the stream
        bool ended = false;        // the end has arrived
        bool was_reset = false;    // that end is no orderly one
    };

    io::transfer take(std::string_view bytes) noexcept;
    void send(pipe& p, std::string_view bytes);
    void send_packet();
    void segment(pipe& p, std::size_t size);
    void send_end(pipe& p);
    void arrive(pipe& p, std::size_t size);
    void arrive_end(pipe& p);
    void deliver(pipe& p, std::size_t size);
    void deliver_end(pipe& p);
    [[nodiscard]] bool readable() const noexcept { return down_.ended || !client_open_ || !down_.arrived.empty(); }
    void wake_readers() noexcept;
    void end_by_keepalive();
    void end_by_kernel_after(duration time);
    [[nodiscard]] std::size_t room() const noexcept;
    [[nodiscard]] bool stuck() const noexcept;
    void wake(waiter& who) noexcept;
    void abort(waiter& who) noexcept;

    network& net_;
    listener& server_;
    std::size_t window_;
    std::uint64_t number_;
    pipe up_;
    pipe down_;
    waiter readable_;
    waiter writable_;
    wakeup has_news_;  // for a thread that reads without the event loop
    duration keepalive_{};
    duration unacknowledged_{};
    std::size_t replied_ = 0;
    std::size_t paced_ = 0;                                     // bytes of replies that wait for network::next_packet()
    std::vector<std::pair<std::size_t, time_point>> arrivals_;  // so many bytes had reached the client by then
    server_session session_;
    bool client_open_ = true;
    bool server_open_ = true;
    bool dead_ = false;
    bool held_up_ = false;
    bool cut_request_ = false;
    bool severed_ = false;  // by that: what the client writes until it hears of it is lost
    bool cut_reply_ = false;
    bool is_reset_ = false;  // by the client
};

}  // namespace valkeyxx::simulation
