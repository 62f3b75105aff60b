#include "machine/work.hpp"

#include "machine/machine.hpp"

namespace valkeyxx::simulation {
namespace {

[[gnu::noinline]] void stop_for_good() {
    client_work.limit = work_meter::no_limit;
    client_work.is_exhausted = true;
    wakeup{}.wait([] { return false; });
}

}  // namespace

// It must call no inline function: the linker may take a copy that calls this one.
// NOLINTNEXTLINE(readability-identifier-naming): the compiler has chosen the name
extern "C" __attribute__((no_sanitize("address", "undefined"))) void __sanitizer_cov_trace_pc() {
    if (client_work.counts && ++client_work.blocks > client_work.limit) stop_for_good();
}

}  // namespace valkeyxx::simulation
