#include "routing/retry/timeout_error.hpp"

#include <algorithm>
#include <utility>

namespace valkeyxx::routing {
namespace {

std::string in_ms(std::chrono::nanoseconds time) {
    const auto rounded = std::chrono::round<std::chrono::milliseconds>(std::max(time, std::chrono::nanoseconds{}));
    return std::to_string(rounded.count()) + " ms";
}

const char* text_of(wait_reason why) noexcept {
    switch (why) {
        case wait_reason::none:
            break;
        case wait_reason::connection:
            return " for a connection";
        case wait_reason::room:
            return " for room in its limits";
        case wait_reason::topology:
            return " for a topology";
        case wait_reason::retry:
            return " for a retry";
        case wait_reason::earlier:
            return " behind earlier commands";
        case wait_reason::unreachable:
            return " for a node that cannot be reached";
        case wait_reason::refusing:
            return " for a node that refuses commands";
        case wait_reason::limit:
            return " behind other commands for a slow node";
        case wait_reason::successor:
            return " for an announced failover";
    }
    return "";
}

// Such as " (waited 120 ms in the client for a connection, 80 ms for the server)".
std::string time_spent(const std::optional<time_account>& time, last_stage stage) {
    if (!time) return {};
    const std::string in_client = in_ms(time->in_client) + " in the client" + text_of(time->reason);
    if (stage < last_stage::sending) return " (waited " + in_client + ")";
    return " (waited " + (time->reason != wait_reason::none ? in_client + ", " : std::string{}) +
           in_ms(time->since_written) + (stage == last_stage::sending ? " for sending)" : " for the server)");
}

const char* cause_of(const overdue_request& r) noexcept {
    if (r.is_behind_silence && !r.may_have_run) return "the node did not answer earlier commands";
    if (r.is_too_late) return "not sent, since no reply could arrive";
    if (r.stage == last_stage::queued) return "no connection";
    if (r.stage >= last_stage::sending && !r.may_have_run) return "the connection accepted no more data";
    return r.stage == last_stage::behind_same_read ? "no reply to an identical cached read" : "no reply";
}

}  // namespace

error timeout_error(const overdue_request& r) {
    std::string text = std::string{cause_of(r)} + " within the deadline" + time_spent(r.time, r.stage);
    if (r.last_error != nullptr) text += "; the last error was: " + r.last_error->text();
    if (!r.topology_problem.empty()) text.append("; ").append(r.topology_problem);
    if (r.open_slot) {
        text += "; slot " + std::to_string(*r.open_slot) +
                " was open during the call: while it moves key by key, an exactly-once write waits. Finish the move. " +
                way_without_record;
    }
    return {errc::timed_out, std::move(text)};
}

error too_late_to_send(const std::optional<time_account>& time) {
    return {errc::timed_out, "not sent, since the node is too slow to answer within the deadline" +
                                 time_spent(time, last_stage::in_client)};
}

error no_room_error(bool is_cancelled, const std::string& load) {
    if (is_cancelled) return {errc::cancelled, "cancelled while it waited for room: " + load};
    return {errc::timed_out, "no room within the deadline: " + load};
}

error slot_not_served(std::uint16_t slot) {
    return {errc::slot_not_served, "no node serves slot " + std::to_string(slot)};
}

}  // namespace valkeyxx::routing
