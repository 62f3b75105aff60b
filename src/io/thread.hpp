// Starts threads of the library. They leave signals to the threads of the program.
#pragma once

#include <thread>

#include "io/system/system.hpp"

namespace valkeyxx::io {

using thread = std::thread;
using system::start_thread;

inline thread::id this_thread_id() noexcept {
    return std::this_thread::get_id();
}

}  // namespace valkeyxx::io
