// The questions of a survey to one server.
#pragma once

#include <chrono>
#include <cstdint>

#include "cli/connection/survey.hpp"

namespace valkeyxx::cli {

enum class visit_as : std::uint8_t {
    entry,   ///< where the survey starts: it may be in a cluster, and then tells the addresses that clients get
    member,  ///< a cluster lists it
    server,  ///< known to be in no cluster
    sentinel,
};

node_visit visit_node(node_link& link, visit_as what, const config& settings, const survey_questions& asked,
                      std::chrono::milliseconds time);

}  // namespace valkeyxx::cli
