#include "laws/summary.hpp"

#include <iostream>

namespace valkeyxx::simulation::laws {

void summary::add(const outcome& o) {
    ++runs_;
    if (o.violation) ++violated_;
    for (std::size_t i = 0; i < law_count; ++i) checked_[i] += o.checked[i];
    for (std::size_t i = 0; i < excuse_count; ++i) excused_[i] += o.excused[i];
    for (std::size_t i = 0; i < fault_kinds; ++i) faults_[i] += o.faults[i];
}

void summary::print() const {
    std::cout << runs_ << " runs of the whole client (" << violated_ << " violated)\nfaults:";
    for (std::size_t i = 0; i < fault_kinds; ++i) {
        if (faults_[i] != 0) std::cout << ' ' << to_string(static_cast<fault>(i)) << ' ' << faults_[i];
    }
    for (std::size_t which = 0; which < law_count; ++which) {
        std::cout << '\n' << law_names[which] << ": " << checked_[which] << " checks; exceptions";
        const char* separator = ": ";
        for (std::size_t i = 0; i < excuse_count; ++i) {
            if (excuse_names[i].of != static_cast<law>(which)) continue;
            std::cout << separator << excuse_names[i].text << ' ' << excused_[i];
            separator = ", ";
        }
    }
    std::cout << '\n';
}

}  // namespace valkeyxx::simulation::laws
