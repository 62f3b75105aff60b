// One connection, by TCP or a Unix socket, with or without TLS. Asio connects and waits for the socket; data is read
// and written directly.
//
// Reads and writes call recv and send on Asio's socket. They queue and allocate nothing, and one wake-up reads
// everything that has arrived: see decision 005.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <boost/asio/generic/stream_protocol.hpp>

#include "io/address.hpp"
#include "io/context.hpp"
#include "io/lookup.hpp"
#include "io/mutex.hpp"
#include "io/system/system.hpp"
#include "io/tcp_options.hpp"
#include "io/tls.hpp"
#include "io/transfer.hpp"

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/result.hpp>

namespace valkeyxx::io {

/// Not thread-safe: calls must not overlap, except where noted. This includes calls from handlers in the event loop.
class stream {
  public:
    using address = io::address;

    explicit stream(context& loop) : socket_{loop} {}
    stream(const stream&) = delete;
    stream& operator=(const stream&) = delete;
    ~stream() { close(); }

    /// The address of an endpoint that needs no look-up: a numeric address or a Unix socket. nullopt for a host name or
    /// an invalid socket path.
    static std::optional<address> address_of(const endpoint& at);
    /// The other way: such as "10.0.0.7". Requires a result of resolve().
    static std::string numeric_host(const address& of);
    /// The 4 or 16 bytes of a numeric address; empty for a host name.
    static std::string numeric_bytes(const std::string& host);
    /// Resolves a host on another thread. `done` is called once, from the event loop, also after close(). close() does
    /// not wait for the look-up.
    void resolve(const endpoint& at, std::function<void(std::error_code, std::vector<address>)> done);
    /// Connects to one address. May be called again after a failed attempt, or during one. `done` is called once, from
    /// the event loop; after close() or another connect(), it gets `operation_canceled`. Programs that this process
    /// starts do not inherit the socket.
    void connect(const address& to, std::function<void(std::error_code)> done);
    /// Call this after connect() has succeeded, before any function below.
    void connected(const tcp_options& how);

    /// Encrypts everything from here on. Call shake_hands() next. @param node  the server as the user wrote it
    result<void> encrypt(tls_context& with, const endpoint& node);
    /// Call this again after each wait that it requests, until it is done or has failed.
    tls_progress shake_hands() { return tls_->shake_hands(); }

    /// Lets read_blocking() block in the kernel, for at most `slice` at a time. Without this call it does not block.
    /// Returns whether the stream has such reads, which that of the simulation has not.
    bool allow_blocking(std::chrono::milliseconds slice);

    transfer read(std::span<char> into) noexcept;
    [[gnu::always_inline]] transfer write(std::string_view bytes) noexcept {
        return end_write(send(begin_write(bytes)));
    }
    /// The three steps of write(). send() may overlap with all calls but other writes and close().
    [[nodiscard, gnu::always_inline]] std::string_view begin_write(std::string_view bytes) noexcept {
        return tls_ ? tls_->encrypt(bytes) : bytes;
    }
    [[nodiscard, gnu::always_inline]] transfer send(std::string_view begun) const noexcept {
        return begun.empty() ? transfer{} : system::send(fd_, begun);
    }
    [[gnu::always_inline]] transfer end_write(const transfer& sent) noexcept {
        return tls_ ? tls_->count_sent(sent) : sent;
    }
    /// Whether write_gathered() may be called. TLS needs a copy of what it encrypts anyway.
    [[nodiscard]] bool gathers() const noexcept { return !tls_; }
    /// Writes the pieces one after the other, with one system call. Ignores those after the 64th.
    transfer write_gathered(std::span<const std::string_view> pieces) const noexcept;
    /// After a write() that took only a part, the next one must begin with the same bytes, up to this number: they may
    /// already be encrypted.
    [[nodiscard]] std::size_t promised() const noexcept { return tls_ ? tls_->pending() : 0; }
    /// Like read(), but waits for up to `slice`, unless may_hold_more(). Meanwhile it unlocks `held`, and a thread that
    /// locks it may write or call interrupt().
    [[gnu::always_inline]] transfer read_blocking(std::span<char> into, std::mutex& held) noexcept {
        if (tls_) return tls_->read_blocking(into, slice_, held);
        held.unlock();
        const transfer got = system::receive_blocking(fd_, into, slice_);
        io::lock(held);
        return got;
    }

    /// The peer has closed the connection, or its sending direction. Some systems only tell once its data is read.
    [[nodiscard]] bool has_ended() const noexcept { return system::has_ended(fd_); }
    /// The same, or there is such data.
    [[nodiscard]] bool may_have_ended() const noexcept { return system::may_have_ended(fd_); }
    /// The address and port of this end, as in CLIENT LIST. Empty for a Unix socket.
    [[nodiscard]] std::string own_address() const;
    /// For a socket_watch.
    [[nodiscard]] int socket() const noexcept { return fd_; }
    /// The next read() may return data although the socket is not readable.
    [[nodiscard]] bool may_hold_more() const noexcept { return tls_ && tls_->may_hold_more(); }
    /// Reads only that. Requires may_hold_more().
    transfer read_held(std::span<char> into) noexcept { return tls_->read_held(into); }

    /// Calls `ready(error_code)` once, from the event loop, when read() may have a result.
    template <class Handler>
    void wait_readable(Handler&& ready) {
        if (may_hold_more()) {
            boost::asio::post(socket_.get_executor(),
                              [ready = std::forward<Handler>(ready)]() mutable { ready(boost::system::error_code{}); });
            return;
        }
        socket_.async_wait(boost::asio::socket_base::wait_read, std::forward<Handler>(ready));
    }
    template <class Handler>
    void wait_writable(Handler&& ready) {
        socket_.async_wait(boost::asio::socket_base::wait_write, std::forward<Handler>(ready));
    }

    /// Tells the peer that nothing more is written; reading goes on. A thread may be in read_blocking().
    void end_sending() noexcept;
    /// Shuts down both directions, which wakes a thread in read_blocking(). The socket stays open until close().
    void interrupt() noexcept;
    /// Call this before close(), so that nothing more is sent. The peer may still read what it has received.
    void reset() const noexcept { system::reset_connection(fd_); }
    /// Cancels waits, shuts down the connection and closes the socket. No thread may be in read_blocking(). Do not call
    /// this in a forked child: the connection belongs to the parent.
    void close() noexcept;

  private:
    using protocol = boost::asio::generic::stream_protocol;
    using asio_socket = boost::asio::basic_stream_socket<protocol, context::executor_type>;

    [[nodiscard]] std::error_code open(const protocol& of);
    void fail_later(std::function<void(std::error_code)> done, std::error_code why);
    void connect_locally(const address& to, std::function<void(std::error_code)> done);

    asio_socket socket_;
    std::shared_ptr<lookup> lookup_;
    int fd_ = -1;
    std::unique_ptr<tls_layer> tls_;
    std::chrono::milliseconds slice_{};
};

}  // namespace valkeyxx::io
