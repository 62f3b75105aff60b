// The cluster as a whole: news from node to node, the detection of failures, elections, and what an operator does.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "servers/node.hpp"

namespace valkeyxx::simulation {

/// The load balancer in front of the client's deployment.
inline constexpr place load_balancer{.ip = (10U << 24U) + (240U << 16U) + 1, .port = 6379};

class cluster {
  public:
    explicit cluster(world& w);

    [[nodiscard]] std::size_t size() const noexcept { return nodes_.size(); }
    [[nodiscard]] node& at(int index) noexcept { return *nodes_[static_cast<std::size_t>(index)]; }
    [[nodiscard]] const node& at(int index) const noexcept { return *nodes_[static_cast<std::size_t>(index)]; }
    /// The primary that a majority follows; nobody while a shard has none.
    [[nodiscard]] int primary_of_shard(std::size_t n) const noexcept { return shards_[n].primary; }
    [[nodiscard]] std::size_t shards() const noexcept { return shards_.size(); }
    /// Who owns the chunk: of those who claim it, the one with the newest epoch.
    [[nodiscard]] int owner(chunk_index c) const noexcept;
    [[nodiscard]] bool has_or_imports(const node& n, chunk_index c) const noexcept {
        return owner(c) == n.index() || n.importing.contains(c);
    }

    /// Begins the regular work, which goes on until the run ends.
    void start();
    /// All nodes run, agree and serve.
    [[nodiscard]] bool settled() const { return unsettled().empty(); }
    /// Why not; empty: it has.
    [[nodiscard]] std::string unsettled() const;
    /// Some node or name does not know yet who has a slot or an address, or slots are moving.
    [[nodiscard]] bool changing() const;
    /// The same for the slots, role and address of one node. What nodes believe while they do not run is left out.
    [[nodiscard]] bool changing(const node& n) const;
    [[nodiscard]] bool names_are_outdated() const noexcept { return scheduler::now() <= names_due_; }

    /// A replica takes in what has reached it by now.
    void replicate(node& n);

    // What can happen to it.
    void restart(node& n, bool elsewhere);
    /// A node that does not run leaves its address, and gets a new one.
    void vacate(node& n);
    /// The node never reaches the others again. If it is a primary, a replica takes over in time.
    void leave_out(node& n);
    /// Ends every other partition.
    void join();
    void cut_client(node& n, bool cut);
    /// The replica takes over; false if it cannot.
    bool promote(node& replica, bool with_all_data);
    /// CLUSTER FAILOVER. The primary pauses writes, and the replica takes over after `catching_up`. The other nodes
    /// hear of that at once, and the primary within `news_delay`; then it redirects the writes. False: it cannot begin.
    bool fail_over_slowly(node& replica, duration catching_up, duration news_delay);
    /// Moves a chunk to another primary, key by key; false if this is not possible now.
    bool migrate(chunk_index c, int to, duration each_key, bool may_be_last = false);
    /// The replica becomes an empty primary without chunks, and all nodes know it.
    void begin_shard(node& replica);
    /// FLUSHALL and CLUSTER REPLICATE at each primary without chunks, if another node of its shard has some. False:
    /// there is none. Requires settled().
    bool rejoin_empty_primaries();
    /// Names and the load balancer lead to where the nodes are now.
    void publish_names();
    void publish_names_after(duration delay);

    struct takeover {
        time_point when;
        int by;
    };
    [[nodiscard]] const std::vector<takeover>& takeovers() const noexcept { return takeovers_; }

    /// A failover can have lost writes for the chunk.
    [[nodiscard]] bool data_was_lost(chunk_index c) const noexcept { return lost_[c] || torn_[c]; }
    /// A failover came when the chunk's keys moved, or shortly after it, and has lost some of them. So records
    /// (once.hpp) may be lost without the effects that they are about.
    [[nodiscard]] bool torn(chunk_index c) const noexcept { return torn_[c]; }

  private:
    struct shard {
        int primary = nobody;
        time_point missed_since{};  // the epoch: it is not missed
        duration patience{};        // from the failure to the election
    };

    void build();
    void tick();
    void count_majorities();
    void detect();
    void elect();
    /// As promote(), but the former primary is not told.
    bool take_over(node& replica, bool with_all_data);
    void pass_on();
    void tell(node& to, const claim& news, bool again = false);
    void follow(node& n, int primary);
    [[nodiscard]] bool reach(const node& a, const node& b) const noexcept;
    [[nodiscard]] bool with_majority(const node& n) const noexcept;
    struct migration {
        chunk_index chunk;
        int from;
        int to;
        std::vector<std::size_t> keys;  // in the order in which they move
        duration each_key;
        std::size_t next = 0;
    };
    void step_migration(const std::shared_ptr<migration>& m);
    void finish_migration(chunk_index c, node& from, node& to);
    void give_up_migration(chunk_index c, node& from, node& to);
    place fresh_place();

    world& world_;
    std::vector<std::unique_ptr<node>> nodes_;
    std::vector<shard> shards_;
    std::vector<time_point> absent_since_;
    std::vector<std::size_t> primaries_in_group_;
    std::uint32_t last_epoch_ = 0;
    std::uint32_t places_ = 0;
    std::vector<bool> has_news_;
    std::vector<takeover> takeovers_;
    time_point names_due_{};
    bool calm_ = true;
    std::vector<bool> lost_;  // by chunk
    std::vector<bool> torn_;  // by chunk
};

}  // namespace valkeyxx::simulation
