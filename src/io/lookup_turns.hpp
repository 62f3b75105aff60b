// Decides when a look-up of a host name may begin. A look-up cannot be cancelled, and after a lost packet it waits for
// seconds. So a slow one holds up neither other names nor a new look-up of its own name, until there are too many.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <list>
#include <string>
#include <string_view>

namespace valkeyxx::io {

class lookup_turns {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    static constexpr std::chrono::milliseconds slow_after{250};
    static constexpr std::ptrdiff_t most_for_a_name = 4;
    static constexpr std::size_t most_in_all = 16;

    struct running {
        std::string host;
        time_point began;
    };
    using turn = std::list<running>::const_iterator;

    /// Whether a caller needs a new look-up, besides the answers to those that are running.
    [[nodiscard]] bool needs_another(std::string_view host, time_point now) const noexcept {
        return std::ranges::count(all_, host, &running::host) < most_for_a_name &&
               std::ranges::none_of(all_, [&](const running& r) { return r.host == host && !is_slow(r, now); });
    }
    [[nodiscard]] bool has_room() const noexcept { return all_.size() < most_in_all; }
    [[nodiscard]] bool empty() const noexcept { return all_.empty(); }

    turn begin(const std::string& host, time_point now) { return all_.insert(all_.end(), {host, now}); }
    /// Whether a look-up of the same name has begun later, and is still running.
    [[nodiscard]] bool has_successor(turn one) const noexcept {
        return std::any_of(std::next(one), all_.end(), [one](const running& r) { return r.host == one->host; });
    }
    void end(turn one) noexcept { all_.erase(one); }

  private:
    static bool is_slow(const running& r, time_point now) noexcept { return now - r.began >= slow_after; }

    std::list<running> all_;  // in the order of their beginning
};

}  // namespace valkeyxx::io
