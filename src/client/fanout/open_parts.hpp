// Counts parts without a result: commands of a pipeline, or requests to several nodes.
#pragma once

#include <cstddef>

namespace valkeyxx::clients {

/// Code that starts parts or gives them up in a loop calls hold() first. So the end is reported after the loop, not
/// within it.
class open_parts {
  public:
    /// Starts to count `parts` parts, in the held state.
    void begin(std::size_t parts) noexcept { open_ = parts + 1; }
    void hold() noexcept { ++open_; }
    /// A part has its result, or the held state ends. True: everything has ended. This happens once.
    [[nodiscard]] bool one_done() noexcept { return --open_ == 0; }
    /// The same for several parts.
    [[nodiscard]] bool some_done(std::size_t parts) noexcept { return (open_ -= parts) == 0; }
    /// With the held state as one of them.
    [[nodiscard]] std::size_t count() const noexcept { return open_; }
    [[nodiscard]] bool over() const noexcept { return open_ == 0; }
    /// Requires the held state: whether all parts have their results.
    [[nodiscard]] bool all_done() const noexcept { return open_ == 1; }

  private:
    std::size_t open_ = 0;
};

}  // namespace valkeyxx::clients
