// What the client needs of the system, in the place of src/io/system: the simulation has one process, and never forks.
#pragma once

#include <cstdint>

namespace valkeyxx::io::system {

inline constexpr bool destroys_thread_locals = true;

inline std::int64_t process_id() noexcept {
    return 1;
}

inline void on_fork(void (* /*before*/)(), void (* /*in_parent*/)(), void (* /*in_child*/)()) {}

}  // namespace valkeyxx::io::system
