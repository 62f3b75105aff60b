// Shows progress in one line on stderr, which is overwritten each time.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "cli/output/text.hpp"

namespace valkeyxx::cli {

class status_line {
  public:
    using clock = std::chrono::steady_clock;

    /// @param wanted  false: nothing is shown
    /// @param quiet   show nothing for this time at first, since there may be nothing to wait for
    explicit status_line(bool wanted, clock::duration quiet = {}) : wanted_{wanted}, next_{clock::now() + quiet} {}
    ~status_line() { clear(); }
    status_line(const status_line&) = delete;
    status_line& operator=(const status_line&) = delete;

    [[nodiscard]] bool wanted() const noexcept { return wanted_; }
    /// Returns true at most ten times a second.
    bool due(clock::time_point now) {
        if (!wanted_ || now < next_) return false;
        next_ = now + std::chrono::milliseconds{100};
        return true;
    }
    void show(std::string_view text) {
        write_error("\r" + std::string{text} + "\x1b[K");
        shown_ = true;
    }
    /// Call this before anything else is written to stderr.
    void clear() {
        if (shown_) write_error("\r\x1b[K");
        shown_ = false;
    }

  private:
    bool wanted_;
    bool shown_ = false;
    clock::time_point next_;
};

}  // namespace valkeyxx::cli
