// The faults of a playground, as people type them.
#pragma once

#include <string>
#include <vector>

#include <valkeyxx/testing/deployment.hpp>

namespace valkeyxx::cli::playground {

/// The name of a fault and its arguments. Not empty.
using fault_words = std::vector<std::string>;

/// A line for each fault.
std::string fault_help();

/// Throws std::invalid_argument if there is no such fault, or it takes another number of arguments.
void check_fault(const fault_words& words);

/// Returns what has happened, when it has taken effect. Throws std::exception with a message for the user.
std::string inject(testing::deployment& servers, bool has_proxies, const fault_words& words);

}  // namespace valkeyxx::cli::playground
