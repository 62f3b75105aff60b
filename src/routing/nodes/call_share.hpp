// Keeps a large pipeline from using up a limit, on commands or on bytes, for other calls.
//
// The commands of a pipeline that exceed a limit wait for room. When the client decides whether to refuse a later call,
// a pipeline counts for at most a sixteenth of the limit. A call that is accepted in this way waits, too. It has to fit
// into the limit together with the others that wait.
#pragma once

#include <algorithm>
#include <cstddef>

namespace valkeyxx::routing {

class call_share {
  public:
    explicit constexpr call_share(std::size_t limit) noexcept : most_{std::max<std::size_t>(limit / 16, 1)} {}

    /// The part of a call that does not count.
    [[nodiscard]] constexpr std::size_t excess_of(std::size_t size) const noexcept {
        return size - std::min(size, most_);
    }

    /// Whether a call may wait for room. A large one leaves a share for the small ones.
    /// @param used    what is in progress or waits
    /// @param excess  of the large calls among that
    [[nodiscard]] constexpr bool accepts(std::size_t size, std::size_t used, std::size_t excess,
                                         std::size_t limit) const noexcept {
        return used - std::min(used, excess) + (size > most_ ? 2 * most_ : size) <= limit;
    }

  private:
    std::size_t most_;
};

}  // namespace valkeyxx::routing
