#include "laws/known_failures.hpp"

namespace valkeyxx::simulation::laws {

std::span<const known_failure> known_failures() noexcept {
    return {};
}

}  // namespace valkeyxx::simulation::laws
