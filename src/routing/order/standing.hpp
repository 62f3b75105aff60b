// What other calls have to know of a call to keep their order with it.
#pragma once

#include <bit>
#include <cstdint>

#include "base/flag_set.hpp"
#include "routing/node_id.hpp"

namespace valkeyxx::routing {

enum class call_stage : std::uint8_t {
    sent,        ///< it is on its way to a node, and has no reply
    confirming,  ///< it has its reply, and waits for replicas
    queued,      ///< it waits for room at a node, where calls keep their order
    waiting,     ///< it waits for its node, for a time, or for another call
    aside,       ///< the same, for a reason that does not concern other callers, such as TRYAGAIN
    returned,    ///< it was sent and will be sent again, and later calls may still be on their way
    early,       ///< it is a read that has run before a call that has returned
};

/// How a call reaches its node. Calls that take the same way arrive in their order.
enum class way_kind : std::uint8_t {
    shared,   ///< the shared connection and the side channel; for a pipeline with apart(), its own connection
    asked,    ///< the same, after ASK
    reading,  ///< the connection with READONLY to a single server that has become a replica
    alone,    ///< no call can follow it before its reply
};

struct way_to_node {
    node_id node = no_node;
    way_kind kind = way_kind::shared;
};

enum class call_trait : std::uint8_t {
    reads = 1,           ///< it changes nothing, and has no record
    recorded = 2,        ///< it has a record, so the server keeps its order with other such calls
    confirmed = 4,       ///< it waits for replicas after its reply
    spans_slots = 8,     ///< see order_key.hpp
    names_keys = 16,     ///< all its keys are known
    has_not_run = 32,    ///< it has returned, and none of its attempts has run
    strict = 64,         ///< it has returned, and must not run after a later write of any caller
    behind_write = 128,  ///< it waits behind a write
};

/// Which later writes may have run before the next attempt of a call.
enum class overtaker : std::uint8_t {
    sibling = 1,  ///< one of its own caller
    sibling_with_record = 2,
    call = 4,  ///< one of the client, for the same key
    call_with_record = 8,
};

struct standing {
    node_id node = no_node;  ///< of its way; `no_node` while it waits
    way_kind way = way_kind::shared;
    call_stage stage = call_stage::waiting;
    base::flag_set<call_trait> traits{};
    base::flag_set<overtaker> overtakers{};

    [[nodiscard]] bool is(call_trait t) const noexcept { return traits.has(t); }
    /// Equal only for equal standings.
    [[nodiscard]] std::uint64_t code() const noexcept { return std::bit_cast<std::uint64_t>(*this); }
    [[nodiscard]] static standing of(std::uint64_t code) noexcept { return std::bit_cast<standing>(code); }
};

}  // namespace valkeyxx::routing
