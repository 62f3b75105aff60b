// The questions to each node, and what its replies mean. No I/O.
#pragma once

#include <string>

#include "cli/doctor/rules/examination.hpp"

namespace valkeyxx::cli::doctor {

/// For the first look: only the counters.
survey_questions first_questions();
survey_questions second_questions(const std::string& service);

contact state_of(const node_visit& visit);
/// @param first  nullptr if the node was not known then
examined_node read_visits(const node_visit* first, const node_visit& second);
/// Adds the answer to TIME.
void read_time(const node_answers& answers, examined_node& node);
/// Adds the answer to CLIENT LIST.
void read_clients(const node_answers& answers, examined_node& node);

}  // namespace valkeyxx::cli::doctor
