// A diagnosis as text for people, and as JSON.
#pragma once

#include <optional>
#include <string>

#include "cli/doctor/rules/diagnosis.hpp"
#include "cli/doctor/rules/layout.hpp"
#include "cli/doctor/rules/promise.hpp"

namespace valkeyxx::cli::doctor {

/// The section about the promise of the URL. Shards with the same answers share their lines.
std::string promise_text(const promise_verdict& verdict);
/// Shortens long lists of nodes and facts.
std::string report_text(const layout& plan, const diagnosis& found,
                        const std::optional<promise_verdict>& promised = {});
/// One line, with everything.
/// @param is_unknown  there are no findings, but too little could be checked
std::string report_json(const layout& plan, const diagnosis& found, const std::optional<promise_verdict>& promised = {},
                        bool is_unknown = false);

}  // namespace valkeyxx::cli::doctor
