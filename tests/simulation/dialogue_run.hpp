// Runs the dialogues of tests/dialogues on the simulated servers.
#pragma once

namespace valkeyxx::simulation {

/// Prints each mismatch. False if there was one.
bool run_dialogues();

}  // namespace valkeyxx::simulation
