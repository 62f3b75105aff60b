// After any sequence of faults, reset() gives the next test empty servers that work. For a longer run:
//
//   VALKEYXX_SEQUENCES=100 VALKEYXX_TEST_SEED=7 build/release/bin/integration_testing --only=fault_sequences_test
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <random>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "deployments.hpp"
#include "support/environment.hpp"

namespace valkeyxx::testing::fault_sequences_test {
namespace {

using namespace std::chrono_literals;

constexpr std::array keys{"a", "b", "c"};  // of three shards

void inject_any(deployment& servers, std::mt19937_64& random, std::string& trace) {
    const std::string key = keys.at(random() % keys.size());
    const std::size_t number = random() % servers.nodes().size();
    const endpoint node = servers.nodes()[number].address;
    const std::vector<std::pair<std::string, std::function<void()>>> faults{
        {"kill_primary " + key, [&] { servers.kill_primary(key); }},
        {"hang_primary " + key, [&] { servers.hang_primary(key); }},
        {"revive " + key, [&] { servers.revive(key); }},
        {"kill " + std::to_string(number), [&] { servers.kill(node); }},
        {"hang " + std::to_string(number), [&] { servers.hang(node); }},
        {"revive " + std::to_string(number), [&] { servers.revive(node); }},
        {"fail_over " + key, [&] { servers.fail_over(key); }},
        {"move_slot " + key, [&] { servers.move_slot(key); }},
        {"half_move_slot " + key, [&] { servers.half_move_slot(key); }},
        {"stall_replication " + key, [&] { servers.stall_replication(key); }},
        {"fill_memory " + key, [&] { servers.fill_memory(key); }},
        {"delay " + std::to_string(number), [&] { servers.delay(node, 1h); }},
    };
    const auto& [name, inject] = faults[random() % faults.size()];
    trace += "; " + name;
    try {
        inject();
    } catch (const std::logic_error&) {
        trace += " (refused)";
    }
}

template <class Servers>
void check_sequences(Servers servers, int replicas) {
    const std::uint64_t first = number_from_environment("VALKEYXX_TEST_SEED", 1);
    for (auto seed = first; seed < first + number_from_environment("VALKEYXX_SEQUENCES", 2); ++seed) {
        std::mt19937_64 random{seed};
        std::string trace = "seed " + std::to_string(seed);
        const std::string thrown = what_is_thrown([&] {
            for (int i = 0; i < 6; ++i) inject_any(servers, random, trace);
            trace += "; reset";
            servers.reset();
            client_for<Servers> c{servers.url(patient)};
            for (const char* key : keys) EXPECT_EQ(c.execute(commands::incr(key).confirmed_by(replicas)), 1) << trace;
        });
        ASSERT_EQ(thrown, "nothing is thrown") << trace;
    }
}

TEST(fault_sequences, end_with_reset_in_a_cluster) {
    check_sequences(local_cluster{}, 1);
}

TEST(fault_sequences, end_with_reset_in_a_cluster_without_a_majority) {
    check_sequences(local_cluster{{.shards = 2, .replicas = 2}}, 2);
}

TEST(fault_sequences, end_with_reset_with_sentinel) {
    check_sequences(local_sentinel{}, 2);
}

}  // namespace
}  // namespace valkeyxx::testing::fault_sequences_test
