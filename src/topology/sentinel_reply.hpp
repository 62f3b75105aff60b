// The five commands about a service that a sentinel gets in one write, and its replies, which are untrusted input.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/sentinel_commands.hpp>

namespace valkeyxx::topology {

struct sentinel_report {
    std::string id = {};  ///< the sentinel's own ID; empty if it is not reported
    /// GET-MASTER-ADDR-BY-NAME: during a failover the new primary, from its promotion on.
    std::optional<endpoint> primary = {};
    commands::sentinel_primary state = {};  ///< during a failover still that of the old one, but with the new epoch
    bool tells_state = true;                ///< false: the user may only query the address
    std::vector<commands::sentinel_replica> replicas = {};
    std::vector<commands::sentinel_peer> peers = {};
    bool leads_failover = false;  ///< it was elected, and has not finished or aborted its failover
};

enum class sentinel_question : std::uint8_t { myid, state, replicas, peers, address };

/// In the order in which they are sent. The address comes last, so that it is not older than the other replies. If a
/// failover happens between them, the replies look as if it had just been decided.
constexpr sentinel_question sentinel_questions[] = {
    sentinel_question::myid,  sentinel_question::state,   sentinel_question::replicas,
    sentinel_question::peers, sentinel_question::address,
};

/// Passes each address in the report to `see`, which may change it.
template <class See>
void for_each_address(sentinel_report& in, See see) {
    if (in.primary) see(*in.primary);
    if (!in.state.address.host.empty()) see(in.state.address);
    for (auto& replica : in.replicas) see(replica.address);
    for (auto& peer : in.peers) see(peer.address);
}

/// The command that asks this about a service.
encoded_command request_for(sentinel_question q, std::string_view service);

/// Adds an answer to the report. Fails if the answer has an unexpected type or an unusable address.
result<void> read_answer(sentinel_question q, reply_view answer, sentinel_report& into);

}  // namespace valkeyxx::topology
