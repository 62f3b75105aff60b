// A diagnosis as text for people, and as JSON.
#pragma once

#include <string>

#include "cli/doctor/rules/diagnosis.hpp"
#include "cli/doctor/rules/layout.hpp"

namespace valkeyxx::cli::health {

/// Shortens long lists of nodes and facts.
std::string report_text(const layout& plan, const diagnosis& found);
/// One line, with everything.
std::string report_json(const layout& plan, const diagnosis& found);

}  // namespace valkeyxx::cli::health
