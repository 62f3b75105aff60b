// Scans: of all keys of a cluster or server, and of all members of a large set, hash or sorted set.
//
//   for (const std::string& key : vk::scan(cluster, "user:*")) use(key);
//
//   auto scan = vk::scan(cluster, {.type = "hash", .cursor = stored});
//   while (auto page = scan.next_page()) {
//       use(*page);
//       store(scan.cursor());                       // another process can continue from here
//   }
//   for (const auto& [field, value] : vk::hscan(cluster, "user:1")) use(field, value);
#pragma once

#include <concepts>
#include <cstddef>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/client.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/detail/scan_run.hpp>
#include <valkeyxx/scan_options.hpp>

namespace valkeyxx {

namespace detail {

/// Runs a scan while the caller waits.
class waiting_scan {
  public:
    waiting_scan(client& c, const key_scan_options& options, scan_sink& into);
    waiting_scan(client& c, const member_scan_plan& plan, scan_sink& into);
    waiting_scan(waiting_scan&&) noexcept;
    waiting_scan& operator=(waiting_scan&&) noexcept;
    ~waiting_scan();

    /// Continues the scan until there are items in the sink, which must be empty. Returns false at the end.
    /// @param one_step  return after one round of commands, even if the sink is still empty
    result<bool> fill(bool one_step);
    [[nodiscard]] std::string cursor() const;
    [[nodiscard]] bool finished() const;
    [[nodiscard]] std::size_t slots_done() const;
    [[nodiscard]] std::size_t starts() const;

  private:
    class running;
    movable_state<std::unique_ptr<running>> running_;
};

}  // namespace detail

/// The results of a scan as an input range, one item or one page at a time. Items that exist during the whole scan are
/// returned at least once, even if the topology changes. Items that are added or removed during the scan may or may not
/// be returned. See docs/scans.md.
///
/// Each step takes at most `config::command_timeout`, and as long again each time that it has to wait for another node
/// to take over. After an error, the next call continues the scan. Only one thread may use the scan, and the client
/// must outlive it.
template <class Item>
class item_scan {
  public:
    /// The next item; nullopt at the end. Throws `exception`.
    std::optional<Item> next() { return try_next().value(); }
    /// As next(), but returns the error.
    result<std::optional<Item>> try_next() {
        if (auto more = fill(); !more || !*more) return ended<Item>(more);
        return std::optional<Item>{page_->next()};
    }

    /// The items of one step, or those that next() has left of it; never empty. nullopt at the end. Throws `exception`.
    std::optional<std::vector<Item>> next_page() { return try_next_page().value(); }
    result<std::optional<std::vector<Item>>> try_next_page() { return page_after(fill()); }
    /// As try_next_page(), but returns after one round of commands, with an empty page if it has found nothing. So the
    /// caller can show the progress, or stop, while no item matches. The first steps of a scan only ask the nodes for
    /// their state: if each scan continues from the cursor() of another one, it has to take several steps to advance.
    result<std::optional<std::vector<Item>>> try_step() { return page_after(fill(true)); }

    /// Reaches end() when the scan has ended. Incrementing it throws `exception` on failure.
    class iterator {
      public:
        using iterator_concept = std::input_iterator_tag;
        using value_type = Item;
        using difference_type = std::ptrdiff_t;

        iterator() = default;
        explicit iterator(item_scan& of) : of_{&of}, item_{of.next()} {}
        const Item& operator*() const noexcept { return *item_; }
        const Item* operator->() const noexcept { return &*item_; }
        iterator& operator++() {
            item_ = of_->next();
            return *this;
        }
        void operator++(int) { ++*this; }
        friend bool operator==(const iterator& i, std::default_sentinel_t) noexcept { return !i.item_; }

      private:
        item_scan* of_ = nullptr;
        std::optional<Item> item_;
    };
    iterator begin() { return iterator{*this}; }
    [[nodiscard]] std::default_sentinel_t end() const noexcept { return {}; }

  protected:
    template <class Plan>
    item_scan(client& c, const Plan& plan)
        : page_{std::make_unique<detail::scan_page<Item>>()}, run_{c, plan, *page_} {}

    [[nodiscard]] const detail::waiting_scan& run() const noexcept { return run_; }
    [[nodiscard]] bool page_is_open() const { return !page_->empty(); }

