#include "routing/replication/offset_memory.hpp"

#include <utility>

#include "base/brief_error.hpp"
#include "resp/server_error.hpp"
#include "routing/own_queries.hpp"

namespace valkeyxx::routing {

result<topology::replica_offsets> offsets_in(reply_view info) {
    if (info.is_error()) return resp::read_server_error(info.text());
    const auto role = topology::read_replication_info(info);
    if (role && !role->primary)
        return base::brief_error(errc::connection_lost, "the server is no longer the primary that has run it");
    auto offsets = topology::read_replica_offsets(info);
    // A real server has a backlog while it has a replica.
    if (!offsets || (offsets->history.empty() && offsets->online != 0)) return no_usable_offsets();
    return *std::move(offsets);
}

bool never_tells_offsets(const error& why) noexcept {
    return why == errc::server_error && is_declined(outcome_of(why));
}

// The request for their reports is a part of the replication stream.
bool are_imitated(const topology::replica_offsets& offsets, int counted) noexcept {
    return counted != 0 && (offsets.produced == 0 || offsets.online < counted);
}

error no_usable_offsets() noexcept {
    return base::brief_error(errc::server_error, "it has no usable replication offsets");
}

}  // namespace valkeyxx::routing
