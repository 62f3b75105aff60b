// Commands of Valkey Sentinel, for a `sentinel` or for a `client` that is connected to one sentinel.
//
//   vk::sentinel watch{"valkey+sentinel://10.0.0.1:26379,10.0.0.2:26379/mymaster"};
//   for (const auto& r : watch.execute(sentinel_replicas("mymaster"))) std::cout << r.address.text() << '\n';
//
// Other servers return the error ERR. Source of all commands: https://valkey.io/topics/sentinel
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/exact.hpp>

namespace valkeyxx {

namespace commands {

/// The state of a server or sentinel as a sentinel sees it: the elements of `flags`.
struct sentinel_flags {
    bool primary = false;       ///< `master`: the primary of a service
    bool replica = false;       ///< `slave`
    bool s_down = false;        ///< subjectively down: it has not answered this sentinel correctly for `down_after`
    bool o_down = false;        ///< objectively down: enough sentinels agree
    bool disconnected = false;  ///< this sentinel is not connected to it
    bool failover = false;      ///< `failover_in_progress`: this sentinel is replacing the primary
};

/// A service and its primary, as one sentinel sees them.
struct sentinel_primary {
    std::string name = {};  ///< the name of the service
    endpoint address = {};  ///< the address of the primary; during a failover, still that of the old one
    std::string id = {};    ///< the run ID of the server; empty if the sentinel does not know it
    sentinel_flags flags = {};
    std::uint64_t epoch = 0;  ///< `config-epoch`: increases with each failover
    std::int64_t replicas = 0;
    std::int64_t other_sentinels = 0;
    std::int64_t quorum = 0;  ///< how many sentinels have to consider the primary down for a failover
    std::chrono::milliseconds down_after{0};
    std::chrono::milliseconds last_answer{0};  ///< `last-ok-ping-reply`: the time since then
};

/// A replica of a service, as one sentinel sees it.
struct sentinel_replica {
    endpoint address = {};
    std::string id = {};
    sentinel_flags flags = {};
    bool linked = false;          ///< it is connected to its primary
    endpoint primary = {};        ///< the primary that it replicates
    std::int64_t priority = 100;  ///< 0: it is never promoted
    std::int64_t offset = 0;      ///< its replication offset
    bool announced = true;        ///< `replica-announced`: sentinels report it to clients
};

/// Another sentinel that monitors the same service.
struct sentinel_peer {
    endpoint address = {};
    std::string id = {};
    sentinel_flags flags = {};
};

/// All services that the sentinel monitors.
[[nodiscard]] command<std::vector<sentinel_primary>> sentinel_masters();
/// One service. Errors: ERR if the sentinel does not monitor it.
[[nodiscard]] command<sentinel_primary> sentinel_master(std::string_view service);
/// The replicas of a service, including those that are down. Errors: ERR if the sentinel does not monitor the service.
[[nodiscard]] command<std::vector<sentinel_replica>> sentinel_replicas(std::string_view service);
/// The other sentinels that monitor the service. Errors: ERR if this one does not monitor it.
[[nodiscard]] command<std::vector<sentinel_peer>> sentinel_sentinels(std::string_view service);
/// The address of the primary; during a failover, that of the new one as soon as it is promoted. nullopt if the
/// sentinel does not monitor the service.
[[nodiscard]] command<std::optional<endpoint>> sentinel_get_master_addr_by_name(std::string_view service);
/// The ID of the sentinel.
[[nodiscard]] command<std::string> sentinel_myid();
/// Checks whether the sentinels could start a failover now. Returns a text that begins with OK. Errors: NOQUORUM, with
/// the reason.
[[nodiscard]] command<std::string> sentinel_ckquorum(std::string_view service);

/// Starts a failover without asking the other sentinels, and does not wait until it is complete. Errors: NOGOODSLAVE,
/// INPROG.
[[nodiscard]] command<void> sentinel_failover(std::string_view service);
/// The same with COORDINATED (Valkey 9): the primary pauses the writes of all clients until a replica has caught up. It
/// needs an election among the sentinels, and a primary that answers. Errors: also NOGOODPRIMARY.
[[nodiscard]] command<void> sentinel_failover_coordinated(std::string_view service);
/// Starts to monitor a service. Errors: ERR if the name is in use or the host is unknown.
[[nodiscard]] command<void> sentinel_monitor(std::string_view service, const endpoint& primary,
                                             exact<std::int64_t> quorum);
/// Stops monitoring a service.
[[nodiscard]] command<void> sentinel_remove(std::string_view service);
/// Discards the state of the services whose names match the pattern: replicas, sentinels and failovers. Returns the
/// number of services.
[[nodiscard]] command<std::int64_t> sentinel_reset(std::string_view pattern);
/// Changes an option of a service. Example: `sentinel_set("mymaster", "quorum", 2)`
[[nodiscard]] command<void> sentinel_set(std::string_view service, std::string_view option, const argument& value);
/// Rewrites the configuration file.
[[nodiscard]] command<void> sentinel_flushconfig();
/// The sentinel's own options whose names match the pattern.
[[nodiscard]] command<std::unordered_map<std::string, std::string>> sentinel_config_get(std::string_view pattern);
/// Changes one of the sentinel's own options. For those of a service, use sentinel_set().
[[nodiscard]] command<void> sentinel_config_set(std::string_view option, const argument& value);
/// The cached INFO output of the primary and the replicas, as the sentinel returns it.
[[nodiscard]] command<value> sentinel_info_cache(std::string_view service);
/// The pending and running scripts, as the sentinel returns them.
[[nodiscard]] command<value> sentinel_pending_scripts();
/// For tests: the sentinel exits at the given point of the next failover that it leads, such as "crash-after-election".
[[nodiscard]] command<void> sentinel_simulate_failure(std::string_view when);

}  // namespace commands

template <>
struct reply_to<commands::sentinel_primary> {
    static result<commands::sentinel_primary> from(reply_view v);
};
template <>
struct reply_to<commands::sentinel_replica> {
    static result<commands::sentinel_replica> from(reply_view v);
};
template <>
struct reply_to<commands::sentinel_peer> {
    static result<commands::sentinel_peer> from(reply_view v);
};
/// From an array of host and port. Error `unexpected_reply` if the port is not from 0 to 65535.
template <>
struct reply_to<endpoint> {
    static result<endpoint> from(reply_view v);
};

}  // namespace valkeyxx
