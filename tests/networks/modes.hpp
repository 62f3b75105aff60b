// What the program can do. Both functions print their results with report().
#pragma once

#include <string>

namespace networks {

/// Uses each feature once, with a client of its own. All keys begin with `prefix`, and must not exist yet.
void tour(const std::string& url, const std::string& prefix);

struct load_options {
    bool subscriber = true;
    bool failures_allowed = false;  ///< calls may fail; what their errors say must still be true
};

/// Keeps several clients busy until stdin ends, and then checks what they have done. For each line of stdin, it waits
/// until all of them have made progress, and reports that.
void load(const std::string& url, const load_options& options);

}  // namespace networks
