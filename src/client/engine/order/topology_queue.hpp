// Requests that need a more recent topology than the client has wait here for a refresh: see substitute::needs().
//
// So do later commands that must not overtake them: those of the same pipeline or command stream. In an
// asynchronous client, all commands wait behind these, and behind one that changes the nodes (FLUSHALL). Otherwise
// `GET k` would pass the pipeline `DBSIZE; INCR k`. Requires the engine's lock.
#pragma once

#include <boost/intrusive/list.hpp>

#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"

namespace valkeyxx::clients {

class topology_queue final : public request_holder, private timed {
  public:
    explicit topology_queue(engine& e) noexcept : engine_{e} {}

    /// Whether later requests may have to wait behind those that are here.
    [[nodiscard]] bool holds_others() const noexcept { return holds_others_; }
    /// @param holds_all  all later requests wait behind it, not only those of its caller
    void add(request& r, bool holds_all) noexcept;
    /// True: the request waits here for an earlier one.
    [[nodiscard]] bool keeps_behind(request& r) noexcept;
    void remove(request& r) noexcept override;
    void give_up(engine& e, request& r, giving_up why) override;
    /// Removes the first request; nullptr: there is none.
    [[nodiscard]] request* take_first() noexcept;
    /// All requests start again, in their order. Not at once, since the updater may be in the middle of a step.
    void look_again_soon() noexcept;

  private:
    using line = boost::intrusive::list<request>;

    void take(line& from, request& r) noexcept;
    void on_due(io::time_point now) noexcept override;

    engine& engine_;
    line waiting_;  // in the order of submission
    bool holds_others_ = false;
    bool holds_all_ = false;  // all later commands wait
};

}  // namespace valkeyxx::clients
