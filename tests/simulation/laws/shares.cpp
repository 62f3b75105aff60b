#include "laws/shares.hpp"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <iomanip>
#include <iostream>
#include <map>
#include <string_view>
#include <vector>

#include "laws/run.hpp"

namespace valkeyxx::simulation::laws {
namespace {

constexpr double least_growth = 0.1;  // percentage points

struct failed_share {
    std::vector<call_counts> runs;

    [[nodiscard]] call_counts sum() const {
        call_counts total;
        for (const call_counts& one : runs) total.add(one);
        return total;
    }
    // In percentage points. The calls of a run fail together, so the runs are the samples.
    [[nodiscard]] double standard_error() const {
        const call_counts total = sum();
        double squares = 0;
        for (const call_counts& one : runs)
            squares += std::pow((one.percent() - total.percent()) * static_cast<double>(one.all), 2);
        return std::sqrt(squares) / static_cast<double>(total.all);
    }
    void print(std::string_view name) const {
        const call_counts total = sum();
        std::cout << std::left << std::setw(20) << name << std::right << std::setw(9) << total.all << std::setw(8)
                  << total.failed << std::fixed << std::setprecision(3) << std::setw(9) << total.percent()
                  << std::setw(8) << standard_error() << '\n';
    }
};

failed_share measure(fault kind, std::uint64_t runs) {
    constexpr std::uint64_t seeds_for_one_run = 20;
    failed_share found;
    const wishes only{.profile = std::string{to_string(kind)}};
    for (std::uint64_t seed = 1; seed <= runs * seeds_for_one_run && found.runs.size() < runs; ++seed) {
        const scenario s = make_scenario(seed, only);
        if (!s.servers.faults.empty()) found.runs.push_back(run(s, trace::mode::off).calls);
    }
    return found;
}

using shares_by_fault = std::map<fault, failed_share>;

void print_together(std::string_view name, const shares_by_fault& all, const std::vector<fault>& kinds) {
    failed_share together;
    for (const auto& [kind, share] : all) {
        if (kinds.empty() || std::ranges::count(kinds, kind) != 0)
            together.runs.insert(together.runs.end(), share.runs.begin(), share.runs.end());
    }
    together.print(name);
}

bool write_shares(const shares_by_fault& all, const std::string& file) {
    std::ofstream out{file};
    out << std::fixed << std::setprecision(3);
    for (const auto& [kind, share] : all) out << to_string(kind) << ' ' << share.sum().percent() << '\n';
    if (!out.flush()) std::cout << "cannot write " << file << '\n';
    return out.good();
}

bool keeps_shares(const shares_by_fault& all, const std::string& file) {
    std::map<std::string, double, std::less<>> recorded;
    std::ifstream in{file};
    for (std::string name; in >> name;) in >> recorded[name];
    bool keeps = true;
    for (const auto& [kind, share] : all) {
        const auto before = recorded.find(to_string(kind));
        if (before == recorded.end()) {
            std::cout << file << " has no share for " << to_string(kind) << '\n';
        } else if (share.sum().percent() > before->second + least_growth + share.standard_error()) {
            std::cout << "more calls fail with " << to_string(kind) << " than the recorded " << before->second
                      << " %\n";
        } else {
            continue;
        }
        keeps = false;
    }
    return keeps;
}

}  // namespace

bool measure_shares(std::uint64_t runs, const std::string& file, bool records) {
    shares_by_fault all;
    std::cout << "fault                   calls  failed  percent   error\n";
    for (std::size_t i = 0; i < fault_kinds; ++i) {
        const auto kind = static_cast<fault>(i);
        const failed_share share = measure(kind, runs);
        if (!share.runs.empty()) all.emplace(kind, share).first->second.print(to_string(kind));
    }
    print_together("planned failovers", all, {fault::manual_failover, fault::slow_failover});
    print_together("moving slots", all, {fault::migrate, fault::add_shard, fault::merge_shard});
    print_together("all faults", all, {});
    return records ? write_shares(all, file) : keeps_shares(all, file);
}

}  // namespace valkeyxx::simulation::laws
