// Which fault comes next: each of them once in a random order, and from then on any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <numeric>
#include <utility>
#include <vector>

#include "base/random.hpp"

namespace valkeyxx::chaos {

class schedule {
  public:
    /// Requires faults > 0.
    schedule(std::size_t faults, std::uint64_t seed) : faults_{faults}, random_{seed}, unseen_(faults) {
        std::iota(unseen_.begin(), unseen_.end(), std::size_t{0});
    }

    std::size_t next() {
        if (unseen_.empty()) return random_.below(faults_);
        std::swap(unseen_[random_.below(unseen_.size())], unseen_.back());
        const auto chosen = unseen_.back();
        unseen_.pop_back();
        return chosen;
    }

  private:
    std::size_t faults_;
    base::random random_;
    std::vector<std::size_t> unseen_;
};

}  // namespace valkeyxx::chaos
