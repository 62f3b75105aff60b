// Scans the slots of one node, and decides which of them are done.
//
// Since Valkey 8.0, a node scans its keys slot by slot, so each slot can be done by itself. A slot is done if snapshots
// before and after show the same process with the same config epoch, which owns the slot and does not migrate it: then
// all its keys were there all the time. (A slot cannot leave and return without a new epoch.) Other slots are scanned
// again. While the process is the same, the scan continues from the last snapshot, since everything before it has been
// returned.
//
// A slot that migrates is scanned at the old node and then at the new one, since keys move in that direction only. It
// is done if the migration was in progress all the time. Slots with the same target take this way, a crossing,
// together: a snapshot lists every migrating slot, so snapshots for each of them would cost the square of their number.
//
//   slot_walk w{node};
//   w.next();                      // look: take a snapshot
//   w.looked(look, wanted, map);   // returns the slots that are done; none yet
//   w.next();                      // page: send w.cursor(), pass the reply to paged() ... then look again
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "features/scan/node_snapshot.hpp"
#include "features/scan/scan_cursor.hpp"
#include "routing/slot_set.hpp"

namespace valkeyxx::features {

class slot_walk {
  public:
    enum class question : std::uint8_t {
        look,        ///< take a snapshot of here()
        page,        ///< scan at here()
        look_there,  ///< take a snapshot of there()
        page_there,
        none,  ///< the node has none of the wanted slots, or none any more
    };

    explicit slot_walk(scan_node here) : here_{std::move(here)} {}
    /// Continues an earlier walk, if it is still valid.
    slot_walk(scan_node here, scan_stretch from);

    [[nodiscard]] const scan_node& here() const noexcept { return here_; }
    [[nodiscard]] const scan_node& there() const noexcept { return there_; }
    [[nodiscard]] question next() const noexcept;

    /// For a page: the cursor to send, and whether it is one of CLUSTERSCAN.
    [[nodiscard]] std::string cursor() const;
    [[nodiscard]] bool tagged() const noexcept { return order() == scan_order::tagged; }
    /// Whether keys of this slot in a page are wanted.
    [[nodiscard]] bool wants(std::uint16_t slot) const noexcept { return asked_.has(slot); }

    struct verdict {
        routing::slot_set done{};  ///< slots that are done now
        bool ahead = false;        ///< there was progress
        bool in_vain = false;      ///< slots were scanned without a result, or cannot be scanned now
    };
    /// Called with a snapshot of here().
    /// @param wanted  slots that are not done, and that the topology assigns to this node
    /// @param map     to find the node to which a slot migrates
    verdict looked(const node_snapshot& look, const routing::slot_set& wanted, const shard_map& map);
    /// Called with a snapshot of there(). True: there was progress.
    bool looked_there(const node_snapshot& look);
    /// Called with the cursor and the keys of a page. False: the node does not scan its keys in the expected order. The
    /// page is valid, but does not show which slots are done.
    /// @param slots  those of the keys; empty for a single server, which has no slots
    bool paged(std::string_view next, std::span<const std::uint16_t> slots);
    /// The node has refused the page, since the slot has left. A new snapshot is needed.
    void refused() noexcept { look_due_ = true; }
    /// The node does not offer CLUSTERSCAN to this user.
    void without_clusterscan();
    /// During a crossing: the slots that are scanned at both nodes.
    [[nodiscard]] routing::slot_set crossing_slots() const noexcept { return state_.passed | state_.now.slots; }

    /// The unfinished walk, in a form that can be stored; nullopt: there is none.
    [[nodiscard]] std::optional<scan_stretch> stretch() const;
    /// The most pages between two snapshots, if there are no disturbances.
    static constexpr int longest_stretch = 256;

  private:
    enum class crossing_step : std::uint8_t { here, look_there, there, look_there_again, look_here };

    [[nodiscard]] scan_order order() const noexcept;
    [[nodiscard]] std::string first_cursor(std::uint16_t slot) const;
    [[nodiscard]] bool fits(const std::string& text) const noexcept;
    verdict judge(const node_snapshot& look, const routing::slot_set& stable);
    [[nodiscard]] bool is_unchanged(const node_snapshot& look) const noexcept;
    void adapt_limit(bool has_held) noexcept;
    verdict judge_crossing(const node_snapshot& look, const routing::slot_set& here);
    [[nodiscard]] routing::slot_set choose_target(const node_snapshot& look, const routing::slot_set& leaving,
                                                  const shard_map& map);
    void begin_crossing(const routing::slot_set& slots);
    bool resume_crossing(const routing::slot_set& slots);
    void narrow_crossing(const routing::slot_set& slots);
    void paged_in_crossing();
    void postpone_later_slots();
    bool crossing_holds();
    void give_up_crossing();
    void begin_again(const node_snapshot& look);
    void choose();
    void pass(std::uint16_t from, std::uint16_t to);
    bool paged_mixed(std::string_view next);
    bool paged_by_slot(std::string_view next, std::span<const std::uint16_t> slots);

    scan_node here_;
    scan_node there_{};
    std::string here_id_{};
    std::string there_id_{};
    scan_stretch state_{};
    routing::slot_set want_{};   // not done, and stable here at the last snapshot
    routing::slot_set asked_{};  // those of them that the next page may contain
    scan_order order_ = scan_order::mixed;
    scan_order order_there_ = scan_order::mixed;
    crossing_step step_ = crossing_step::here;
    int pages_ = 0;  // since the last snapshot
    int limit_ = longest_stretch / 4;
    bool no_clusterscan_ = false;
    bool no_order_ = false;
    bool no_order_there_ = false;
    bool resumed_ = false;
    bool look_due_ = true;
};

}  // namespace valkeyxx::features
