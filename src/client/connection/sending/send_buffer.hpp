// The bytes that a connection has not passed to its socket yet. Each of them belongs to an entry of the multiplexer, so
// multiplexer::unwritten() equals size().
//
// A long request, or the `borrowed` value of one, is sent directly from the memory of its owner. If the request ends
// before that, for whatever reason, it is withdrawn, or give_back() copies its rest.
//
// A thread may write without the engine's lock. The bytes stay here, and count as unsent, until it has the lock again.
// Meanwhile others may add bytes, which it sends too, and may even read the replies.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <span>
#include <string_view>
#include <system_error>
#include <utility>

#include "client/connection/connection_context.hpp"
#include "client/connection/request.hpp"
#include "client/connection/sending/unlocked_write.hpp"
#include "client/connection/shard_limit.hpp"
#include "client/connection/transport/connection_socket.hpp"
#include "io/forward.hpp"
#include "protocol/multiplexer.hpp"
#include "protocol/output_queue.hpp"
#include "protocol/write_delay.hpp"

namespace valkeyxx::clients {

class send_buffer {
  public:
    send_buffer(connection& owner, connection_context& context, protocol::multiplexer<request>& mux,
                connection_socket& socket, shard_limit& limit) noexcept;

    [[nodiscard]] std::size_t size() const noexcept { return bytes_.size(); }
    [[nodiscard]] bool empty() const noexcept { return bytes_.empty(); }
    /// The number of all requests that were ever written.
    [[nodiscard]] std::uint64_t requests() const noexcept { return mux_.next() - not_requests_; }

    // --- adding; the functions that return a number return the position in the multiplexer ---

    /// Reserves memory for so many more entries and bytes.
    void reserve(std::size_t entries, std::size_t bytes = 0);
    /// Adds a copy of the bytes, and the entry that gets the result of the request.
    std::uint64_t add(request& r, std::string_view bytes, protocol::entry_kind kind = protocol::entry_kind::request);
    /// The same for a reply that comes before the result.
    std::uint64_t add_part(request& r, std::string_view bytes, protocol::entry_kind kind);
    /// Adds a command of the connection itself, which the node's tally does not count.
    void add_own(std::string_view bytes, protocol::entry_kind kind);
    /// Adds a request that is long, has a borrowed value, or is larger than the free space.
    std::uint64_t add_large(request& r);

    // The caller of these adds the entries to the multiplexer.
    void append(std::string_view bytes) {
        before_growing(bytes.size());
        bytes_.copied().append(bytes);
    }
    [[nodiscard, gnu::always_inline]] bool try_copy(std::string_view request) noexcept {
        return request.size() <= longest_copied && bytes_.copied().append_if_room(request);
    }
    /// Free memory for requests that are short enough to be copied. Fill it, then call commit().
    [[nodiscard]] std::span<char> free() noexcept {
        return bytes_.copied().free().first(std::min(bytes_.copied().room(), longest_copied));
    }
    void commit(std::size_t filled) noexcept { bytes_.copied().commit(filled); }
    /// After std::bad_alloc: removes the bytes at the end that have no entry.
    void drop_incomplete() noexcept { bytes_.cut_to(mux_.unwritten()); }

    // --- sending ---

    /// Sends as much as the socket accepts, and the rest when it is writable again. The connection may fail.
    void flush() noexcept;
    /// The same, but usually releases the lock while it writes. The connection may be destroyed meanwhile.
    void flush(std::unique_lock<std::mutex>& lock) noexcept;
    /// Whether a thread is in that function without the lock.
    [[nodiscard]] bool is_being_written() const noexcept { return unlocked_ != nullptr; }
    /// The same, and the socket will probably take all bytes without a wait in the event loop.
    [[nodiscard]] bool is_about_to_be_sent() const noexcept { return is_being_written() && size() <= longest_copied; }
    /// Waits for the system call of that thread, so that the multiplexer knows exactly what was sent.
    void count_written() noexcept {
        if (is_being_written()) [[unlikely]]
            count_unlocked_write();
    }
    /// Why nothing more can be written, if only the client knows that; otherwise no error.
    [[nodiscard]] std::error_code unwritable() const noexcept { return unwritable_; }

    /// Whether the node is so busy that the bytes may wait for more: see protocol::write_delay.
    [[nodiscard]] bool can_wait() const noexcept { return delay_.waits(mux_.unwritten(), mux_.unanswered()); }
    /// Instead of flush().
    void delay() noexcept { delayed_ = true; }
    [[nodiscard]] bool is_delayed() const noexcept { return delayed_; }
    /// Called after each read of the event loop. Returns whether a write was delayed, and has to be considered again.
    [[nodiscard]] bool review_delay() noexcept {
        if (delay_.is_answered(mux_.front())) delay_.answered(io::clock::now());
        return std::exchange(delayed_, false);
    }

    // --- requests that end early ---

    /// The owner of this entry is about to end, and may not have been sent completely.
    void give_back(const protocol::multiplexer<request>::entry& of) noexcept;
    /// Removes the entries of one request, if none of their bytes have been sent. This leaves a gap.
    [[nodiscard]] bool withdraw(std::uint64_t first, std::uint64_t last) noexcept;
    [[nodiscard]] bool has_many_gaps() const noexcept;
    /// Changes the positions of requests. Requires that all of them are tracked.
    void close_gaps() noexcept;
    /// So many bytes of a request that was given up must still be sent. They count towards the limits until then.
    void abandon(std::size_t bytes) noexcept { set_abandoned(abandoned_ + bytes); }

    /// Shuts down the sending side of the connection. What is added later is not sent.
    void end_sending() noexcept;
    /// The connection has ended. Requires count_written() before its socket was closed.
    void reset() noexcept;

  private:
    static constexpr std::size_t longest_copied = 16384;  // bytes
    // With TLS, a piece that is not copied needs records and system calls of its own.
    static constexpr std::size_t longest_copied_for_tls = 65536;
    static constexpr std::size_t kept_capacity = 262144;  // bytes; an idle connection releases a larger buffer

    // In one flush. Further ones keep the lock, so that other threads cannot add work forever.
    static constexpr int most_unlocked_writes = 3;

    void before_growing(std::size_t more) noexcept {
        if (is_being_written() && bytes_.copied().room() < more) [[unlikely]]
            unlocked_->wait();
    }
    [[nodiscard]] bool can_write_unlocked() const noexcept;
    void count_unlocked_write() noexcept;
    void count_result(unlocked_write& of) noexcept;
    void count_sent(std::size_t bytes) noexcept;
    void before_write() noexcept;
    void time_write() noexcept;
    void write_failed(std::error_code why) noexcept;
    void await_writable() noexcept;
    void append_long(std::string_view bytes);
    [[nodiscard]] io::transfer write_pieces(std::size_t most) noexcept;
    void set_abandoned(std::size_t bytes) noexcept;

    connection& owner_;
    connection_context& context_;
    protocol::multiplexer<request>& mux_;
    connection_socket& socket_;
    shard_limit& limit_;
    protocol::output_queue bytes_;
    unlocked_write* unlocked_ = nullptr;
    std::error_code unwritable_;
    std::size_t abandoned_ = 0;       // in `bytes_`, of commands that were given up; at most its size
    std::uint64_t not_requests_ = 0;  // entries of the multiplexer that are no requests: handshakes, ASKING and others
    protocol::write_delay delay_;
    const bool may_delay_;  // otherwise writes are not timed
    bool delayed_ = false;  // delay() has left data in `bytes_`
    bool writing_ = false;  // waiting until the socket is writable; stays set if it never will be
};

}  // namespace valkeyxx::clients
