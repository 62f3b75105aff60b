// The watch of src/io/socket_watch.hpp, where threads are run one at a time.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "schedule.hpp"

namespace valkeyxx::io {

class socket_watch {
  public:
    std::function<std::vector<std::uint32_t>()> look;

    static bool open() { return true; }
    static void close() {}
    template <class Busy>
    std::span<const std::uint32_t> wait(std::chrono::milliseconds most, Busy busy) {
        const auto until = model::running().now() + most.count();
        model::running().pause(
            "data, or to be woken", [&] { return busy() || woken_ || !look().empty(); }, until);
        woken_ = false;
        found_ = look();
        model::running().pause("its way back from the watch", [] { return true; });
        return found_;
    }
    void wake() { woken_ = true; }

  private:
    std::vector<std::uint32_t> found_;
    bool woken_ = false;
};

}  // namespace valkeyxx::io
