#include "chaos/exactly_once.hpp"

#include <algorithm>
#include <iostream>
#include <random>
#include <stdexcept>
#include <string>

#include "chaos/faults.hpp"
#include "histories/store_load.hpp"
#include "testing/random/rounds.hpp"

namespace valkeyxx::chaos {
namespace {

// The deadline is longer than any fault, and full memory is one of them.
std::string url_of_store(const config& servers) {
    std::string url = "valkey+cluster://";
    for (const endpoint& seed : servers.seeds) url += seed.text() + ",";
    url.back() = '?';
    return url + "repeat=exactly_once&confirmed_by=1&command_timeout=600s&retry_on=everything";
}

// Each slot that the faults move has two keys, for transactions. A session would end with its connection.
histories::workload_plan plan_for_all_tags() {
    histories::workload_plan plan{.keys = {}, .replicas = 1, .session_percent = 0};
    for (std::size_t i = 0; i < 2 * tag_count; ++i) plan.keys.push_back(tag_text(i % tag_count) + std::to_string(i));
    return plan;
}

// A full server runs a removal, and refuses the next write of the same script. The record keeps that error.
bool is_refused_within_record(const std::string& failure) {
    return failure.starts_with("in a pipeline (") && failure.find(": OOM ") != std::string::npos;
}

}  // namespace

void run_exactly_once(int faults, std::uint64_t seed) {
    risks losses;
    cluster_under_test nodes{losses, seed};
    const auto all = nodes.faults();
    const fault& migration = *std::ranges::find(all, "slots move", &fault::name);
    testing::rounds<fault> order{all};
    std::mt19937_64 random{seed};

    testing::store_load::load work{url_of_store(nodes.settings()), plan_for_all_tags()};
    work.await_operations(500);
    for (int i = 0; i < faults; ++i) {
        // Calls that the first has interrupted are repeated during the second.
        for (const fault& next : {order.next(random), migration}) {
            std::cout << next.name << '\n' << std::flush;
            next.happen();
        }
        work.await_recovery();
    }
    const testing::store_load::findings found = work.finish();
    if (found.violation) throw std::runtime_error{*found.violation};
    const auto failure = std::ranges::find_if_not(found.failures, is_refused_within_record);
    if (failure != found.failures.end()) throw std::runtime_error{"a call has failed: " + *failure};
}

}  // namespace valkeyxx::chaos
