// Scans all keys of a cluster or a single server: decides which node to ask next, and when all keys have been returned.
//
// Distributes the remaining slots among slot_walks, one for each node, several at a time. Uses no sockets, clocks or
// threads: it returns the commands of a round, and gets their replies.
//
//   key_scan scan{settings};
//   while (!scan.finished()) {
//       scan_round round = scan.next_round(topology);              // send all of it, or wait for round.pause
//       scan.on_reply(0, reply); scan.on_error(1, why);            // one of them for each request, in any order
//       if (auto failure = scan.end_round()) ...                   // another round may be tried
//       use(scan.take_keys());
//   }
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/cursor_watch.hpp"
#include "features/scan/node_snapshot.hpp"
#include "features/scan/scan_cursor.hpp"
#include "features/scan/slot_walk.hpp"
#include "features/scan/unnamed_processes.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::features {

struct scan_settings {
    std::string match = "*";
    std::string type = {};
    std::int64_t count = 1000;
    std::size_t parallel = 1;  ///< nodes that are scanned at a time
    bool unique = false;
    bool clusterscan = true;  ///< if the server has it
    bool one_server = false;
    bool from_replicas = false;
    /// How long to continue without progress. The time that requests take does not count.
    std::chrono::milliseconds patience{5000};
};

struct scan_request {
    std::optional<scan_node> node{};  ///< only this node; nullopt: the primary of `slot`
    std::uint16_t slot = 0;
    encoded_command command;
    /// Without a node: by a replica, if there is one. Else, if the node is one: on its connection for reads.
    bool by_replica = false;
    bool is_question = false;  ///< it asks about the node, and not for keys
};

/// Where a reply has come from.
struct scan_origin {
    const endpoint& node;
    connection_number connection = 0;
};

struct scan_round {
    std::vector<scan_request> requests{};
    std::chrono::milliseconds pause{};  ///< if there are no requests
};

class key_scan {
  public:
    explicit key_scan(scan_settings settings, scan_progress from = {});

    [[nodiscard]] bool finished() const noexcept { return todo_.empty(); }
    /// Returns the next requests, or a pause. Requires !finished().
    /// @param map  the current topology, possibly without shards
    scan_round next_round(std::shared_ptr<const shard_map> map);
    /// Exactly one of these is called for each request of the round.
    /// @param on  the connection on which the reply has arrived
    void on_reply(std::size_t request, reply_view reply, connection_number on = 0);
    void on_error(std::size_t request, error why);
    /// Called after all requests have ended, or after the pause. An error: the scan cannot continue, or has made no
    /// progress for too long. The caller may still try another round.
    std::optional<error> end_round();

    /// The keys that the round has found.
    std::vector<std::string> take_keys() { return std::exchange(keys_, {}); }
    [[nodiscard]] scan_progress progress() const;
    /// The number of finished slots, out of slot_count; 0 for a single server.
    [[nodiscard]] std::size_t slots_done() const noexcept { return done_.size(); }
    /// How often a single server was scanned from its first key; 0 for a cluster.
    [[nodiscard]] std::size_t starts() const noexcept { return starts_; }

  private:
    // The purpose of one or more requests of a round.
    struct asked {
        enum class what : std::uint8_t { look, page, find } about = what::find;
        std::size_t walk = 0;
        bool there = false;
        std::size_t first = 0;  // index of the first of its requests
        std::size_t count = 1;
        std::optional<look_reader> reader{};
        std::optional<error> failure{};
    };

    void resume();
    void add_walk(slot_walk w);
    void start_walks();
    void ask(std::size_t walk, scan_round& round);
    void ask_for_owners(scan_round& round);
    [[nodiscard]] encoded_command page_command(const slot_walk& w) const;
    [[nodiscard]] std::optional<scan_node> owner(std::uint16_t slot) const;
    [[nodiscard]] const endpoint& scanned_node_of(const shard_info& shard) const;
    [[nodiscard]] routing::slot_set wanted_of(const scan_node& node) const;
    [[nodiscard]] const scan_node& node_of(const asked& a) const;
    asked& asked_for(std::size_t request);
    void take_page(asked& a, reply_view reply);
    result<void> read_page(slot_walk& w, const endpoint& from, reply_view reply);
    void end_look(asked& a);
    void got_on();
    void end_failed(asked& a);
    void learn_owners(const node_snapshot& look, const routing::slot_set& wanted, const scan_node& of);
    void note_owner(const routing::slot_set& slots, const scan_node& node);
    void finish_slots(const routing::slot_set& done);
    void drop_idle_walks();

    scan_settings settings_;
    unnamed_processes unnamed_;
    routing::slot_set done_{};
    routing::slot_set todo_{};
    std::vector<scan_stretch> from_;  // walks of an earlier scan that have not been resumed yet
    std::shared_ptr<const shard_map> map_;
    std::vector<std::unique_ptr<slot_walk>> walks_;       // null: ended
    std::unordered_map<std::uint16_t, scan_node> hints_;  // slots whose owner differs from map_
    std::set<endpoint> troubled_;                         // nodes that are avoided while there are others
    std::map<endpoint, base::cursor_watch> watches_;
    std::vector<asked> asked_;
    std::vector<std::string> keys_;
    std::unordered_map<std::uint16_t, std::unordered_set<std::string>> seen_;  // returned keys of unfinished slots
    std::optional<error> fatal_;
    std::string trouble_;
    bool nodes_changed_ = true;  // a walk may be started at some node
    bool paused_ = false;
    int setbacks_ = 0;
    std::size_t starts_ = 0;
    std::chrono::milliseconds waited_{};
};

}  // namespace valkeyxx::features
