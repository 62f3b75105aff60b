// The first transaction of an asynchronous client whose record is optional.
//
// If the server refuses the record, the transaction is sent again as it is. So that no later call runs before it, all
// of them wait for its result. If only those for its slots waited, others such as WAIT would overtake them on a healthy
// server. They wait for at most config::suspect_after, since their nodes may be doing better.
//
// Requires the engine's lock.
#pragma once

#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"

namespace valkeyxx::clients {

class record_trial final : private timed {
  public:
    explicit record_trial(engine& e) noexcept : engine_{e} {}

    /// Does nothing except for the first time.
    void begin(const request& transaction) noexcept;
    /// Whether no call has started after this one, since all wait for it.
    [[nodiscard]] bool is_for(const request& r) const noexcept { return &r == transaction_; }
    /// The request has its result, or has been sent again.
    void end(const request& r) noexcept;

  private:
    void on_due(io::time_point now) noexcept override;

    engine& engine_;
    const request* transaction_ = nullptr;
    bool has_begun_ = false;
};

}  // namespace valkeyxx::clients
