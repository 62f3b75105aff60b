// Why a request does not use the shared connection to its node, and what follows from each reason. See decision 015.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include <valkeyxx/detail/handling.hpp>

namespace valkeyxx::routing {

enum class lease_reason : std::uint8_t {
    none,           ///< it is an ordinary command
    blocking,       ///< it may block at the server, and would hold up all others
    session,        ///< it needs the state of its session's connection
    apart,          ///< it has apart()
    past_transfer,  ///< its pipeline or split command began during a large transfer
    confirmed,      ///< of a connection that confirmed writes share; no request has it
    probe,  ///< it must get through while other connections are silent: a question about one of them, or SCRIPT KILL
};

/// Whether a request uses an exclusive connection only to pass a large transfer.
enum class detour : std::uint8_t {
    none,
    taken,
    declined,  ///< that connection was refused, or was not ready before the shared one was free
};

struct lease_terms {
    /// It goes to the shared connection unless something is in the way there. So it can rely on what is known about
    /// that connection: cached replies, the offset of a replica, a limit on what is in flight.
    bool prefers_shared = false;
    /// It always gets an exclusive connection, and keeps no order with other requests.
    bool stands_alone = false;
    /// An exclusive connection gives it the guarantees of the shared one. The connection stays open after a write was
    /// given up, and it is closed when its node is no longer the primary.
    bool like_shared = false;
};

/// By lease_reason.
inline constexpr std::array<lease_terms, 7> terms_of_reasons{{
    {.prefers_shared = true, .like_shared = true},  // none
    {.stands_alone = true},                         // blocking
    {.stands_alone = true},                         // session
    {.like_shared = true},                          // apart
    {.prefers_shared = true, .like_shared = true},  // past_transfer
    {.like_shared = true},                          // confirmed
    {.stands_alone = true},                         // probe
}};

[[nodiscard, gnu::always_inline]] constexpr const lease_terms& terms_of(lease_reason why) noexcept {
    return terms_of_reasons[static_cast<std::size_t>(why)];
}

/// What is known about a request of a user when it starts.
struct lease_needs {
    bool in_session = false;
    handling how = handling::ordinary;
    lease_reason of_call = lease_reason::none;  ///< of the pipeline or split command that it is for
    bool apart = false;                         ///< it has apart()
};

[[nodiscard, gnu::always_inline]] constexpr lease_reason reason_for(const lease_needs& request) noexcept {
    if (request.in_session) return lease_reason::session;
    if (request.how == handling::blocks) return lease_reason::blocking;
    if (request.of_call != lease_reason::none) return request.of_call;
    return request.apart ? lease_reason::apart : lease_reason::none;
}

}  // namespace valkeyxx::routing
