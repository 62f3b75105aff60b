// How FLUSHALL, FLUSHDB, SCRIPT FLUSH and FUNCTION FLUSH free memory.
#pragma once

#include <cstdint>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::commands {

/// In each mode, the data is deleted when the reply arrives. The modes differ in when the server frees the memory.
enum class flush_mode : std::uint8_t {
    by_config,  ///< as `lazyfree-lazy-user-flush` is configured
    sync,       ///< before the reply; the server serves no other clients in the meantime
    async,      ///< in the background
};

}  // namespace valkeyxx::commands
