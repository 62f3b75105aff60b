// Lets other threads post to the event loop of a client, as long as the client exists.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <type_traits>
#include <utility>

#include "io/context.hpp"
#include "io/system/system.hpp"

#include <valkeyxx/detail/after_fork.hpp>

namespace valkeyxx::clients {

class loop_inbox : public std::enable_shared_from_this<loop_inbox> {
  public:
    explicit loop_inbox(io::context& loop) noexcept : loop_{&loop} {}

    /// Runs `piece` in the event loop, unless the client is gone by then. Can be called by any thread. If this throws
    /// std::bad_alloc, `piece` is destroyed while the inbox is locked.
    template <class Piece>
    void post(Piece piece) {
        if (is_inherited()) return;
        const std::lock_guard lock{mutex_};
        if (loop_ == nullptr) return;
        ++pending_;
        try {
            io::post(*loop_, in_loop(std::move(piece)));
        } catch (...) {
            --pending_;
            throw;
        }
    }
    /// The same, also if memory cannot be allocated now. For the few pieces that must arrive: see io::post_made().
    template <class Piece>
    void post_surely(const Piece& piece) noexcept {
        static_assert(std::is_nothrow_copy_constructible_v<Piece>);
        if (is_inherited()) return;
        const std::lock_guard lock{mutex_};
        if (loop_ == nullptr) return;
        ++pending_;
        io::post_made(*loop_, [&] { return in_loop(piece); });
    }
    /// Whether a piece was posted and has not run yet. If so, threads that wait for a command must run the event loop.
    [[nodiscard]] bool has_pending() const noexcept { return pending_.load(std::memory_order_relaxed) != 0; }
    /// The client is being destroyed. When this returns, nothing more is posted to its event loop.
    void leave() noexcept {
        const std::lock_guard lock{mutex_};
        loop_ = nullptr;
    }

  private:
    template <class Piece>
    auto in_loop(Piece piece) {
        return [self = this->shared_from_this(), piece = std::move(piece)]() mutable {
            --self->pending_;
            if (!self->is_inherited() && !self->left()) piece();
        };
    }
    // In a forked child, the work belongs to the parent, and the mutex may stay locked.
    [[nodiscard]] bool is_inherited() const noexcept {
        return detail::is_forked_child() && io::system::process_id() != process_;
    }
    bool left() {
        const std::lock_guard lock{mutex_};
        return loop_ == nullptr;
    }

    std::mutex mutex_;  // only for this class; locked after any engine's
    io::context* loop_;
    std::atomic<int> pending_ = 0;
    std::int64_t process_ = io::system::process_id();
};

}  // namespace valkeyxx::clients
