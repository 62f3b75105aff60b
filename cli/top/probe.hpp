// The questions of top to one node.
#pragma once

#include <chrono>

#include "cli/connection/node_link.hpp"
#include "cli/connection/survey_visit.hpp"
#include "cli/top/reading.hpp"

namespace valkeyxx::cli::top {

struct round_trip {
    std::chrono::nanoseconds took;
    result<value> reply;

    /// Also with an error.
    [[nodiscard]] bool is_answered() const { return reply || is_error_reply(reply.error()); }
};

/// Each question waits for up to `command_timeout`.
class probe {
  public:
    /// Does not connect. `settings` must outlive it.
    /// @param needs_info  false: a server that refuses INFO is read without its figures
    probe(const config& settings, const endpoint& address, bool is_sentinel, bool needs_info);

    reading read();
    round_trip ping();
    /// Can be called from any thread. The others then fail at once.
    void close() { link_.server().close(); }

  private:
    /// Throws `exception` if the node does not tell what a reading needs.
    node_visit visit();
    [[nodiscard]] bool says_cluster(const node_visit& seen) const;
    void add_cluster(reading& to, const node_visit& seen);
    void use_addresses_for_clients(std::vector<listed_node>& listed);
    void add_replication(reading& to, const node_visit& seen) const;

    const config& settings_;
    visit_as kind_;  // a server gets CLUSTER commands only after it has said that it is in a cluster
    bool needs_info_;
    result<value> hello_ = value{};  // of the last visit, if it tells what INFO has withheld
    std::string announced_;          // the nodes for which `for_clients_` was asked
    std::vector<listed_node> for_clients_;
    node_link link_;
};

}  // namespace valkeyxx::cli::top
