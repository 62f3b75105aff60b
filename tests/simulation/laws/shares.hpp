// The share of failed calls for each kind of fault. The laws alone would let a client fail every call during a fault.
#pragma once

#include <cstdint>
#include <string>

namespace valkeyxx::simulation::laws {

/// Prints the shares for the first `runs` seeds that can have each fault, and writes them to the file or compares them
/// with it. False: a share has grown, or the file cannot be used.
bool measure_shares(std::uint64_t runs, const std::string& file, bool records);

}  // namespace valkeyxx::simulation::laws
