// The rules of order between two calls that share a sequence. docs/guarantees.md has what they promise.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "routing/order/sequences.hpp"
#include "routing/order/standing.hpp"
#include "routing/retry/order_key.hpp"

namespace valkeyxx::routing {

/// What decides on the sequences of a call.
struct call_reach {
    const void* caller = nullptr;  ///< its pipeline or command stream, if it has one
    order_key slot = 0;
    std::uint16_t channel_group = 0;  ///< of `messages`: see attempt::channel_group()
    bool one_shard = false;
    bool among_calls = false;  ///< it keeps its order with the other calls of an asynchronous client
    std::span<const key_id> keys{};
    bool names_keys = false;  ///< `keys` are all its keys
    bool is_shared = false;   ///< it stands for separate calls, so only their keys concern it
};

/// A call is in the sequences of its keys, and of its caller and slot. One that can reach further keys has a full claim
/// to the sequence of its slot or, without a cluster, of the whole server. All others have a partial one. A message is
/// only in the sequences of its group of channels.
void claims_of(const call_reach& call, std::vector<claim>& into);

/// Whether a call without a record waits for earlier calls that have one for its keys, and may be repeated.
enum class behind_records : std::uint8_t { follows, awaits_confirmed, awaits_all };

/// What a call is about to do.
struct intent {
    way_to_node way{};
    bool passes_writes = false;  ///< it is a read, and its node takes no writes at the moment
    bool follows_write = false;  ///< it is a read that must see the earlier writes, whatever they wait for
    behind_records records = behind_records::follows;
    bool awaits_replicas = false;  ///< for those calls, their reply is not enough
};

/// Whether a call must wait for an earlier one in this sequence.
[[nodiscard]] bool must_wait(const standing& call, const intent& next, const standing& earlier,
                             const sequence_name& in) noexcept;

/// Whether the sequence shows that two calls of the client may have a key in common.
[[nodiscard]] bool may_share_key(const standing& a, const standing& b, const sequence_name& in) noexcept;

/// Whether a call that has returned must not run any more.
[[nodiscard]] bool is_overtaken(const standing& call) noexcept;

}  // namespace valkeyxx::routing
