// Whether the program's Asio is known to be the same as the library's.
#pragma once

#include <atomic>

namespace valkeyxx::base {

/// Set by functions that a program with another Asio cannot link (<valkeyxx/detail/same_asio.hpp>), and never reset.
/// The two copies of Asio then share each thread's cache of freed memory: see io/call_stack.hpp.
inline constinit std::atomic<bool> has_same_asio{false};

}  // namespace valkeyxx::base
