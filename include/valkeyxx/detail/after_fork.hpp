// What calls need to know in a forked child process. Internal.
#pragma once

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::detail {

/// Whether this thread is in a call to an inherited client, which refuses the call before it returns. The handler of
/// the call must not run yet.
[[nodiscard]] bool refuses_here() noexcept;

/// Whether this process is a forked child, and the parent has used clients.
[[nodiscard]] bool is_forked_child() noexcept;

}  // namespace valkeyxx::detail
