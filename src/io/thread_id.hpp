// Tells threads apart.
#pragma once

#include <thread>

namespace valkeyxx::io {

using thread_id = std::thread::id;

[[gnu::always_inline]] inline thread_id this_thread_id() noexcept {
    return std::this_thread::get_id();
}

}  // namespace valkeyxx::io
