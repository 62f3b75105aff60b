// Finds out whether the user may run INFO, before a confirmed write is sent that blocks. WAIT does not count for such a
// write, so it is refused if its offset cannot be known. Requires the engine's lock.
#pragma once

#include <map>
#include <memory>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

class offset_access {
  public:
    explicit offset_access(engine& e) noexcept;
    ~offset_access();

    /// False: the request waits here for the node's answer, or has failed.
    [[nodiscard]] bool admits(request& r, routing::node_id node);
    /// The node has refused INFO after such a write.
    void refused_by(routing::node_id node) noexcept;

  private:
    class question;

    engine& engine_;
    std::map<routing::node_id, std::unique_ptr<question>> questions_;
};

}  // namespace valkeyxx::clients
