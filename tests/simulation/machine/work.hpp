// A measure of the client's work that does not depend on the computer: the basic blocks that its threads have run.
#pragma once

#include <cstdint>
#include <limits>

namespace valkeyxx::simulation {

/// CMakeLists.txt has the compiler call work.cpp in each block of src/client, src/routing, and the rules for Pub/Sub
/// and scans. Functions of the C library, such as memmove, are not counted.
struct work_meter {
    static constexpr std::uint64_t no_limit = std::numeric_limits<std::uint64_t>::max();

    std::uint64_t blocks = 0;
    /// Beyond it, the simulated thread stops for good, wherever it is. That can leave `thread_local` variables of the
    /// client in any state, so the real thread is of no use for another run.
    std::uint64_t limit = no_limit;
    bool is_exhausted = false;
    bool counts = false;  ///< a simulated thread runs: the servers share some templates with the client
};

inline thread_local constinit work_meter client_work;

}  // namespace valkeyxx::simulation
