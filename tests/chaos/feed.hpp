// What a call that blocks may return, judged by what happened to the elements that were added for it, one at a time.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace valkeyxx::chaos {

class feed {
  public:
    enum class fate : std::uint8_t { added, unknown, not_added };

    /// The number of the next element: 0, 1 ...
    [[nodiscard]] std::size_t next() const { return fates_.size(); }
    void note(fate of_next) { fates_.push_back(of_next); }
    [[nodiscard]] bool has_added() const { return first_added() < fates_.size(); }

    /// @param may_miss  the server may have lost elements, or they were added before the call took effect
    [[nodiscard]] bool explains(std::size_t returned, bool may_miss) const {
        if (returned >= fates_.size() || fates_[returned] == fate::not_added) return false;
        return may_miss || returned <= first_added();
    }

  private:
    [[nodiscard]] std::size_t first_added() const {
        return static_cast<std::size_t>(std::find(fates_.begin(), fates_.end(), fate::added) - fates_.begin());
    }

    std::vector<fate> fates_;
};

}  // namespace valkeyxx::chaos
