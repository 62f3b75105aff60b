// The cases in which a law does not hold, and how often each may occur. README.md explains them.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace valkeyxx::simulation::laws {

enum class law : std::uint8_t { calm, order, effort, recovery, options, confirmation };
inline constexpr std::size_t law_count = 6;
inline constexpr std::array<std::string_view, law_count> law_names{"calm",     "order",   "effort",
                                                                   "recovery", "options", "confirmation"};

/// No client could do better without a cost for every healthy call, or the user has asked for it.
enum class excuse : std::uint8_t {
    // Calm.
    fault,
    cannot_succeed,
    cancelled,
    configured_limit,
    lost_script,
    replaced_node,
    server_does_not_tell,
    reported_gap,
    // Order.
    late_write,
    repeat_cut_short,
    // Recovery.
    new_client_fails_too,
    url_leads_there,
    no_node_ids,
    // Options.
    may_be_refused,
    other_rule,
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
    {law::calm, "fault", 14'000},
    {law::calm, "cannot succeed", 42'000},
    {law::calm, "cancelled", 19'000},
    {law::calm, "configured limit", 8'500},
    {law::calm, "lost script", 300},
    {law::calm, "replaced node", 110},
    {law::calm, "server does not tell", 8},
    {law::calm, "reported gap", 1'900},
    {law::order, "late write", 20},
    {law::order, "repeat cut short", 20},
    {law::recovery, "a new client fails too", 7'000},
    {law::recovery, "URL leads there", 1'200},
    {law::recovery, "no node IDs", 32'000},
    {law::options, "options that do not fit", 29'000},
    {law::options, "another rule applies", 35},
    {law::options, "failover lost the write", 500},
    {law::confirmation, "changed nothing", 13'500},
});
static_assert(excuses.size() == static_cast<std::size_t>(excuse::changed_nothing) + 1);

}  // namespace valkeyxx::simulation::laws
