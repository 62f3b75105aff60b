// One limit for a call that takes several steps.
#pragma once

#include <algorithm>
#include <chrono>

namespace valkeyxx::cli {

class time_limit {
  public:
    using clock = std::chrono::steady_clock;

    /// The time starts now.
    explicit time_limit(std::chrono::milliseconds all) : end_{clock::now() + std::min(all, longest)} {}

    [[nodiscard]] clock::time_point end() const noexcept { return end_; }
    /// At least 1 ms, since clients refuse limits that are not positive.
    [[nodiscard]] std::chrono::milliseconds left() const {
        const auto rest = std::chrono::ceil<std::chrono::milliseconds>(end_ - clock::now());
        return std::max(rest, std::chrono::milliseconds{1});
    }

  private:
    static constexpr std::chrono::milliseconds longest = std::chrono::hours{24 * 365};  // more could overflow

    clock::time_point end_;
};

}  // namespace valkeyxx::cli
