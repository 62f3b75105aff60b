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

/// Why a call that was on its way has to be sent again.
enum class comeback : std::uint8_t {
    lost,        ///< it has no reply, or no confirmation; or it was taken back before it was written
    refused,     ///< the server has not run it
    redirected,  ///< the same, since its slot has another primary
    asked,       ///< the same, since its key has moved. The node still serves other keys of the slot
};

enum class call_trait : std::uint16_t {
    // These are fixed.
    reads = 1,        ///< it changes nothing, and has no record
    recorded = 2,     ///< it has a record, so the server keeps its order with other such calls
    confirmed = 4,    ///< it waits for replicas after its reply
    spans_slots = 8,  ///< see order_key.hpp
    repeatable = 16,  ///< it is a write that is sent again after a lost reply
    // These hold until it is sent again.
    behind_write = 32,      ///< it is a read that waits behind a write
    refused = 64,           ///< the server has not run its last attempt
    asked = 128,            ///< see comeback::asked
    may_have_record = 256,  ///< it has a record, and an earlier attempt may have run
    only_record = 512,      ///< see call_order::limit_to_record()
    // This one stays.
    overtaken = 1024,  ///< a later write may have run, so it must not be sent any more
};

struct standing {
    node_id node = no_node;  ///< of its way; `no_node` while it waits
    way_kind way = way_kind::shared;
    call_stage stage = call_stage::waiting;
    base::flag_set<call_trait> traits{};

    [[nodiscard]] bool is(call_trait t) const noexcept { return traits.has(t); }
    /// Equal only for equal standings.
    [[nodiscard]] std::uint64_t code() const noexcept { return std::bit_cast<std::uint64_t>(*this); }
    [[nodiscard]] static standing of(std::uint64_t code) noexcept { return std::bit_cast<standing>(code); }
};

}  // namespace valkeyxx::routing
