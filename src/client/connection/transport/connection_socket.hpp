// The socket of a connection, and the three ways to wait for its data: in the event loop, among the watched_connections
// of a background thread, or in a blocking read by the thread that needs the reply (a direct read).
//
// Everything here requires the engine's lock. Only read_directly() releases it, while it blocks.
#pragma once

#include <cassert>
#include <cstdint>
#include <memory>
#include <mutex>
#include <new>
#include <optional>
#include <span>
#include <utility>

#include "client/connection/connection_context.hpp"
#include "io/forward.hpp"

#include <valkeyxx/error.hpp>

namespace valkeyxx::clients {

class connection;

/// user: closed by disconnect(), which does not mean that the node has failed.
enum class ended_by : std::uint8_t { client, server, user };

class connection_socket {
  public:
    connection_socket(connection& owner, connection_context& context) noexcept;
    connection_socket(const connection_socket&) = delete;
    connection_socket& operator=(const connection_socket&) = delete;
    ~connection_socket();

    /// Creates a stream that is not connected yet.
    void open();
    /// Handlers that are still in the event loop do nothing from now on. Requires !is_read_directly().
    void close() noexcept;
    [[nodiscard]] bool is_open() const noexcept { return stream_ != nullptr; }
    [[nodiscard]] io::stream& stream() const noexcept {
        assert(is_open());
        return *stream_;
    }
    /// Changes with open() and close().
    [[nodiscard]] std::uint64_t generation() const noexcept { return generation_; }

    /// A handler for the event loop, which keeps the connection alive. It calls `work` under the lock, unless the
    /// stream has been closed. If there is no memory for `work`, the connection fails.
    template <class Work>
    [[nodiscard]] auto handler(Work work) {
        return [self = shared(), generation = generation_, work](auto... results) {
            const connection_context::turn turn{self->context_};
            if (!self->goes_on(generation)) return;
            try {
                work(std::move(results)...);
            } catch (const std::bad_alloc&) {
                self->no_memory();
            }
        };
    }

    // --- waiting for data ---

    /// Leads to connection::on_readable(). Replaces a wait that is still pending: each one leads to the next, so two
    /// would never end.
    void await_readable() noexcept;
    [[nodiscard]] bool awaits_readable() const noexcept { return awaits_readable_; }
    /// Data that arrives waits in the socket.
    void pause() noexcept { paused_ = true; }
    /// Returns whether it was paused. The caller has to read, or to wait again.
    bool resume() noexcept { return std::exchange(paused_, false); }
    [[nodiscard]] bool paused() const noexcept { return paused_; }
    /// Whether a read is allowed that does not block.
    [[nodiscard]] bool may_read() const noexcept { return !read_directly_ && !paused_; }

    // --- for watched_connections ---

    /// There is data, or the connection has ended.
    void arrived();
    /// Waits in the event loop again.
    void leave_watch() noexcept;
    void watch_writable(bool wanted) noexcept;

    // --- direct reads ---

    /// Allows them, if the stream does.
    void allow_blocking();
    [[nodiscard, gnu::always_inline]] bool can_read_directly() const noexcept {
        return !read_directly_ && blocking_allowed_ && !paused_;
    }
    [[nodiscard]] bool is_read_directly() const noexcept { return read_directly_; }
    /// Blocks without the lock until data arrives or a short time has passed. Check has_deferred_failure() afterwards.
    io::transfer read_directly(std::span<char> free, std::unique_lock<std::mutex>& lock) noexcept;

    /// The stream cannot be closed during a direct read. The thread that reads lets the connection fail afterwards.
    struct deferred_failure {
        std::shared_ptr<connection> owner;  ///< a closed client does not keep its connections
        error why;
        ended_by whom;
    };
    /// Ends the direct read. Only the first reason is kept.
    void defer_failure(const error& why, ended_by whom) noexcept;
    [[nodiscard]] bool has_deferred_failure() const noexcept { return failure_.has_value(); }
    [[nodiscard]] deferred_failure take_deferred_failure() noexcept { return *std::exchange(failure_, std::nullopt); }

  private:
    // Shares the ownership of the connection.
    [[nodiscard]] std::shared_ptr<connection_socket> shared();
    // Whether a handler in the event loop belongs to the current stream. Always false in a forked child.
    [[nodiscard]] bool goes_on(std::uint64_t generation) const noexcept {
        return generation == generation_ && !context_.inherited();
    }
    void no_memory() noexcept;
    bool join_watch() noexcept;
    void unwatch() noexcept;

    connection& owner_;
    connection_context& context_;
    std::unique_ptr<io::stream> stream_;
    std::uint64_t generation_ = 0;  // counts streams: handlers of earlier ones are ignored
    std::uint64_t waits_ = 0;       // counts waits for data: handlers of earlier ones are ignored
    std::uint32_t watched_ = 0;     // place in watched_connections; 0: none
    bool awaits_readable_ = false;
    bool read_directly_ = false;  // a thread is in read_directly()
    bool blocking_allowed_ = false;
    bool paused_ = false;
    std::optional<deferred_failure> failure_;
};

}  // namespace valkeyxx::clients
