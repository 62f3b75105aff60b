// Other programs at the same deployment, which write, feed the lists of blocking callers, and publish.
#pragma once

#include <cstddef>

#include "laws/stage.hpp"

namespace valkeyxx::simulation::laws {

class other_clients {
  public:
    explicit other_clients(stage& s) noexcept : stage_{s} {}

    /// From now on they do what the callers of the scenario need, at random times.
    void start();

    /// At the primary of the key, at once. The record says whether that has worked.
    const call_record& write(verb what, std::size_t key);
    const call_record& publish(channel_kind kind);

  private:
    const call_record& run(verb what, std::size_t key, const char* command, const std::string& target, const char* end);

    stage& stage_;
};

}  // namespace valkeyxx::simulation::laws
