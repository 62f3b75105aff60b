// Describes a request in the terms of the rules of order. Requires the engine's lock.
#pragma once

#include <vector>

#include "client/connection/request.hpp"
#include "routing/order/order_rules.hpp"

namespace valkeyxx::clients {

/// Whether it changes nothing, and has no record.
[[nodiscard]] bool only_reads(const request& r) noexcept;
/// Whether it keeps its order with the other calls of the client, and not only with those of its caller.
[[nodiscard]] bool is_among_calls(const engine& e, const request& r) noexcept;
/// With which requests it keeps its order; `no_slot`: with none.
[[nodiscard]] routing::order_key ordered_by(const engine& e, const request& r) noexcept;
/// Whether it is an unknown command in a cluster. Until the server has told its keys, any argument may be one.
[[nodiscard]] bool awaits_its_keys(const engine& e, const request& r) noexcept;
/// Its keys, as far as they are known, each once. See routing::likely_keys_of().
[[nodiscard]] std::vector<routing::key_id> likely_keys_of(const request& r, bool all_arguments = false);
/// Replaces the contents of `claims`, and returns the traits that go with them.
[[nodiscard]] base::flag_set<routing::call_trait> describe(const engine& e, const request& r,
                                                           std::vector<routing::claim>& claims);

/// The primary of its slot; `no_node`: there is none.
[[nodiscard]] routing::node_id primary_for(const engine& e, const request& r) noexcept;
/// How it reaches the node with this step.
[[nodiscard]] routing::way_to_node way_of(const request& r, routing::node_id node, const routing::step& next) noexcept;
[[nodiscard]] routing::intent intent_of(engine& e, const request& r, routing::way_to_node way) noexcept;

/// Whether a second run changes nothing, so that the request can be sent again if it has run too early.
[[nodiscard]] bool can_read_again(const request& r) noexcept;
[[nodiscard]] bool may_write(const request& r) noexcept;
/// Whether the reply shows that the request has not run. Throws std::bad_alloc.
[[nodiscard]] bool is_refusal(const request& r, reply_view reply);

}  // namespace valkeyxx::clients
