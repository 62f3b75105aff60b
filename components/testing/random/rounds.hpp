// A random order in which each item comes once before any comes again.
#pragma once

#include <random>
#include <utility>
#include <vector>

namespace valkeyxx::testing {

/// The order depends on nothing but the random numbers, with any standard library.
template <class Item>
class rounds {
  public:
    /// Requires at least one item.
    explicit rounds(std::vector<Item> items) : items_{std::move(items)} {}

    Item next(std::mt19937_64& random) {
        if (left_.empty()) left_ = items_;
        std::swap(left_[random() % left_.size()], left_.back());
        Item chosen = std::move(left_.back());
        left_.pop_back();
        return chosen;
    }

  private:
    std::vector<Item> items_;
    std::vector<Item> left_;  // in this round
};

}  // namespace valkeyxx::testing
