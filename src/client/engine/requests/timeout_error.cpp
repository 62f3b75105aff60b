#include "client/engine/requests/timeout_error.hpp"

#include <algorithm>

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {
namespace {

std::string in_ms(io::clock::duration time) {
    const auto rounded = std::chrono::round<std::chrono::milliseconds>(std::max(time, io::clock::duration{}));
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

}  // namespace

std::string time_spent(const engine& e, const request& r, last_stage stage, io::time_point now) {
    if (r.facts().how == handling::blocks || !r.room.counted) return {};
    const io::time_point called = r.deadline() - e.time_allowed(r);
    const auto in_client = [&](io::time_point until) {
        return in_ms(until - called) + " in the client" + text_of(r.waited.reason);
    };
    if (stage == last_stage::in_client) return " (waited " + in_client(now) + ")";
    const bool has_waited = r.waited.reason != wait_reason::none;
    const io::time_point written = has_waited ? r.deadline() - std::chrono::milliseconds{r.waited.left_ms} : called;
    return " (waited " + (has_waited ? in_client(written) + ", " : std::string{}) + in_ms(now - written) +
           (stage == last_stage::sending ? " for sending)" : " for the server)");
}

error too_late_to_send(const engine& e, const request& r, io::time_point now) {
    return error{errc::timed_out, "not sent, since the node is too slow to answer within the deadline" +
                                      time_spent(e, r, last_stage::in_client, now)};
}

error slot_not_served(std::uint16_t slot) {
    return error{errc::slot_not_served, "no node serves slot " + std::to_string(slot)};
}

}  // namespace valkeyxx::clients
