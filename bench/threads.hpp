// Scenarios in which several threads call side by side.
#pragma once

#include <initializer_list>
#include <string_view>
#include <thread>
#include <vector>

#include "registry.hpp"

namespace valkeyxx::bench {

const std::initializer_list<std::string_view> thread_scenarios{"threads8",       "threads32",       "threads128",
                                                               "threads8_1node", "threads32_1node", "threads128_1node"};

/// Runs `drive` in as many threads as the scenario is wide, each with keys of its own, and adds up what they measure.
template <class Drive>
void in_threads(job& j, Drive drive) {
    limits each = j.clock.until();
    if (each.operations != 0) each.operations = (each.operations + j.what.width - 1) / j.what.width;
    std::vector<measurement> clocks(j.what.width, measurement{each});
    std::vector<std::thread> threads;
    threads.reserve(clocks.size());
    for (std::size_t i = 0; i < clocks.size(); ++i) {
        threads.emplace_back([&, i] {
            job part{j.what, j.servers, j.keys, clocks[i], key_picker{i}};
            drive(part);
        });
    }
    for (std::thread& t : threads) t.join();
    for (const measurement& m : clocks) j.clock.add(m);
}

}  // namespace valkeyxx::bench
