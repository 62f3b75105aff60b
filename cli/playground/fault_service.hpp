// A running playground, which takes faults from its control socket and from the keyboard.
#pragma once

#include "testing/deployment/playground_deployment.hpp"

namespace valkeyxx::cli::playground {

/// Starts the servers, prints their URL, and returns after SIGINT, SIGTERM or SIGHUP, when all of them have ended and
/// been cleaned up. Call this while the program has only one thread. Throws std::runtime_error if they do not start.
void run_playground(const testing::playground_options& options);

}  // namespace valkeyxx::cli::playground
