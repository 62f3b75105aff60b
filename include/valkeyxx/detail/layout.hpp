// The kind of servers that a client is used with. Internal.
#pragma once

#include <cstdint>
#include <memory>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::clients {
class engine;
class topology_updater;
}  // namespace valkeyxx::clients

namespace valkeyxx::detail {

enum class layout : std::uint8_t {
    one_server,  ///< a single server, which gets every command
    service,     ///< a primary and its replicas, which sentinels monitor
    sentinels,   ///< the sentinels themselves; one of them gets every command
    link,        ///< sentinels whose events several clients share: see sentinel_link
    cluster,     ///< a cluster: each command goes to the node of its key
    undecided,   ///< `cluster` or `one_server`, once the seed has said which; calls wait until then
};

/// A layout, and the factory for the object that keeps its topology up to date. Each client refers only to its own, so
/// a program that only uses clusters does not contain the code for sentinels.
struct server_kind {
    using updater_maker = std::unique_ptr<clients::topology_updater> (*)(clients::engine& e);

    enum layout layout;
    updater_maker make_updater;
};

}  // namespace valkeyxx::detail
