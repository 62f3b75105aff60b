// Shards and replicas join the cluster and leave it. After each change, commands for all shards and for all nodes must
// reach exactly its members. They come from clients that do nothing else, so no redirect tells these of the change.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/faults.hpp"
#include "chaos/load.hpp"

namespace valkeyxx::chaos {

class membership {
  public:
    /// Requires the landmarks of surveyor.hpp.
    membership(cluster_under_test& cluster, load& users, const std::vector<face_kind>& kinds);

    /// They refer to this object.
    std::vector<fault> faults();

  private:
    void add_and_remove_shard();
    void add_and_remove_replica();
    void learn_topology();
    void inspect_after(const std::string& change);
    void list_keys(face& way);
    void load_function(face& way);
    void configure(face& way);

    cluster_under_test& cluster_;
    testing::valkey_cluster& nodes_;
    tally& counts_;
    std::vector<face*> faces_;
    std::uint64_t last_mark_ = 1000;  // what the last command has left at the nodes
};

}  // namespace valkeyxx::chaos
