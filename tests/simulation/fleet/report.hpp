// The output of a fleet: a table for people, and all counts as CSV.
#pragma once

#include <cstdint>
#include <ostream>
#include <string_view>

#include "fleet/bounds.hpp"

namespace valkeyxx::simulation::fleet {

void print_head(const fleet_size& size, std::uint64_t seed);
void print_row(std::string_view scenario_name, const summary& s);

void write_csv_head(std::ostream& out);
/// A row for each second and node. `fault` is 1 if the servers do not work in the middle of that second.
void write_csv(std::ostream& out, std::string_view scenario_name, const measurements& m);

}  // namespace valkeyxx::simulation::fleet
