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
};

/// A call is in the sequences of its keys, and a command of a pipeline also in that of its caller and slot. A call that
/// can reach further keys than it names has a full claim to the sequence of its slot or, without a cluster, of the
/// whole server. All others have a partial one. A message is only in the sequences of its group of channels.
void claims_of(const call_reach& call, std::vector<claim>& into);

/// Whether a call without a record waits for earlier calls that have one for its keys, and may be repeated.
enum class behind_records : std::uint8_t { follows, awaits_confirmed, awaits_all };

/// What a call is about to do.
struct intent {
    way_to_node way{};
    bool doubts_writes = false;  ///< it is a read, and its node has refused the last write
    behind_records records = behind_records::follows;
    bool awaits_replicas = false;  ///< for those calls, their reply is not enough
};

/// Whether both only read, and this sequence gives them no order.
[[nodiscard]] bool are_unrelated_reads(const standing& call, const standing& earlier, const sequence_name& in) noexcept;

/// Whether a call must wait for an earlier one in this sequence.
[[nodiscard]] bool must_wait(const standing& call, const intent& next, const standing& earlier,
                             const sequence_name& in) noexcept;

/// Whether it matters if `call` runs before `earlier`, which is in this sequence, too.
[[nodiscard]] bool must_follow(const standing& call, const standing& earlier, const sequence_name& in) noexcept;

/// Whether `earlier` must not be sent any more, since `call` may have run.
/// @param is_repeated  `call` has lost its reply, and will be sent again
[[nodiscard]] bool overtakes(const standing& call, bool is_repeated, const standing& earlier,
                             const sequence_name& in) noexcept;

}  // namespace valkeyxx::routing
