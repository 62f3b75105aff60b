// The maximum size of a command that the server accepts.
#pragma once

#include <valkeyxx/client.hpp>

#include "cli/pipe/command_reader.hpp"

namespace valkeyxx::cli {

/// The limits in the server's configuration, or the defaults of servers if the user may not read it.
command_reader::limits limits_of(client& server);

}  // namespace valkeyxx::cli
