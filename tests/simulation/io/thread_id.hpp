// Tells simulated threads apart, in the place of the header of src/io.
#pragma once

#include "machine/machine.hpp"

namespace valkeyxx::io {

/// Null is no thread. The scheduler, which runs the handlers of some event loops, counts as one.
using thread_id = const void*;

inline thread_id this_thread_id() noexcept {
    const simulation::machine& here = simulation::machine::current();
    return here.this_thread() != nullptr ? thread_id{here.this_thread()} : thread_id{&here};
}

}  // namespace valkeyxx::io
