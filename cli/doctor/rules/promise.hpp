// What the options of a URL promise about writes, and whether the servers keep that promise.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <valkeyxx/config.hpp>

#include "cli/doctor/rules/diagnosis.hpp"
#include "cli/doctor/rules/promise_problem.hpp"

namespace valkeyxx::cli::doctor {

struct promise {
    std::size_t confirmed_by = 0;
    std::size_t min_replicas_acknowledging = 0;
    bool is_exactly_once = false;
    std::string once_prefix{};
    std::string user{};          ///< who writes
    bool restarts_late = false;  ///< the operator says that a failed primary starts only after it has been replaced

    [[nodiscard]] bool needs_records() const { return is_exactly_once || min_replicas_acknowledging > 0; }
    /// Of the writes that wait for replicas, some wait for so few, and some for so many. 0: none waits.
    [[nodiscard]] std::size_t fewest_confirmations() const;
    [[nodiscard]] std::size_t most_confirmations() const;
    /// "repeat=exactly_once&confirmed_by=1"
    [[nodiscard]] std::string options() const;
    /// The options with which all writes that wait do so for this number of replicas.
    [[nodiscard]] std::string options_for(std::size_t confirmations) const;
};

/// nullopt if the settings promise nothing.
std::optional<promise> promise_of(const config& settings);

enum class possible : std::uint8_t { no, unknown, yes };

/// Whether a harm can happen. The reason names no node, so that it is the same for shards in the same state.
struct outcome {
    possible answer = possible::no;
    std::string reason{};

    /// Keeps the worst answer, and the first reason for it.
    void raise(possible to, const std::string& why);
};

struct shard_outlook {
    std::string primary{};
    std::size_t replicas = 0;  ///< all that follow it or should
    outcome loss{};            ///< of confirmed writes, if one server dies
    outcome partition_loss{};  ///< in a partition, or if a primary hangs and continues
    outcome stop{};            ///< of writes beyond a failover, if one server dies
};

/// What the operator expects: one for each store of the manual.
enum class requirement : std::uint8_t { no_loss, no_stop };

struct promise_verdict {
    promise of{};
    std::vector<shard_outlook> shards{};
    std::map<promise_problem, finding> problems{};
    std::map<std::string, std::vector<evidence>> unchecked{};  ///< the reasons for each subject

    /// Only if nothing is unknown.
    [[nodiscard]] bool meets(requirement wanted) const;
};

}  // namespace valkeyxx::cli::doctor
