// The implementation (pimpl) of async_client.
#pragma once

#include <memory>

#include "client/api/extension_slot.hpp"
#include "client/api/known_nodes.hpp"
#include "client/api/own_loop.hpp"
#include "client/discovery/server_kinds.hpp"
#include "client/engine/engine.hpp"

#include <valkeyxx/async_client.hpp>

namespace valkeyxx {

struct async_client::state {
    state(io::context& users, config settings, detail::server_kind servers);
    state(config settings, detail::server_kind servers);
    state(const state&) = delete;
    state& operator=(const state&) = delete;
    ~state();

    void close() const;

    /// The event loop, for objects that may outlive the client.
    [[nodiscard]] std::shared_ptr<io::context> loop() const { return {own_loop, &engine->loop()}; }

    std::shared_ptr<clients::own_loop> own_loop;  // nullptr: the event loop is the user's
    std::shared_ptr<clients::engine> engine;
    clients::extension_slot extension;
};

}  // namespace valkeyxx
