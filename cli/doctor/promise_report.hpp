// The section of a report about the promise of the URL.
#pragma once

#include <string>

#include <nlohmann/json_fwd.hpp>

#include "cli/doctor/rules/promise.hpp"

namespace valkeyxx::cli::doctor {

/// For the first line of the report; empty if there is nothing to point to.
std::string promise_summary(const promise_verdict& verdict);
/// Shards with the same answers share their lines.
std::string promise_text(const promise_verdict& verdict);
nlohmann::ordered_json promise_json(const promise_verdict& verdict);

}  // namespace valkeyxx::cli::doctor
