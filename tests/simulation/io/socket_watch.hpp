// The background thread of a synchronous client would wait with this class. It is not simulated: open() fails, so
// the callers do the I/O in turn.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>

namespace valkeyxx::io {

class socket_watch {
  public:
    [[nodiscard]] static bool open() noexcept { return false; }
    static void close() noexcept {}
    [[nodiscard]] static bool add(int /*socket*/, std::uint32_t /*place*/) noexcept { return false; }
    static void await_writable(int /*socket*/, std::uint32_t /*place*/, bool /*wanted*/) noexcept {}
    static constexpr std::uint32_t writable = 1U << 31;
    static void remove(int /*socket*/) noexcept {}
    template <class Busy>
    static std::span<const std::uint32_t> wait(std::chrono::milliseconds /*most*/, Busy /*busy*/) noexcept {
        return {};
    }
    static void wake() noexcept {}
};

}  // namespace valkeyxx::io
