// The kinds of findings, with what each means and what to do about it.
#pragma once

#include <cstdint>
#include <string_view>

namespace valkeyxx::cli::doctor {

/// In the order of a report: what stops commands, then its consequences, then risks.
enum class finding_kind : std::uint8_t {
    node_down,
    node_hung,
    clients_paused,
    script_busy,
    loading,
    clients_full,
    login_refused,
    certificate,
    wrong_address,
    node_reset,
    node_forgotten,
    foreign_node,
    bus_broken,
    client_buffers,
    memory_full,
    save_failed,
    replication_login,
    wrong_primary,
    sync_loop,
    replica_unlinked,
    replica_behind,
    replica_differs,
    too_few_replicas,
    failover_disabled,
    promotion_refused,
    vote_refused,
    sentinel_id_shared,
    sentinel_blind,
    sentinel_quorum,
    sentinels_disagree,
    majority_lost,
    slots_uncovered,
    slots_disagree,
    primary_unavailable,
    cluster_down,
    slots_open,
    keys_stranded,
    users_differ,
    commands_refused,
    evicting,
    big_keys,
    hot_keys,
    slow_commands,
    monitor_running,
    overloaded,
    slow_node,
    replica_missing,
    failover_slow,
    replica_beside_primary,
    majority_at_risk,
    uneven_shards,
    clock_wrong,
    users_unsaved,
    settings_differ,
    versions_differ,
};

struct description {
    std::string_view name;  ///< for scripts, which rely on it
    std::string_view title;
    std::string_view advice;  ///< safe in any state; commands that change roles or members come from advice/
};

description describe(finding_kind what);

}  // namespace valkeyxx::cli::doctor
