// The meaning of a reply about a key for the slot at that node: whether cached replies for the slot are still valid.
#pragma once

#include <cstdint>

#include <valkeyxx/value.hpp>

namespace valkeyxx::features {

enum class slot_status : std::uint8_t {
    serves,       ///< the node serves the slot, and sees every write to it
    slot_leaves,  ///< another node serves the slot, or soon will: keys may be created without an invalidation
    cut_off,      ///< other nodes may serve all of its slots by now
};

/// An error that does not concern the slot (NOPERM) counts as an ordinary reply.
slot_status slot_status_of(reply_view answer);

}  // namespace valkeyxx::features
