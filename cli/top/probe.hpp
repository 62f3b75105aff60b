// The questions of top to one node.
#pragma once

#include <chrono>

#include "cli/connection/node_link.hpp"
#include "cli/top/reading.hpp"

namespace valkeyxx::cli::live {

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
    value ask(const command<value>& question) { return link_.run(question).value(); }
    void add_cluster(reading& to);
    void use_addresses_for_clients(std::vector<listed_node>& listed);
    void add_service(reading& to);
    void add_replication(reading& to, std::string_view info) const;

    const config& settings_;
    bool is_sentinel_;
    bool needs_info_;
    bool is_connected_ = false;
    std::string announced_;  // the nodes for which `for_clients_` was asked
    std::vector<listed_node> for_clients_;
    node_link link_;
};

}  // namespace valkeyxx::cli::live
