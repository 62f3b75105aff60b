// The condition of SET, MSETEX and HSETEX.
#pragma once

#include <cstdint>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::commands {

/// Whether the key or field has to exist already.
enum class set_if : std::uint8_t { always, exists, does_not_exist };

}  // namespace valkeyxx::commands
