// Runs one situation against the imitated cluster, and prints its figures as JSON. bench/run_large.py starts it.
//
//   valkeyxx_bench_large SITUATION SHARDS NODE_PORT ORDER_PORT
#include <cstddef>
#include <cstdint>
#include <exception>
#include <iostream>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "large/situations.hpp"
#include "testing/protocol/words.hpp"

int main(int argc, char** argv) try {
    using namespace valkeyxx::bench::large;
    using valkeyxx::bench::die;
    using valkeyxx::testing::whole_number;
    const std::map<std::string_view, figures (*)(trial&)> situations{
        {"slow_topology", slow_topology},     {"beside_pipeline", beside_pipeline},
        {"replica_checks", replica_checks},   {"scan", whole_scan},
        {"idle_subscriber", idle_subscriber}, {"confirmed_set", confirmed_set},
        {"pipeline", pipeline_get},           {"promotions", promotions}};
    constexpr std::string_view usage = "usage: valkeyxx_bench_large SITUATION SHARDS NODE_PORT ORDER_PORT";

    const std::vector<std::string_view> words{argv + 1, argv + argc};
    if (words.size() != 4 || !situations.contains(words[0])) die(usage);
    const auto shards = whole_number<std::size_t>(words[1]).value_or(0);
    const auto node_port = whole_number<std::uint16_t>(words[2]).value_or(0);
    const auto order_port = whole_number<std::uint16_t>(words[3]).value_or(0);
    if (shards == 0 || shards > valkeyxx::slot_count || node_port == 0 || order_port == 0) die(usage);

    trial t{shards, node_port, order_port};
    std::string members;
    for (const auto& [name, figure] : situations.at(words[0])(t)) {
        members += (members.empty() ? "\"" : ", \"") + name + "\": " + std::to_string(figure);
    }
    std::cout << '{' << members << "}\n";
} catch (const std::exception& error) {
    valkeyxx::bench::die(error.what());
}
