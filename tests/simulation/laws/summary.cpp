#include "laws/summary.hpp"

#include <iostream>

#include "laws/known_failures.hpp"

namespace valkeyxx::simulation::laws {

summary::summary() : known_(known_failures().size()) {}

void summary::add(std::uint64_t seed, const outcome& o) {
    ++runs_;
    if (o.violation) ++violated_;
    for (std::size_t i = 0; i < law_count; ++i) checked_[i] += o.checked[i];
    for (std::size_t i = 0; i < excuse_count; ++i) excused_[i] += o.excused[i];
    for (std::size_t i = 0; i < fault_kinds; ++i) faults_[i] += o.faults[i];
    for (std::size_t i = 0; i < known_.size(); ++i) {
        if (!o.known[i].empty() && known_[i].runs++ == 0) known_[i].first_seed = seed;
    }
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
    for (std::size_t i = 0; i < known_.size(); ++i) {
        if (known_[i].runs == 0) continue;
        const known_failure& k = known_failures()[i];
        std::cout << "known failure " << k.name << " in " << known_[i].runs << " runs, first in seed "
                  << known_[i].first_seed << ": " << k.cause << '\n';
    }
}

bool summary::has_all_known_failures() const {
    bool all = true;
    for (std::size_t i = 0; i < known_.size(); ++i) {
        if (known_[i].runs != 0) continue;
        std::cout << "the known failure " << known_failures()[i].name
                  << " has not occurred; if it is mended, remove it from laws/known_failures.cpp\n";
        all = false;
    }
    return all;
}

}  // namespace valkeyxx::simulation::laws
