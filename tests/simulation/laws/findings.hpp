// What the laws have found in a run: violations, and cases that an exception covers.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "laws/exceptions.hpp"

namespace valkeyxx::simulation::laws {

/// Which check of a law has failed.
enum class symptom : std::uint8_t {
    // Calm.
    failed,
    reply_dropped,
    element_lost,
    message_lost,
    // Order.
    out_of_order,
    // Effort.
    sent_too_often,
    // Recovery.
    cannot_call,
    cannot_publish,
    cannot_receive,
    never_ends,
    other_deployment,
    unreported_gap,
    // Options.
    refused,
    not_refused,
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
    if (s <= symptom::message_lost) return law::calm;
    if (s == symptom::out_of_order) return law::order;
    if (s == symptom::sent_too_often) return law::effort;
    if (s <= symptom::unreported_gap) return law::recovery;
    return s <= symptom::wrong_reply ? law::options : law::confirmation;
}

struct violation {
    symptom what;
    std::string text;
};

/// Without the calls that would have failed without a fault, too.
struct call_counts {
    std::uint64_t all = 0;
    std::uint64_t failed = 0;

    void add(const call_counts& more) noexcept {
        all += more.all;
        failed += more.failed;
    }
    [[nodiscard]] double percent() const noexcept {
        return all == 0 ? 0 : 100 * static_cast<double>(failed) / static_cast<double>(all);
    }
};

struct findings {
    call_counts calls;
    std::array<std::uint64_t, law_count> checked{};
    std::array<std::uint64_t, excuses.size()> excused{};
    std::vector<violation> violations;

    void check(law which) noexcept { ++checked[static_cast<std::size_t>(which)]; }
    void except(excuse why) noexcept { ++excused[static_cast<std::size_t>(why)]; }
};

}  // namespace valkeyxx::simulation::laws
