// The errors of requests whose deadline has passed. They say what the request has waited for, and for how long.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

/// The last sentence of an error for a write that has not got its exactly-once record.
inline constexpr const char* way_without_record =
    "If a second run does no harm, give the call repeatable(), and no exactly_once()";

/// What a request has last waited for in the client.
enum class wait_reason : std::uint8_t {
    none,
    connection,
    room,
    topology,
    retry,
    earlier,      ///< commands that it must not overtake
    unreachable,  ///< its node, in this state
    refusing,
    limit,      ///< room in the in_flight_limit of its node
    successor,  ///< of a primary that is about to be replaced
};

/// Where a request was when its deadline passed.
enum class last_stage : std::uint8_t {
    in_client,
    behind_same_read,  ///< in the client, where it has waited for the reply to an identical cached read
    queued,            ///< at a connection that has not written it
    sending,           ///< in the output buffer of a connection
    at_server,
};

/// How a request has spent its time.
struct time_account {
    wait_reason reason = wait_reason::none;  ///< of its last wait in the client
    std::chrono::nanoseconds in_client{};
    std::chrono::nanoseconds since_written{};
};

struct overdue_request {
    last_stage stage = last_stage::in_client;
    bool may_have_run = false;
    bool is_behind_silence = false;         ///< its connection holds it back, since earlier commands have no replies
    bool is_too_late = false;               ///< it blocks, and no reply could have arrived in the time that was left
    std::optional<time_account> time = {};  ///< nullopt: the error names no times
    const error* last_error = nullptr;
    std::string_view topology_problem = {};
    std::optional<std::uint16_t> open_slot = {};  ///< it has a record, and has waited for this slot to move
};

[[nodiscard]] error timeout_error(const overdue_request& r);
/// For a request that is not sent, since a slow node could not answer it before its deadline.
[[nodiscard]] error too_late_to_send(const std::optional<time_account>& time);
/// For a request that has waited for room in a limit. @param load  says what has filled the limit
[[nodiscard]] error no_room_error(bool is_cancelled, const std::string& load);
[[nodiscard]] error slot_not_served(std::uint16_t slot);

}  // namespace valkeyxx::routing
