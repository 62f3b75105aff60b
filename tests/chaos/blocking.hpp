// Calls that block without a limit, and faults that last until these calls have ended: nothing that a server says, and
// no end of a connection, tells the client that it waits in vain.
#pragma once

#include <vector>

#include "chaos/faults.hpp"
#include "chaos/load.hpp"
#include "chaos/waiter.hpp"

namespace valkeyxx::chaos {

class blocking {
  public:
    /// Starts a waiter for each command and kind of client.
    blocking(load& users, const std::vector<face_kind>& kinds, const risks& losses);

    /// They refer to this object.
    std::vector<fault> faults(cluster_under_test& cluster);
    std::vector<fault> faults(service_under_test& service);

  private:
    void await_calls();

    load& users_;
    std::vector<waiter*> waiters_;
};

}  // namespace valkeyxx::chaos
