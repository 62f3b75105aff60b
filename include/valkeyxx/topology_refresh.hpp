// A refresh of the topology that the caller can wait for.
//
//   cluster.execute(vk::topology_refresh());
//   auto nodes = cluster.topology();
#pragma once

#include <valkeyxx/command.hpp>

namespace valkeyxx {

/// A command that ends when the client has asked the cluster or the sentinels for the topology, after this call, and
/// uses their answer. It does so even if `config::auto_refresh` is off. Like any command, it has a deadline, can be
/// cancelled, and works with callbacks and coroutines. Later commands of its pipeline wait for it.
///
/// If no node answers until the deadline, it fails with `no_topology` or `timed_out`. The client of a single server has
/// nothing to ask for. It cannot have a target, or be part of a transaction or a session.
[[nodiscard]] command<void> topology_refresh();

}  // namespace valkeyxx
