// Which nodes there are, from the answers of nodes that may disagree. No I/O.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "cli/top/reading.hpp"

namespace valkeyxx::cli::top {

/// Each node is believed about itself. The list of nodes is that of one witness, which stays until it fails or another
/// node knows better: so the list does not alternate while news spreads. Servers without a cluster or sentinels have no
/// witness; all that they have named stay in the list.
class membership {
  public:
    struct entry {
        member node;
        const reading* last;        ///< never null; valid until the next take()
        bool answers;               ///< false also if `last` is the answer of another node
        bool is_elsewhere = false;  ///< it answers at a seed, and its own address is known not to lead to it
    };

    membership(std::vector<endpoint> seeds, role of_seeds) : seeds_{std::move(seeds)}, seed_role_{of_seeds} {}

    void take(reading news);
    /// The addresses to ask. The seeds stay among them.
    [[nodiscard]] std::map<endpoint, role> addresses() const;
    /// Empty until a seed has answered.
    [[nodiscard]] std::vector<entry> entries() const;
    [[nodiscard]] bool is_cluster() const { return is_cluster_; }
    [[nodiscard]] const reading& last_of(const endpoint& address) const;

  private:
    [[nodiscard]] bool is_seed(const endpoint& address) const;
    [[nodiscard]] bool answers_at(const member& node, const endpoint& address) const;
    [[nodiscard]] const endpoint* seed_of(const member& node) const;
    [[nodiscard]] entry entry_for(const member& node) const;
    [[nodiscard]] int misses_after(const reading& news) const;
    void consider_as_witness(const reading& news);
    void add_relatives(const reading& news);

    std::vector<endpoint> seeds_;
    role seed_role_;
    std::map<endpoint, reading> readings_;
    std::map<std::string, member> members_;  // by ID
    std::string witness_;
    std::pair<std::int64_t, std::ptrdiff_t> witness_rank_{};
    bool is_cluster_ = false;
};

}  // namespace valkeyxx::cli::top
