// The cases in which a law does not hold, and how often each may occur. README.md explains them.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace valkeyxx::simulation::laws {

enum class law : std::uint8_t { no_harm, recovery, options, confirmation };
inline constexpr std::size_t law_count = 4;
inline constexpr std::array<std::string_view, law_count> law_names{"no harm", "recovery", "options", "confirmation"};

/// No client could do better without a cost for every healthy call, or the user has asked for it.
enum class excuse : std::uint8_t {
    // No harm.
    plain_fails_too,
    cancelled,
    configured_limit,
    node_is_down,
    no_node_in_time,
    broken_connection,
    replaced_node,
    overtaken,
    server_does_not_tell,
    late_write,
    announced_failover,
    reported_gap,
    lost_script,
    mixed_writes_wait,
    new_sentinels_doubted,
    outdated_replication_id,
    // Recovery.
    new_client_fails_too,
    url_leads_there,
    no_node_ids,
    // Options.
    may_be_refused,
    other_rule,
    follows_a_write,
    write_lost,
    // Confirmation.
    changed_nothing,
};

struct allowance {
    law of;
    std::string_view name;
    double limit;  ///< of a million checks of its law
};

/// In the order of `excuse`.
inline constexpr auto excuses = std::to_array<allowance>({
    {law::no_harm, "a plain connection fails too", 46'000},
    {law::no_harm, "cancelled", 19'000},
    {law::no_harm, "configured limit", 7'000},
    {law::no_harm, "when_down=fail", 1'600},
    {law::no_harm, "no node in time", 750},
    {law::no_harm, "broken connection", 500},
    {law::no_harm, "replaced node", 110},
    {law::no_harm, "overtaken", 25},
    {law::no_harm, "server does not tell", 8},
    {law::no_harm, "late write", 5},
    {law::no_harm, "announced failover", 12},
    {law::no_harm, "reported gap", 1'900},
    {law::no_harm, "lost script", 40},
    {law::no_harm, "mixed writes wait", 1},
    {law::no_harm, "new sentinels doubted", 1},
    {law::no_harm, "outdated replication ID", 1},
    {law::recovery, "a new client fails too", 4'500},
    {law::recovery, "URL leads there", 1'200},
    {law::recovery, "no node IDs", 32'000},
    {law::options, "options that do not fit", 24'000},
    {law::options, "another rule applies", 35},
    {law::options, "follows a write", 100},
    {law::options, "failover lost the write", 500},
    {law::confirmation, "changed nothing", 13'500},
});
static_assert(excuses.size() == static_cast<std::size_t>(excuse::changed_nothing) + 1);

}  // namespace valkeyxx::simulation::laws
