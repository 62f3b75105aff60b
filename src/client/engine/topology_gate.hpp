// Requests that need a more recent topology than the client has wait here for a refresh: see substitute::needs().
//
// So do later commands that must not overtake them: those of the same pipeline or command stream, and, in an
// asynchronous client, all commands behind one that changes the nodes (FLUSHALL). Requires the engine's lock.
#pragma once

#include <cstdint>
#include <optional>

#include <boost/intrusive/list.hpp>

#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"

namespace valkeyxx::clients {

class topology_gate final : private timed {
  public:
    explicit topology_gate(engine& e) noexcept : engine_{e} {}

    /// True: the request waits here for an earlier one.
    [[nodiscard]] bool keeps_behind(request& r) noexcept;
    /// For a request with a substitute. True: it waits here for a refresh, or has failed.
    [[nodiscard]] bool keeps(request& r);
    /// The request is given up.
    void remove(request& r) noexcept;

    /// A refresh has succeeded, and the router knows its age.
    void refreshed() noexcept;
    /// The same for one that has failed. @param may_pass  a later one may succeed
    void failed(const error& why, bool may_pass) noexcept;
    /// The error of a request whose deadline passes here.
    [[nodiscard]] error expired() const;
    /// Fails all requests.
    void close(const error& why) noexcept;

  private:
    using line = boost::intrusive::list<request>;

    void add(request& r) noexcept;
    request& take(line& from, request& r) noexcept;
    void look_again_soon() noexcept;
    void on_due(io::time_point now) noexcept override;

    engine& engine_;
    line waiting_;  // in the order of submission
    std::optional<error> failure_;
    bool failure_may_pass_ = false;
    bool holds_all_ = false;  // all later commands wait
};

}  // namespace valkeyxx::clients
