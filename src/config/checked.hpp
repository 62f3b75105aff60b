// Validates a configuration before a client uses it.
#pragma once

#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/layout.hpp>

namespace valkeyxx::detail {

/// Returns the configuration, with values for the limits that depend on others. Throws `exception` with
/// `invalid_argument` if the configuration is not valid.
config checked(config settings, layout servers);

}  // namespace valkeyxx::detail
