// The connections whose data the background thread of a synchronous client awaits itself, without the event loop.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "io/socket_watch.hpp"

namespace valkeyxx::clients {

class connection;

/// Requires the engine's lock, except where noted.
class watched_connections {
  public:
    /// From now on, connections add themselves when they begin to wait for data. @param with  open
    void begin(io::socket_watch& with) noexcept { by_ = &with; }
    /// From now on, all connections wait in the event loop.
    void end() noexcept;
    [[nodiscard]] bool active() const noexcept { return by_ != nullptr; }
    /// Lets the connections read that socket_watch::wait() has found.
    void read(std::span<const std::uint32_t> found);

    /// The event loop has got something to do that should not wait.
    void loop_has_work() noexcept {
        if (by_ == nullptr) return;
        loop_has_work_.store(true);
        by_->wake();
    }
    /// Neither requires the lock.
    [[nodiscard]] bool has_loop_work() const noexcept { return loop_has_work_.load(); }
    bool take_loop_work() noexcept { return has_loop_work() && loop_has_work_.exchange(false); }

    /// Returns the connection's place; 0: it cannot be added.
    [[nodiscard]] std::uint32_t add(connection& who, int socket) noexcept;
    void remove(std::uint32_t place, int socket) noexcept;
    /// The connection waits in the event loop until it can write. It is then told soon, and has to call this again.
    void await_writable(std::uint32_t place, int socket, bool wanted) noexcept {
        if (by_ != nullptr) by_->await_writable(socket, place, wanted);
    }

  private:
    io::socket_watch* by_ = nullptr;
    std::vector<connection*> all_;     // by place, from 1; nullptr: free
    std::vector<std::uint32_t> free_;  // places
    std::atomic<bool> loop_has_work_ = false;
};

}  // namespace valkeyxx::clients
