// The limits on commands in progress in a client, by number and by bytes, and the queue of those that wait for
// admission. shard_limit does the same for one shard.
#pragma once

#include <cstddef>
#include <utility>

#include <boost/intrusive/list.hpp>

#include "client/connection/request.hpp"
#include "routing/nodes/shard_reserve.hpp"

namespace valkeyxx::clients {

class admission {
  public:
    using queue = boost::intrusive::list<request>;

    /// @param for_shards  a part of the limits is a routing::shard_reserve
    admission(std::size_t most_commands, std::size_t most_bytes, bool for_shards = false) noexcept
        : most_commands_{most_commands},
          most_bytes_{most_bytes},
          unreserved_commands_{most_commands},
          unreserved_bytes_{most_bytes},
          open_to_{most_commands},
          freely_open_to_{most_commands} {
        if (for_shards) reserve_for_shards();
    }
    /// From now on, a part of the limits is a routing::shard_reserve.
    void reserve_for_shards() noexcept {
        unreserved_commands_ = most_commands_ - routing::shard_reserve::of(most_commands_);
        unreserved_bytes_ = most_bytes_ - routing::shard_reserve::of(most_bytes_);
        review();
    }

    /// Whether one more command of `size` bytes may start immediately. False if others wait.
    [[nodiscard]] bool open_to(std::size_t size) const noexcept {
        return commands_ < open_to_ && bytes_ + size <= most_bytes_;
    }
    /// The same for several commands of `size` bytes together.
    [[nodiscard]] bool open_to(std::size_t commands, std::size_t size) const noexcept {
        return commands_ + commands <= open_to_ && bytes_ + size <= most_bytes_;
    }
    /// The same, without the reserve.
    [[nodiscard]] bool freely_open_to(std::size_t commands, std::size_t size) const noexcept {
        return commands_ + commands <= freely_open_to_ && bytes_ + size <= unreserved_bytes_;
    }
    /// Whether so many more would need the reserve, if there is one.
    [[nodiscard]] bool needs_reserve(std::size_t commands, std::size_t size) const noexcept {
        return (commands_ + commands > unreserved_commands_ && unreserved_commands_ != most_commands_) ||
               (bytes_ + size > unreserved_bytes_ && unreserved_bytes_ != most_bytes_);
    }
    /// The same for the next one in the queue. A command of any size may start if nothing else is in progress.
    [[nodiscard]] bool takes(std::size_t size) const noexcept {
        return bytes_ == 0 || (commands_ < most_commands_ && bytes_ + size <= most_bytes_);
    }
    void enter(std::size_t size) noexcept { enter(1, size); }
    /// Several commands start, of `size` bytes together.
    void enter(std::size_t commands, std::size_t size) noexcept {
        commands_ += commands;
        bytes_ += size;
    }
    void leave(std::size_t size) noexcept { leave(1, size); }
    /// Several commands have ended, of `size` bytes together.
    void leave(std::size_t commands, std::size_t size) noexcept {
        commands_ -= commands;
        bytes_ -= size;
    }
    /// The bytes of commands that were given up count as long as they wait to be sent.
    void abandoned_bytes_changed(std::size_t before, std::size_t now) noexcept { bytes_ += now - before; }
    [[nodiscard]] std::size_t commands() const noexcept { return commands_; }
    [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }

    /// The waiting requests, in the order of their arrival.
    [[nodiscard]] const queue& waiting() const noexcept { return waiting_; }
    [[nodiscard]] queue& waiting() noexcept { return waiting_; }
    [[nodiscard]] request& next() noexcept { return waiting_.front(); }
    /// Whether there is room for the next waiting request.
    [[nodiscard]] bool next_can_go() const noexcept {
        return !waiting_.empty() && !paused_ && takes(waiting_.front().wire_size());
    }
    void enqueue(request& r) noexcept {
        waiting_.push_back(r);
        waiting_bytes_ += r.wire_size();
        review();
    }
    void dequeue(request& r) noexcept {
        waiting_.erase(queue::s_iterator_to(r));
        waiting_bytes_ -= r.wire_size();
        review();
    }
    /// While it is paused, no command may start, and none leaves the queue.
    void set_paused(bool paused) noexcept {
        paused_ = paused;
        review();
    }
    [[nodiscard]] bool is_paused() const noexcept { return paused_; }
    /// Whether it is paused, and would take one more command of `size` bytes after those that wait.
    [[nodiscard]] bool takes_after_pause(std::size_t size) const noexcept {
        const std::size_t bytes = bytes_ + waiting_bytes_;
        return paused_ && (bytes == 0 || (commands_ + waiting_.size() < most_commands_ && bytes + size <= most_bytes_));
    }
    [[nodiscard]] std::size_t waiting_bytes() const noexcept { return waiting_bytes_; }

    /// From now on, no command may start immediately.
    void close() noexcept {
        closed_ = true;
        review();
    }
    /// For a forked child, where no command is in progress. Returns the waiting requests, which belong to the parent.
    [[nodiscard]] queue inherit() noexcept {
        close();
        commands_ = 0;
        return std::exchange(waiting_, queue{});
    }

  private:
    void review() noexcept {
        const bool is_open = waiting_.empty() && !closed_ && !paused_;
        open_to_ = is_open ? most_commands_ : 0;
        freely_open_to_ = is_open ? unreserved_commands_ : 0;
    }

    std::size_t most_commands_;
    std::size_t most_bytes_;
    std::size_t unreserved_commands_;
    std::size_t unreserved_bytes_;
    std::size_t open_to_;         // commands; 0 while requests wait, while paused, and after close()
    std::size_t freely_open_to_;  // the same without the reserve
    std::size_t commands_ = 0;
    std::size_t bytes_ = 0;
    bool closed_ = false;
    bool paused_ = false;
    queue waiting_;
    std::size_t waiting_bytes_ = 0;
};

}  // namespace valkeyxx::clients
