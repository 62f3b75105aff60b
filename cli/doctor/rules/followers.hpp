// Who confirms the writes of a primary, and who could replace it.
#pragma once

#include <string>
#include <vector>

#include "cli/doctor/rules/layout.hpp"

namespace valkeyxx::cli::doctor {

struct follower {
    std::string name{};
    const member* who = nullptr;  ///< nullptr: only the primary knows it
    bool confirms = false;        ///< WAIT counts it
    bool is_unsynced = false;     ///< it has had no link since its start, or its data is not from this primary
    bool may_be_foreign = false;  ///< it has no link, and a server has not told the IDs that show whose data it has
    std::string bar{};            ///< why it is never promoted; empty if nothing is known
    double priority = 0;          ///< for sentinels, who take the lowest; 0 without them

    [[nodiscard]] double offset() const { return who == nullptr ? 0 : who->info().number("slave_repl_offset"); }
    /// Whether it has answered INFO.
    [[nodiscard]] bool is_examined() const { return who != nullptr && who->info().has("role"); }
};

/// The replicas of the shard, and all others that its primary lists. The primary must have answered INFO.
std::vector<follower> followers_of(const shard& one, const layout& plan);

/// Those among which a failover would choose now, by their offsets.
std::vector<const follower*> first_in_line(const std::vector<follower>& followers, deployment_kind kind);

}  // namespace valkeyxx::cli::doctor
