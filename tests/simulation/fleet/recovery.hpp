// When the servers work again after an incident, and when each client does.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "fleet/scenarios.hpp"

namespace valkeyxx::simulation::fleet {

/// The time that clients have to work again, after the servers do.
inline constexpr std::chrono::seconds time_to_recover{2};

struct recovery_times {
    static constexpr duration never = duration::max();

    // From the start of the run.
    std::chrono::seconds begin{};
    std::optional<duration> servers_work;  ///< all that the incident has hit
    std::chrono::seconds end{};            ///< the next incident begins, or the load ends

    /// For each client, the longest time that one of the incident's shards has worked before a command for it
    /// succeeded.
    std::vector<duration> clients;
    /// Commands for any shard that were started when the time to recover was over, and how many of them have failed.
    std::uint64_t later = 0;
    std::uint64_t later_failed = 0;
};

/// Follows one incident.
class recovery {
  public:
    /// @param end  see recovery_times::end
    recovery(world& w, incident what, std::chrono::seconds end, std::size_t clients);
    recovery(const recovery&) = delete;
    recovery& operator=(const recovery&) = delete;

    /// A command has its result now.
    void ended(std::size_t client, std::size_t shard, duration started, bool succeeded);
    /// The shards that work again, and for which no command of this client has succeeded since.
    [[nodiscard]] std::vector<std::size_t> unproven(std::size_t client) const;
    [[nodiscard]] recovery_times times() const;

  private:
    struct shard_state {
        std::optional<duration> works_since;
        std::vector<duration> first_success;  // by client, from works_since
    };

    void look_at_servers();
    [[nodiscard]] bool is_over() const noexcept { return scheduler::elapsed() >= times_.end; }

    world& world_;
    incident incident_;
    std::vector<shard_state> shards_;  // by shard; those that the incident does not hit stay empty
    recovery_times times_;
};

}  // namespace valkeyxx::simulation::fleet
