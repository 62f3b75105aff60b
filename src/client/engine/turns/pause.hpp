// A delay without a request. It ends early if the client is closed.
#pragma once

#include <boost/intrusive/list.hpp>

#include "client/connection/timer_queue.hpp"

namespace valkeyxx::clients {

/// Started by turn_runner::start_pause.
class pause : public timed,
              public boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
  public:
    void on_due(io::time_point /*now*/) noexcept final {
        unlink();
        passed();
    }

  protected:
    /// Called once, under the engine's lock, when the pause ends.
    virtual void passed() noexcept = 0;
};

}  // namespace valkeyxx::clients
