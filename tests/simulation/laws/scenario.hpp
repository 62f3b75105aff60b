// Everything about a run of the whole client that is decided before it begins.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "plan.hpp"

#include <valkeyxx/message.hpp>

namespace valkeyxx::simulation::laws {

/// What a caller does between two pauses.
enum class activity : std::uint8_t {
    command,
    burst,  ///< commands for one key; an asynchronous caller does not wait for one before it starts the next
    pipeline,
    transaction,
    session,
    blocking,
    publish,
    cached_reads,
    several_nodes,
    upkeep,  ///< functions of the client that send no command
};
inline constexpr std::size_t activity_kinds = 10;

/// In how many percent of the calls each option is set, independently of the others.
struct option_shares {
    int within = 0;
    int read = 0;
    int at_most_stale = 0;
    int confirmed = 0;
    int unconfirmed = 0;
    int apart = 0;
    int exactly_once = 0;
    int repeatable = 0;
    int no_retry = 0;
    int cancelled = 0;
    int target = 0;
    int module = 0;  ///< of the appends are commands that the client must ask the servers about
};

/// What the observer of the client asks for.
enum class observation : std::uint8_t { none, events, commands, starts };

struct scenario {
    plan servers;  ///< with the faults and the client's configuration

    bool synchronous = false;
    bool shares_cache = false;      ///< it has a `shared_cache`
    bool shares_sentinels = false;  ///< it has a `sentinel_link`
    bool has_credential_source = false;
    observation observed = observation::none;

    std::size_t callers = 1;  ///< threads
    duration think{};         ///< the longest pause of a caller
    /// Only some, as in real programs: one feature often repairs what another one does not notice.
    std::vector<activity> activities;
    option_shares shares;
    std::chrono::milliseconds usual_limit{};  ///< for most calls with within(); 0: each has its own
    std::size_t longest_burst = 2;
    int large_percent = 0;  ///< of the values of SET are large transfers

    std::vector<channel_kind> subscriptions;
    bool has_handlers = false;  ///< each subscription has its own
    bool keyspace_subscription = false;
    subscriber_options queue;
    bool monitors = false;

    [[nodiscard]] bool does(activity what) const {
        return std::find(activities.begin(), activities.end(), what) != activities.end();
    }
    [[nodiscard]] bool is_cluster() const noexcept { return !servers.single; }
    [[nodiscard]] bool has_sentinels() const noexcept { return servers.sentinels != 0; }
    [[nodiscard]] bool is_single_server() const noexcept { return !is_cluster() && !has_sentinels(); }
    /// The longest round trip to a node that is not `distant`.
    [[nodiscard]] duration round_trip() const noexcept { return 2 * servers.far; }
};

inline constexpr std::size_t large_value = 600'000;

scenario make_scenario(std::uint64_t seed, const wishes& w);

}  // namespace valkeyxx::simulation::laws
