// The pieces of which the sections of a report are made.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/doctor/rules/diagnosis.hpp"

namespace valkeyxx::cli::doctor {

/// Indented lines of about 100 characters.
std::string wrapped(std::string_view text);
/// A line for each of the first `most` facts.
std::string fact_lines(const std::string& start, const std::vector<evidence>& facts, std::size_t most);
/// The evidence, the advice and the steps.
std::string finding_lines(const finding& one, const std::string& advice);

nlohmann::ordered_json evidence_json(const std::vector<evidence>& facts);
nlohmann::ordered_json unchecked_json(const std::map<std::string, std::vector<evidence>>& unchecked);

}  // namespace valkeyxx::cli::doctor
