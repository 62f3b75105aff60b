// The clients of one set-up of the wide table. Each connects when it is first used, and stays for all cells.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/client.hpp>

#include "slots.hpp"
#include "wide/peer.hpp"

namespace valkeyxx::bench::wide {

class setup {
  public:
    /// Those that this build can run.
    static std::vector<std::string_view> names();

    /// @param ports  of the server; of a primary and its replica; or of the primaries of a cluster, as in slots.hpp
    setup(std::string_view name, std::vector<std::uint16_t> ports, const std::string& authority);

    client& sync();
    /// It has a thread of its own.
    async_client& async();

    [[nodiscard]] bool is_cluster() const { return is_cluster_; }
    [[nodiscard]] bool has_replica() const { return has_replica_; }
    /// The connections of hiredis to the primaries, or with `reads` to where valkeyxx sends reads.
    std::span<link> links(bool reads = false);
    /// An index in links().
    [[nodiscard]] std::size_t node_of(std::string_view key) const { return is_cluster_ ? owner_of(slot_of(key)) : 0; }
    /// A further connection to the primary of a key.
    [[nodiscard]] link new_link(std::string_view key) const { return {ports_[node_of(key)], settings_.tls.ca_file}; }

  private:
    std::vector<std::uint16_t> ports_;
    bool is_cluster_;
    bool has_replica_;
    config settings_;
    std::optional<client> sync_;
    std::optional<async_client> async_;
    std::vector<link> links_;
};

}  // namespace valkeyxx::bench::wide
