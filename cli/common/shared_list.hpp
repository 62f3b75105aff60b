// Lists that store their equal items only once. The views of a cluster's nodes are nearly equal, and separate copies
// would take memory that grows with the square of the nodes.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <memory>
#include <mutex>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace valkeyxx::cli {

template <class Item>
class list_pool;

/// Its items cannot be changed. Copies share them.
template <class Item>
class shared_list {
    // Items that are adjacent in memory. Never empty.
    struct run {
        std::shared_ptr<const Item> first;
        std::size_t size = 0;
    };

  public:
    class iterator {
      public:
        using iterator_category = std::forward_iterator_tag;
        using value_type = Item;
        using difference_type = std::ptrdiff_t;
        using pointer = const Item*;
        using reference = const Item&;

        iterator() = default;
        explicit iterator(const run* in) : in_{in} {}

        pointer operator->() const { return in_->first.get() + at_; }
        reference operator*() const { return *operator->(); }
        iterator& operator++() {
            if (++at_ == in_->size) *this = iterator{in_ + 1};
            return *this;
        }
        iterator operator++(int) { return std::exchange(*this, std::next(*this)); }
        bool operator==(const iterator&) const = default;

      private:
        const run* in_ = nullptr;
        std::size_t at_ = 0;
    };

    shared_list() = default;
    explicit(false) shared_list(std::vector<Item> items) {
        if (items.empty()) return;
        const auto block = std::make_shared<const std::vector<Item>>(std::move(items));
        runs_.push_back({.first = {block, block->data()}, .size = block->size()});
    }

    [[nodiscard]] iterator begin() const { return iterator{runs_.data()}; }
    [[nodiscard]] iterator end() const { return iterator{runs_.data() + runs_.size()}; }
    [[nodiscard]] bool empty() const { return runs_.empty(); }
    [[nodiscard]] const Item& front() const { return *begin(); }
    [[nodiscard]] std::size_t size() const {
        std::size_t all = 0;
        for (const run& one : runs_) all += one.size;
        return all;
    }
    [[nodiscard]] std::vector<Item> copy() const { return {begin(), end()}; }
    /// The memory that the list takes besides its items grows with this number.
    [[nodiscard]] std::size_t runs() const { return runs_.size(); }

  private:
    friend class list_pool<Item>;

    std::vector<run> runs_;
};

/// Makes lists that share their items. They may outlive it. Thread-safe.
template <class Item>
class list_pool {
  public:
    /// Each server lists the nodes in an order of its own, and to store that would take memory for each item.
    static constexpr std::size_t most_runs_in_order = 32;

    /// The items keep their order unless that takes more than `most_runs_in_order` runs.
    /// @param key_of  returns a string that equal items have in common, and few others
    template <class Key>
    shared_list<Item> share(const shared_list<Item>& items, Key key_of) {
        const std::scoped_lock lock{mutex_};
        std::vector<place> places;
        std::vector<Item> added;
        for (const Item& item : items) {
            const auto [first, last] = known_.equal_range(std::invoke(key_of, item));
            const auto same = std::find_if(first, last, [&](const auto& one) { return at(one.second) == item; });
            places.push_back(same != last ? same->second : place{blocks_.size(), added.size()});
            if (same == last) added.push_back(item);
        }
        if (!added.empty()) {
            const auto& block = *blocks_.emplace_back(std::make_shared<const std::vector<Item>>(std::move(added)));
            for (std::size_t i = 0; i < block.size(); ++i)
                known_.emplace(std::invoke(key_of, block[i]), place{blocks_.size() - 1, i});
        }
        if (auto in_order = list_of(places); in_order.runs() <= most_runs_in_order) return in_order;
        std::ranges::sort(places);
        return list_of(places);
    }

  private:
    using place = std::pair<std::size_t, std::size_t>;  // the block, and the position in it

    [[nodiscard]] const Item& at(place where) const { return (*blocks_[where.first])[where.second]; }

    [[nodiscard]] shared_list<Item> list_of(const std::vector<place>& places) const {
        shared_list<Item> list;
        place next;
        for (const place& one : places) {
            if (list.empty() || one != next) list.runs_.push_back({.first = {blocks_[one.first], &at(one)}});
            ++list.runs_.back().size;
            next = {one.first, one.second + 1};
        }
        return list;
    }

    std::mutex mutex_;
    std::vector<std::shared_ptr<const std::vector<Item>>> blocks_;
    std::unordered_multimap<std::string_view, place> known_;  // the keys point into the blocks
};

}  // namespace valkeyxx::cli
