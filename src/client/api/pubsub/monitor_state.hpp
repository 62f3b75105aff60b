// What synchronous and asynchronous monitors have in common.
#pragma once

#include <memory>

#include <valkeyxx/message.hpp>
#include <valkeyxx/target.hpp>

namespace valkeyxx::clients {

class engine;
class leader_follower;
class subscriber_queue;

/// The queue of a new monitor. Requires the engine's lock. Throws `exception` with `invalid_argument` for a target that
/// cannot be monitored.
/// @param waiting_threads  see subscriber_queue
std::shared_ptr<subscriber_queue> new_monitor(engine& e, const target& nodes, const subscriber_options& options,
                                              leader_follower* waiting_threads);

}  // namespace valkeyxx::clients
