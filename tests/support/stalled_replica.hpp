// A replica that falls behind while it looks healthy.
#pragma once

#include <exception>

#include "testing/servers/server.hpp"

namespace valkeyxx::testing {

/// From now on the replica applies no write of its primary, nor anything after the first one. It still answers reads,
/// and its link counts as up. A restart ends it; a promotion does not, and writes then wait.
inline void stall_replication(const valkey_server& replica) {
    // A pause holds back the commands of the primary like those of any other client.
    replica.admin()({"CLIENT", "PAUSE", "3600000", "WRITE"});
}

/// The replica begins to apply what it has received meanwhile.
inline void resume_replication(const valkey_server& replica) {
    replica.admin()({"CLIENT", "UNPAUSE"});
}

/// Stalls replication until resume() is called or this is destroyed.
class stalled_replica {
  public:
    explicit stalled_replica(valkey_server& replica) : replica_{&replica} { stall_replication(replica); }
    stalled_replica(const stalled_replica&) = delete;
    stalled_replica& operator=(const stalled_replica&) = delete;
    ~stalled_replica() {
        try {
            resume();
        } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): a server that has ended is not stalled
        }
    }

    void resume() {
        if (replica_ != nullptr) resume_replication(*replica_);
        replica_ = nullptr;
    }

  private:
    valkey_server* replica_;
};

}  // namespace valkeyxx::testing
