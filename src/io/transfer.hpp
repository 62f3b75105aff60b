// The result of a read or write on a connection.
#pragma once

#include <cstddef>
#include <system_error>

namespace valkeyxx::io {

struct transfer {
    std::size_t bytes = 0;  ///< transferred; 0 without an error: nothing can be transferred now
    /// The connection is unusable. End of file is `std::errc::connection_reset`, and a real reset the system's code.
    std::error_code failure;
    explicit operator bool() const noexcept { return !failure; }
};

}  // namespace valkeyxx::io
