// Finds out whether a silent connection is dead or its node is busy. A firewall or proxy that forgets a connection
// notifies neither end, and everything that is written to the connection is lost.
//
// The client asks the node on another connection for the state of the silent one (CLIENT LIST ID). If the node has no
// work left for it, the replies are lost. If it has work left (paused clients, a running script), or does not answer
// either, the client keeps waiting.
#pragma once

#include <memory>
#include <vector>

#include "io/clock.hpp"
#include "routing/node_id.hpp"

namespace valkeyxx::clients {

class connection;
class engine;

class stalled_connection_check {
  public:
    explicit stalled_connection_check(engine& e) noexcept;
    ~stalled_connection_check();

    /// Asks the node about `c`, unless a question to it is in progress or it has refused to answer. Then calls
    /// c.doubt() if no reply will come, or c.reassure() if one may. Requires the engine's lock, and that `c` is ready.
    void check(connection& c, io::time_point now);

  private:
    class question;

    engine& engine_;
    std::vector<std::unique_ptr<question>> questions_;  // for each node that has had a silent connection
};

}  // namespace valkeyxx::clients
