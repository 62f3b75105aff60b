// The event loop and thread of an asynchronous client that was created without an io_context.
//
// Subscribers share ownership, so that operations that they start after the client is destroyed still complete.
#pragma once

#include <memory>

#include "io/context.hpp"
#include "io/thread.hpp"

namespace valkeyxx::clients {

class own_loop {
  public:
    own_loop();
    own_loop(const own_loop&) = delete;
    own_loop& operator=(const own_loop&) = delete;
    /// The event loop runs what was posted to it, and ends. Waits for that, unless called in its own thread. Functions
    /// that wait for something else, such as a timer, are destroyed.
    ~own_loop();

    /// Throws std::system_error if the thread cannot be started.
    void start();
    [[nodiscard]] io::context& context() const noexcept { return *context_; }
    /// Waits until everything posted so far has run, unless called in the thread of the event loop.
    void finish_posted();

  private:
    std::shared_ptr<io::context> context_;
    io::work_guard busy_;
    io::thread thread_;
};

}  // namespace valkeyxx::clients
