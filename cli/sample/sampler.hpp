// Samples the keys of several nodes at once, at a limited rate, without reading values or counting as their use.
#pragma once

#include <span>

#include <valkeyxx/config.hpp>

#include "cli/sample/key_sample.hpp"

namespace valkeyxx::cli::sample {

/// Ends early at SIGINT, SIGTERM or SIGHUP: see signal_wait. Nodes that fail are part of the result.
key_sample sample_keys(const config& settings, std::span<const endpoint> nodes, const sample_plan& plan);

}  // namespace valkeyxx::cli::sample
