// The command monitors of `valkeyxx monitor`: one for a group of nodes, or one for each named address.
#pragma once

#include <deque>
#include <vector>

#include <valkeyxx/client.hpp>
#include <valkeyxx/command_monitor.hpp>

#include "cli/connection/time_limit.hpp"

namespace valkeyxx::cli {

class monitor_feeds {
  public:
    /// Connects to a group, and says on stderr which of its nodes are left out. Throws `exception`.
    monitor_feeds(const config& settings, target nodes, const time_limit& limit);

    /// Returns false if some nodes do not report their commands, and says why on stderr. Throws if none does.
    bool start(const time_limit& limit);
    [[nodiscard]] std::vector<command_monitor>& all() noexcept { return feeds_; }

  private:
    target nodes_;
    std::deque<client> clients_;
    std::vector<command_monitor> feeds_;
};

}  // namespace valkeyxx::cli
