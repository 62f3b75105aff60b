// Resolves host names. getaddrinfo() blocks as long as the slowest name server and cannot be cancelled, so it runs on
// separate threads, and callers can stop waiting at any time.
//
// The threads belong to the process. Each runs one look-up, and lookup_turns limits their number. Callers that ask for
// the same host get the first answer that arrives. A thread that is blocked refers neither to clients that have stopped
// waiting, nor to objects that are destroyed at the end of the process.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <system_error>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/ip/address.hpp>

#include "io/address.hpp"
#include "io/context.hpp"

#include <valkeyxx/endpoint.hpp>

namespace valkeyxx::io {

/// The result of getaddrinfo() for a host.
struct found_addresses {
    std::error_code failure;
    std::vector<boost::asio::ip::address> all;  ///< in order of preference
};

/// One caller's request for the addresses of a host. Thread-safe.
class lookup : public std::enable_shared_from_this<lookup> {
  public:
    using done = std::function<void(std::error_code, std::vector<address>)>;

    /// Calls `then` once, from the event loop. Until then, the loop does not run out of work.
    static std::shared_ptr<lookup> start(context& loop, const endpoint& at, done then);

    lookup(context& loop, std::uint16_t port, done then);
    lookup(const lookup&) = delete;
    lookup& operator=(const lookup&) = delete;

    /// Stops waiting: `then` gets `operation_canceled`, from the event loop. After this call the object does not use
    /// the loop.
    void cancel() noexcept;
    /// Called by the threads that look up hosts.
    void answer(const found_addresses& found) noexcept;
    [[nodiscard]] bool left() const;

  private:
    void tell(std::error_code failure) noexcept;

    mutable std::mutex mutex_;
    std::uint16_t port_;
    std::shared_ptr<done> then_;  // nullptr: its call has been posted
    std::vector<address> found_;
    std::optional<boost::asio::executor_work_guard<context::executor_type>> loop_;
};

}  // namespace valkeyxx::io
