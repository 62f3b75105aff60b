// A client on one event loop and handlers on another. Only the test runs them, so it decides what happens when.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <optional>
#include <stdexcept>

#include <boost/asio/io_context.hpp>

#include "integration/asio/probe.hpp"
#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing {

struct two_loops : ::testing::Test {
    /// Runs the client's loop, but not that of the handlers.
    void run_client_until(const std::function<bool()>& done) {
        for (const stopwatch since; !done();) {
            if (since.elapsed() > stretched(std::chrono::seconds{15})) throw std::runtime_error{"it has not happened"};
            loop.restart();
            loop.run_one_for(std::chrono::milliseconds{1});
        }
    }
    void run_both_until(const std::function<bool()>& done) {
        run_client_until([&] {
            mine->restart();
            mine->poll();
            return done();
        });
    }
    void run_until_called() {
        run_both_until([this] { return log.calls != 0; });
    }

    boost::asio::io_context loop;
    std::optional<boost::asio::io_context> mine{std::in_place};
    handler_log log{*mine};
    async_client c{loop, config_to(server().port())};
};

}  // namespace valkeyxx::testing
