// The limits on commands in progress on one connection, and the queue of those that wait. They prevent a shard that
// does not respond from using up the limits of the whole client.
#pragma once

#include <cstddef>

#include <boost/intrusive/list.hpp>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

/// The connection knows the number of its commands. Their bytes are counted here.
class shard_limit {
  public:
    using queue = boost::intrusive::list<request>;

    shard_limit(std::size_t most_commands, std::size_t most_bytes) noexcept
        : most_commands_{most_commands}, most_bytes_{most_bytes}, open_to_{most_commands} {}

    /// Whether one more command of `size` bytes may be added to `commands` others. False if requests wait for room.
    [[nodiscard]] bool open_to(std::size_t commands, std::size_t size) const noexcept {
        return commands < open_to_ && bytes_ + size <= most_bytes_;
    }
    /// The same for the next one in the queue. A command of any size may be added if there is no other.
    /// @param elsewhere  bytes for the same shard that are not counted here
    [[nodiscard]] bool takes(std::size_t commands, std::size_t size, std::size_t elsewhere) const noexcept {
        return commands < most_commands_ && (commands == 0 || bytes_ + elsewhere + size <= most_bytes_);
    }

    void set(std::size_t most_commands, std::size_t most_bytes) noexcept {
        most_commands_ = most_commands;
        most_bytes_ = most_bytes;
        restrict(restricted_);
    }

    void enter(std::size_t bytes) noexcept { bytes_ += bytes; }
    void leave(std::size_t bytes) noexcept { bytes_ -= bytes; }
    void leave_all() noexcept { bytes_ = 0; }
    [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }

    /// While this is set, open_to() is false, so that each request is tracked and comes to the node_gate.
    void restrict(bool on) noexcept {
        restricted_ = on;
        open_to_ = on || !waiting_.empty() ? 0 : most_commands_;
    }

    /// The waiting requests, in the order of their submission.
    [[nodiscard]] const queue& waiting() const noexcept { return waiting_; }
    template <class Use>
    void for_each_waiting(Use use) {
        for (request& r : waiting_) use(r);
    }
    [[nodiscard]] request& next() noexcept { return waiting_.front(); }
    [[nodiscard]] std::size_t waiting_bytes() const noexcept { return waiting_bytes_; }
    /// Whether the waiting requests that belong to no pipeline fit into the limits, with one more of this size.
    [[nodiscard]] bool has_few_separate_calls(std::size_t size) const noexcept {
        return separate_ < most_commands_ && separate_bytes_ + size <= most_bytes_;
    }
    void enqueue(request& r) noexcept;
    void dequeue(request& r) noexcept;

  private:
    std::size_t most_commands_;
    std::size_t most_bytes_;
    std::size_t open_to_;  // commands; 0 while requests wait, or while it is restricted
    std::size_t bytes_ = 0;
    queue waiting_;
    std::size_t waiting_bytes_ = 0;
    std::size_t separate_ = 0;
    std::size_t separate_bytes_ = 0;
    bool restricted_ = false;
};

}  // namespace valkeyxx::clients
