// Which script or function a request calls, for observers.
#pragma once

#include <string>
#include <string_view>

#include "command_core/table.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

/// See started_command::procedure. An argument that cannot be a digest or the name of a function is not returned, since
/// it may be a key or a value in the wrong place.
std::string procedure_of(const command_facts& facts, std::string_view request);

}  // namespace valkeyxx::routing
