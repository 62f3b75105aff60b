// Starts threads of the library. They leave signals to the threads of the program.
#pragma once

#include <thread>

#include "io/system/system.hpp"
#include "io/thread_id.hpp"

namespace valkeyxx::io {

using thread = std::thread;
using system::start_thread;

}  // namespace valkeyxx::io
