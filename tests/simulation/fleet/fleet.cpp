#include "fleet/fleet.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdio>
#include <fstream>
#include <future>
#include <iostream>
#include <vector>

#include "fleet/bounds.hpp"
#include "fleet/report.hpp"
#include "fleet/trial.hpp"

namespace valkeyxx::simulation::fleet {
namespace {

constexpr std::array sizes{
    fleet_size{.name = "many-clients", .clients = 2000, .shards = 20, .capacity_per_client = 10},
    fleet_size{.name = "large-cluster", .clients = 5, .shards = 500, .capacity_per_client = 200},
    fleet_size{.name = "small", .clients = 40, .shards = 6, .capacity_per_client = 10},
};

// Those with this name, or all if it is empty. If there is none, it prints the names.
template <class All>
auto named(const All& all, const std::string& name, const char* option) {
    std::vector<typename All::value_type> found;
    std::string names;
    for (const auto& each : all) {
        if (name.empty() || name == each.name) found.push_back(each);
        names.append(" ").append(each.name);
    }
    if (found.empty()) std::cerr << option << " takes one of:" << names << '\n';
    return found;
}

// Each trial is in one thread, which has its own virtual time. So the results do not depend on the number of threads.
std::vector<measurements> run_trials(const fleet_size& size, const std::vector<scenario>& chosen, std::uint64_t seed,
                                     std::size_t threads) {
    std::vector<measurements> results(chosen.size());
    std::atomic<std::size_t> next = 0;
    const auto work = [&] {
        for (std::size_t begun = next++; begun < chosen.size(); begun = next++) {
            const std::size_t i = chosen.size() - 1 - begun;  // the last scenario takes longest
            results[i] = run_trial(size, chosen[i], seed);
        }
    };
    std::vector<std::future<void>> helpers;
    while (helpers.size() + 1 < std::min(threads, chosen.size()))
        helpers.push_back(std::async(std::launch::async, work));
    work();
    for (auto& helper : helpers) helper.get();
    return results;
}

int cannot_write(const std::string& file) {
    std::cerr << "cannot write " << file << '\n';
    return 2;
}

}  // namespace

int simulate(const options& wanted, std::uint64_t seed) {
    const auto size_found = named(sizes, wanted.size, "--fleet");
    const auto chosen = named(scenarios(), wanted.scenario, "--scenario");
    if (size_found.empty() || chosen.empty()) return 2;
    fleet_size size = size_found.front();
    if (wanted.clients != 0) size.clients = wanted.clients;

    std::ofstream csv;
    if (!wanted.csv.empty()) {
        csv.open(wanted.csv);
        if (!csv) return cannot_write(wanted.csv);
        write_csv_head(csv);
    }
    print_head(size, seed);
    const auto results = run_trials(size, chosen, seed, wanted.jobs);
    std::vector<std::string> broken;
    for (std::size_t i = 0; i < chosen.size(); ++i) {
        const std::string_view name = chosen[i].name;
        const summary found = summarize(results[i]);
        print_row(name, found);
        for (const std::string& what : broken_bounds(found)) broken.push_back(std::string{name} + ": " + what);
        if (csv.is_open()) write_csv(csv, name, results[i]);
    }
    for (const std::string& what : broken) std::printf("FAILED %s\n", what.c_str());
    if (broken.empty()) std::puts("all bounds hold");
    if (csv.is_open() && !csv.flush()) return cannot_write(wanted.csv);
    return broken.empty() ? 0 : 1;
}

}  // namespace valkeyxx::simulation::fleet