  private:
    result<bool> fill(bool one_step = false) {
        if (!page_) return detail::moved_from();
        return page_->empty() ? run_.fill(one_step) : result<bool>{true};
    }
    result<std::optional<std::vector<Item>>> page_after(const result<bool>& more) {
        if (!more || !*more) return ended<std::vector<Item>>(more);
        return std::optional<std::vector<Item>>{page_->rest()};
    }
    template <class T>
    static result<std::optional<T>> ended(const result<bool>& more) {
        if (!more) return more.error();
        return std::optional<T>{};
    }

    detail::movable_state<std::unique_ptr<detail::scan_page<Item>>> page_;
    detail::waiting_scan run_;
};

/// A scan of all keys, created by scan().
class key_scan : public item_scan<std::string> {
  public:
    key_scan(client& c, const key_scan_options& options) : item_scan{c, options} {}

    /// The position of the scan, for key_scan_options::cursor. Any process can use it, at any later time. "0" at the
    /// end.
    ///
    /// The position is behind the items that next() and next_page() have returned; if next() is in the middle of a
    /// page, all keys of that page will be returned again. The text has no spaces, quotes or colons, and usually about
    /// 100 bytes. If many slots move during the scan, it can have about 4 KiB plus 12 KiB for each node that is
    /// scanned at the same time.
    [[nodiscard]] std::string cursor() const { return run().cursor(); }
    /// Whether all keys have been returned.
    [[nodiscard]] bool finished() const { return !page_is_open() && run().finished(); }
    /// The progress: how many of the slot_count slots of a cluster are complete. For a single server: 0, and 1 at the
    /// end.
    [[nodiscard]] std::size_t slots_done() const { return run().slots_done(); }
    /// How often the scan of a single server has started at the first key; 0 for a cluster. If the server restarts or
    /// is replaced, the scan starts again. The pages from then on contain all keys, except with `unique`.
    [[nodiscard]] std::size_t starts() const { return run().starts(); }
};

/// Scans all keys of a cluster or server. Does not connect. Throws `exception` with `invalid_argument` if the options
/// are invalid, for example the cursor. The ACL user needs the commands SCAN and EXISTS; for a cluster also
/// CLUSTER SLOTS, CLUSTER NODES and CLUSTER INFO. Without INFO, the scan of a node starts again on each new connection.
[[nodiscard]] inline key_scan scan(client& c, const key_scan_options& options = {}) {
    return key_scan{c, options};
}
/// Scans the keys that match a glob pattern. Example: `scan(client, "user:*")`
template <std::convertible_to<std::string_view> Pattern>
[[nodiscard]] key_scan scan(client& c, const Pattern& match) {
    return key_scan{c, {.match = match}};
}

/// A scan of the members of a key, created by sscan(), hscan() and zscan(). If the key moves to another node, or its
/// node fails, the scan starts again, and items may be returned twice.
template <class Item>
class member_scan : public item_scan<Item> {
  public:
    member_scan(client& c, const detail::member_scan_plan& plan) : item_scan<Item>{c, plan} {}
};

/// Scans the members of a set; there are none if the key does not exist. Errors: WRONGTYPE.
[[nodiscard]] inline member_scan<std::string> sscan(client& c, std::string_view key, member_scan_options options = {}) {
    return {c, {command_id::sscan, key, options}};
}
/// Scans the fields and values of a hash.
[[nodiscard]] inline member_scan<std::pair<std::string, std::string>> hscan(client& c, std::string_view key,
                                                                            member_scan_options options = {}) {
    return {c, {command_id::hscan, key, options}};
}
/// Scans the fields of a hash without their values. Servers before Valkey 8.0 send them, and the client drops them.
[[nodiscard]] inline member_scan<std::string> hscan_fields(client& c, std::string_view key,
                                                           member_scan_options options = {}) {
    return {c, {command_id::hscan, key, options, true}};
}
/// Scans the members of a sorted set and their scores.
[[nodiscard]] inline member_scan<std::pair<std::string, double>> zscan(client& c, std::string_view key,
                                                                       member_scan_options options = {}) {
    return {c, {command_id::zscan, key, options}};
}

}  // namespace valkeyxx
