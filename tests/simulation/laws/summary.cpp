#include "laws/summary.hpp"

#include <algorithm>
#include <cmath>
#include <iomanip>
#include <iostream>

namespace valkeyxx::simulation::laws {

void summary::tally::add(std::uint64_t in_one_run) {
    cases += in_one_run;
    if (in_one_run != 0) by_run.push_back(in_one_run);
}

void summary::add(const outcome& o) {
    ++runs_;
    if (o.violation) ++violated_;
    calls_.add(o.calls);
    for (std::size_t i = 0; i < law_count; ++i) checked_[i] += o.checked[i];
    for (std::size_t i = 0; i < excuses.size(); ++i) excused_[i].add(o.excused[i]);
    for (std::size_t i = 0; i < fault_kinds; ++i) faults_[i] += o.faults[i];
}

double summary::per_million(double cases, law of) const {
    return 1e6 * cases / static_cast<double>(std::max<std::uint64_t>(checked_[static_cast<std::size_t>(of)], 1));
}

void summary::print_row(const allowance& what, const tally& found) const {
    std::cout << "  " << std::left << std::setw(30) << what.name << std::right << std::setw(9) << found.cases
              << std::setw(8) << found.by_run.size() << std::setw(13)
              << std::llround(per_million(static_cast<double>(found.cases), what.of)) << std::setw(8)
              << std::llround(what.limit) << '\n';
}

void summary::print() const {
    std::cout << runs_ << " runs of the whole client (" << violated_ << " violated): " << calls_.all << " calls, "
              << calls_.failed << " failed (" << calls_.percent() << " %)\nfaults:";
    for (std::size_t i = 0; i < fault_kinds; ++i) {
        if (faults_[i] != 0) std::cout << ' ' << to_string(static_cast<fault>(i)) << ' ' << faults_[i];
    }
    std::cout << "\nexceptions                          cases    runs  per million   limit\n";
    for (std::size_t which = 0; which < law_count; ++which) {
        std::cout << law_names[which] << ": " << checked_[which] << " checks\n";
        for (std::size_t i = 0; i < excuses.size(); ++i) {
            if (excuses[i].of == static_cast<law>(which)) print_row(excuses[i], excused_[i]);
        }
    }
}

// The share in a few runs varies much, so it counts as too high only if it is three standard errors above the limit.
// One run with hundreds of cases would hide all others in that error. So the cases of each run are counted up to
// several caps, and the cap that proves the most decides.
bool summary::keeps_limit(const allowance& what, const tally& found) const {
    double at_least = 0;
    for (const double cap : {1.0, 4.0, 16.0, 64.0, 256.0, 1024.0}) {
        double sum = 0;
        double squares = 0;
        for (const std::uint64_t cases : found.by_run) {
            const double counted = std::min(static_cast<double>(cases), cap);
            sum += counted;
            squares += counted * counted;
        }
        at_least = std::max(at_least, sum - 3 * std::sqrt(squares));
    }
    if (per_million(at_least, what.of) <= what.limit) return true;
    std::cout << '"' << what.name
              << "\" is above its limit in laws/exceptions.hpp: the client has become worse, or a check excuses more\n";
    return false;
}

bool summary::keeps_limits() const {
    bool keeps = true;
    for (std::size_t i = 0; i < excuses.size(); ++i) keeps = keeps_limit(excuses[i], excused_[i]) && keeps;
    return keeps;
}

}  // namespace valkeyxx::simulation::laws
