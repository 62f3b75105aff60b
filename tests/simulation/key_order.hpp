// Finds the calls for one key that have taken effect out of order. The run of the engine and the laws both use it.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "scheduler.hpp"

namespace valkeyxx::simulation {

class node;
struct world;

/// A server has run a command.
struct key_run {
    std::uint64_t turn = 0;  ///< among all runs, also within a packet, a script or a transaction
    time_point when;
    const node* by = nullptr;
    bool counts = false;     ///< the node had the key or imported it, whatever the node itself believed
    bool is_late = false;    ///< the client had closed the connection
    bool was_reset = false;  ///< with a reset, so that its own kernel has sent nothing more
    bool recorded = false;   ///< in a request with an exactly-once record
};

struct key_call {
    std::uint32_t number = 0;  ///< grows with the start of the calls
    bool writes = false;
    bool succeeded = false;
    time_point done;
    std::vector<key_run> runs;
};

/// The later call has run first, and no further run has restored their order.
struct reversal {
    std::uint32_t earlier;
    std::uint32_t later;
    key_run of_earlier;
    key_run of_later;
};

/// The earlier call had left the client's machine when the client reset its connection, and the client cannot have that
/// connection closed at the server: the protocol is RESP2, or a node has refused CLIENT LIST or CLIENT KILL.
[[nodiscard]] bool is_unstoppable(const world& w, const reversal& found);

/// Compares all pairs of which one writes. Of a read, only the run whose reply its caller has got counts.
/// @param calls  in the order of their start
/// @param judge  decides whether the two have an order
void find_reversals(std::vector<key_call> calls, const std::function<void(const reversal&)>& judge);

}  // namespace valkeyxx::simulation
