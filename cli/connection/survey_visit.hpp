// The questions of a survey to one server.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>

#include "cli/connection/survey.hpp"

namespace valkeyxx::cli {

enum class visit_as : std::uint8_t {
    entry,   ///< where the survey starts: it may be in a cluster, and then tells the addresses that clients get
    member,  ///< a cluster lists it
    server,  ///< known to be in no cluster
    sentinel,
};

/// @param wait_for_turn  called before the questions whose replies can be large. Its time does not count
node_visit visit_node(node_link& link, visit_as what, const config& settings, const survey_questions& asked,
                      std::chrono::milliseconds time, const std::function<void()>& wait_for_turn = {});

}  // namespace valkeyxx::cli
