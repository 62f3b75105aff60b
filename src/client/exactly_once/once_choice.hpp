// Which requests take effect once. They get a once_call as their substitute. Requires the engine's lock.
#pragma once

#include <span>
#include <vector>

#include "client/connection/request.hpp"
#include "features/exactly_once/once_member.hpp"

namespace valkeyxx::clients {

/// Called for each request that is prepared. False: the request has failed with `invalid_argument`.
[[nodiscard]] bool take_effect_once(engine& e, request& r);

/// Starts commands of one slot that take effect once, together. `r` has demand::for_group, and gets the array of
/// their replies.
/// @param observed  the requests of the commands, if the observer is told of their attempts
/// @param replies   see once_call::keep_replies_in()
void submit_together(engine& e, request& r, std::span<const features::once_member> commands,
                     std::vector<request*> observed, std::optional<value>& replies) noexcept;

}  // namespace valkeyxx::clients
