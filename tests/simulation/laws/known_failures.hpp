// Violations of the laws whose causes are known and not mended yet. The list may only get shorter.
#pragma once

#include <span>
#include <string_view>

#include "laws/stage.hpp"

namespace valkeyxx::simulation::laws {

struct known_failure {
    std::string_view name;
    std::string_view cause;
    /// As narrow as the cause allows, so that other violations fail the run.
    bool (*explains)(const stage&, const violation&);
};

std::span<const known_failure> known_failures() noexcept;

}  // namespace valkeyxx::simulation::laws
