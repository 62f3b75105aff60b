// A simulated thread runs until it waits: it never yields.
#pragma once

namespace valkeyxx::io {

class limited_yield {
  public:
    [[nodiscard]] static bool allowed() noexcept { return false; }
    static void yield() noexcept {}
};

}  // namespace valkeyxx::io
