// Gets credentials from the credential_source for new connections, and authenticates existing connections again when
// the credentials change. Everything here requires the engine's lock.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string_view>

#include "client/connection/timer_queue.hpp"
#include "routing/node_id.hpp"
#include "routing/retry/backoff.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/credentials.hpp>

namespace valkeyxx::clients {

class connection;
class connection_context;
class loop_inbox;

class authenticator final : private timed {
  public:
    explicit authenticator(connection_context& context) noexcept : context_{context} {}

    /// Whether connections to the node use a credential_source. Otherwise they use what the configuration says.
    [[nodiscard]] bool asks_for(routing::node_id node) const noexcept { return source_of(node) != nullptr; }
    /// Requests credentials. connection::authorize() gets them, called from the event loop.
    void ask(connection& c);
    /// If the credentials expire, schedules a request for new ones.
    void got(const credentials& c);
    /// A ready connection has authenticated again.
    void accepted() noexcept { delays_.reset(); }
    /// A ready connection could not authenticate again: there are no credentials, or the server refuses them.
    void failed(const connection& c, const error& why);
    /// Whether the event loop has work to do for this.
    [[nodiscard]] bool has_pending() const noexcept { return inbox_ && inbox_has_pending(); }
    /// The client is being closed.
    void close() noexcept;

  private:
    [[nodiscard]] credential_source* source_of(routing::node_id node) const noexcept;
    [[nodiscard]] bool inbox_has_pending() const noexcept;
    void open_inbox(const config& settings);
    void ask_all();
    // The source has said that there are other credentials.
    void changed() noexcept;
    void ask_all_by(io::time_point then) noexcept;
    void on_due(io::time_point now) override;

    connection_context& context_;
    std::shared_ptr<loop_inbox> inbox_;  // created for the first request
    // With the number of their first question.
    std::map<std::weak_ptr<connection>, std::uint64_t, std::owner_less<>> asked_;
    std::uint64_t questions_ = 0;
    std::size_t next_sweep_ = 0;  // the size of `asked_` at which it is searched for connections that are gone
    routing::backoff delays_{std::chrono::seconds{1}, std::chrono::seconds{30}};  // after failed attempts
    bool retrying_ = false;
};

}  // namespace valkeyxx::clients
