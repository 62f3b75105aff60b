// A sample of keys as text for people, and as JSON.
#pragma once

#include <string>

#include "cli/sample/key_sample.hpp"

namespace valkeyxx::cli::sample {

std::string sample_text(const key_sample& found, const sample_plan& plan);
/// One line.
std::string sample_json(const key_sample& found);

}  // namespace valkeyxx::cli::sample
