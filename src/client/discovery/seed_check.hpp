// Collects where the addresses of a cluster's URL lead during a refresh, for topology::url_rule. Requires the engine's
// lock.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "io/clock.hpp"
#include "routing/node_id.hpp"
#include "topology/cluster_identity.hpp"
#include "topology/url_rule.hpp"

namespace valkeyxx::clients {

class engine;

class seed_check {
  public:
    explicit seed_check(engine& e);

    [[nodiscard]] const std::vector<routing::node_id>& seeds() const noexcept { return seeds_; }
    [[nodiscard]] bool is_seed(routing::node_id node) const noexcept;
    /// Whether the running refresh asks the seeds before all other nodes.
    [[nodiscard]] bool prefers_seeds() const noexcept { return is_in_doubt() || checks_entry_; }
    /// When a refresh is needed to ask the seeds again; max(): never.
    [[nodiscard]] io::time_point due(io::time_point now) const noexcept;
    /// Whether a seed has led to another cluster, and the question is not settled.
    [[nodiscard]] bool is_in_doubt() const noexcept { return !others_.empty(); }

    /// The same for any address. Then even a client without config::auto_refresh needs a refresh.
    [[nodiscard]] bool has_met_other_cluster() const noexcept {
        return has_met_other_ || is_in_doubt() || is_provisional();
    }
    /// See topology::url_rule::is_provisional().
    [[nodiscard]] bool is_provisional() const noexcept { return rule_.is_provisional(); }

    /// At any time, also between refreshes.
    void met_other_cluster(routing::node_id node, const topology::cluster_identity& its);

    // --- a refresh ---

    void begin(io::time_point now) noexcept;
    /// A member has reported a topology. @param works  it reaches the others
    void answered(routing::node_id node, bool works) noexcept;
    void failed(routing::node_id node, const error& why);
    /// True: the client has started again from its URL, and expects the topology of another cluster.
    [[nodiscard]] bool end(io::time_point now);

  private:
    [[nodiscard]] bool has_entry_point() const noexcept;
    [[nodiscard]] bool leads_to(routing::node_id seed, const topology::cluster_identity& cluster) const;
    [[nodiscard]] std::size_t seeds_leading_to(const topology::cluster_identity& cluster) const;
    [[nodiscard]] routing::node_id best_supported(bool wants_former) const;

    engine& engine_;
    std::vector<routing::node_id> seeds_;
    topology::url_rule rule_;
    topology::entry_check entry_;
    std::map<routing::node_id, topology::cluster_identity> others_;  // by seed
    std::set<routing::node_id> foreign_;                             // the seeds that have led there in this refresh
    topology::cluster_identity former_;                              // the cluster that the client has left
    topology::url_findings found_;
    bool has_met_other_ = false;
    bool checks_entry_ = false;  // in this refresh
};

}  // namespace valkeyxx::clients
