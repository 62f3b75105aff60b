// What the laws have found in a run: violations, and cases that an exception covers.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "laws/ledger.hpp"
#include "laws/timeline.hpp"

namespace valkeyxx::simulation::laws {

enum class law : std::uint8_t { no_harm, recovery, options, confirmation };
inline constexpr std::size_t law_count = 4;
inline constexpr std::array<std::string_view, law_count> law_names{"no harm", "recovery", "options", "confirmation"};

/// README.md explains them.
enum class excuse : std::uint8_t {
    // No harm.
    plain_fails_too,
    cancelled,
    configured_limit,
    node_is_down,
    broken_connection,
    replaced_node,
    server_does_not_tell,
    wait_cannot_count,
    lost_script,
    announced_failover,
    left_after_read_only,
    // Recovery.
    new_client_fails_too,
    url_leads_there,
    no_node_ids,
    reported_gap,
    monitor_stays,
    // Options.
    may_be_refused,
    other_rule,
    follows_a_write,
    write_lost,
    // Confirmation.
    changed_nothing,
};
inline constexpr std::size_t excuse_count = 21;

struct excuse_name {
    law of;
    std::string_view text;
};
inline constexpr std::array<excuse_name, excuse_count> excuse_names{{
    {law::no_harm, "a plain connection fails too"},
    {law::no_harm, "cancelled"},
    {law::no_harm, "configured limit"},
    {law::no_harm, "when_down=fail"},
    {law::no_harm, "broken connection"},
    {law::no_harm, "replaced node"},
    {law::no_harm, "server does not tell"},
    {law::no_harm, "WAIT cannot count"},
    {law::no_harm, "lost script"},
    {law::no_harm, "announced failover"},
    {law::no_harm, "left after READONLY"},
    {law::recovery, "a new client fails too"},
    {law::recovery, "URL leads there"},
    {law::recovery, "no node IDs"},
    {law::recovery, "reported gap"},
    {law::recovery, "monitor stays"},
    {law::options, "options that do not fit"},
    {law::options, "another rule applies"},
    {law::options, "follows a write"},
    {law::options, "failover lost the write"},
    {law::confirmation, "changed nothing"},
}};

/// Which check of a law has failed.
enum class symptom : std::uint8_t {
    // No harm.
    failed,
    reply_dropped,
    out_of_order,
    message_lost,
    // Recovery.
    cannot_call,
    cannot_publish,
    cannot_receive,
    never_ends,
    other_deployment,
    unreported_gap,
    // Options.
    refused,
    late,
    read_at_replica,
    stale,
    not_apart,
    ran_twice,
    retried,
    wrong_executed,
    wrong_reply,
    // Confirmation.
    too_few_replicas,
    seems_not_to_have_run,
};

constexpr law law_of(symptom s) noexcept {
    if (s <= symptom::message_lost) return law::no_harm;
    if (s <= symptom::unreported_gap) return law::recovery;
    return s <= symptom::wrong_reply ? law::options : law::confirmation;
}

struct violation {
    symptom what;
    std::string text;
};

struct findings {
    std::array<std::uint64_t, law_count> checked{};
    std::array<std::uint64_t, excuse_count> excused{};
    std::vector<violation> violations;

    void check(law which) noexcept { ++checked[static_cast<std::size_t>(which)]; }
    void except(excuse why) noexcept { ++excused[static_cast<std::size_t>(why)]; }
};

}  // namespace valkeyxx::simulation::laws
