// One step of a scan: several requests at the same time, each to a given node or to the owner of a slot, or a pause.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <vector>

#include "client/engine/requests/child_request.hpp"
#include "client/engine/turns/pause.hpp"
#include "client/fanout/open_parts.hpp"
#include "features/scan/key_scan.hpp"

namespace valkeyxx::clients {

class round final : private child_request::parent, private pause {
  public:
    /// Called under the engine's lock. Must not call the engine, except to defer a completion.
    class owner {
      public:
        /// One of these is called for each request.
        virtual void on_reply(std::size_t request, reply_view reply, features::scan_origin from) noexcept = 0;
        virtual void on_error(std::size_t request, error why) noexcept = 0;
        /// Called once, after all requests have ended or the pause is over.
        virtual void round_over() noexcept = 0;

      protected:
        ~owner() = default;
    };

    /// Requires the engine's lock, like all functions below, and that the previous round has ended. If it throws
    /// std::bad_alloc, nothing has started.
    /// @param own_clock  the owner checks the deadline and calls give_up()
    void start(engine& e, features::scan_round what, io::time_point deadline, owner& who, bool own_clock);
    /// The connection on which one of the requests is in flight; nullptr if there is none.
    [[nodiscard]] connection* awaited() noexcept;
    /// Whether a request has no result yet, or the pause is not over.
    [[nodiscard]] bool under_way() const noexcept { return !open_.over(); }
    /// Ends the requests without a result, or the pause.
    void give_up(giving_up why) noexcept;

  private:
    void passed() noexcept override { one_done(); }
    void replied(child_request& part, reply_view reply) noexcept override;
    void failed(child_request& part, error why) noexcept override;
    void start_part(std::size_t index, io::time_point deadline);
    void one_done() noexcept;

    engine* engine_ = nullptr;
    owner* owner_ = nullptr;
    features::scan_round what_;
    std::vector<std::unique_ptr<child_request>> parts_;
    open_parts open_;
};

}  // namespace valkeyxx::clients
