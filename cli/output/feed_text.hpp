// What subscribers and monitors receive, as text.
#pragma once

#include <string>

#include <valkeyxx/command_monitor.hpp>
#include <valkeyxx/message.hpp>

#include "cli/output/show.hpp"

namespace valkeyxx::cli {

/// The text for an event of a subscription. Events are not results.
std::string sentence_of(const message& m);

/// Returns the line for stdout. Without JSON, an event has none, and is written to stderr.
std::string report_monitored(const monitored_command& c, format how);

}  // namespace valkeyxx::cli
