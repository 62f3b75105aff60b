// Judges for each shard whether its servers keep the promise of a URL.
#pragma once

#include <string>
#include <vector>

#include "cli/doctor/rules/followers.hpp"
#include "cli/doctor/rules/layout.hpp"
#include "cli/doctor/rules/promise.hpp"

namespace valkeyxx::cli::doctor {

promise_verdict judge_promise(const promise& made, const layout& plan);

// The parts of judge_promise().

/// A shard whose primary has answered INFO, and where its results go.
struct shard_case {
    const promise& made;
    const layout& plan;
    const shard& one;
    const std::vector<follower>& followers;
    shard_outlook& outlook;
    promise_verdict& verdict;

    void add(promise_problem what, const std::string& node, const std::string& fact) const;
    /// These two ignore a text that the problem has already.
    void advise(promise_problem what, const std::string& sentences) const;
    void add_step(promise_problem what, const examined_node& node, const std::vector<std::string>& words) const;
    /// @param hidden  becomes unknown, unless the harm is certain
    void not_checked(const std::string& subject, const std::string& node, const std::string& reason,
                     outcome& hidden) const;
};

/// The number of followers, and which of them a failover would choose.
void judge_followers(const shard_case& at);
/// The settings and rights at each server that is the primary or can become it.
void judge_servers(const shard_case& at);

}  // namespace valkeyxx::cli::doctor
