// Sends a script of a pattern until the online replicas have what it has written.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <string_view>

#include "patterns/common/replica_rules.hpp"
#include "patterns/common/runner.hpp"

namespace valkeyxx::patterns {

/// What one client knows about the replicas of its shards. Thread-safe.
class replica_memory {
  public:
    /// Calls `use` with the known_replicas of a shard, under a mutex.
    template <class Use>
    auto with(std::size_t shard, const Use& use) {
        const std::lock_guard guard{mutex_};
        return use(shards_[shard]);
    }

  private:
    std::mutex mutex_;
    std::map<std::size_t, known_replicas> shards_;
};

/// Makes the call of a script that is with_replica_count(), and safe to repeat.
using replicated_script = std::function<command<value>(const replica_try&)>;

/// @param key  of the script; it and `run` must outlast the task
task<result<value>> write_replicated(runner& run, std::string_view key, replicated_script call, replica_terms terms,
                                     event stop);

}  // namespace valkeyxx::patterns
