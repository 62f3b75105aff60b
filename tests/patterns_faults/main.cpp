// Runs one pattern in several processes under random faults, and checks its invariant.
//
//   valkeyxx_patterns_faults consumer cluster 600
//
// It starts its workers as `valkeyxx_patterns_faults PATTERN SERVERS NUMBER URL`.
#include <exception>
#include <iostream>
#include <string>
#include <vector>

#include "patterns_faults/trial.hpp"
#include "patterns_faults/worker_process.hpp"
#include "testing/protocol/words.hpp"

int main(int argc, char** argv) try {
    using namespace valkeyxx::patterns_faults;
    std::vector<std::string> words(argv + 1, argv + argc);
    words.resize(4);
    const bool in_cluster = words[1] == "cluster";
    const int number = valkeyxx::testing::whole_number<int>(words[2]).value_or(-1);
    const bool is_valid = argc <= 5 && number >= 0 && (in_cluster || words[1] == "sentinel");
    std::string names;
    for (const workload& load : all_workloads()) {
        names += (names.empty() ? "" : "|") + load.name;
        if (!is_valid || load.name != words[0]) continue;
        if (argc == 5) {
            run_worker(load, {in_cluster, words[3]}, number);
        } else {
            std::cout << load.name + ", " + words[1] + ": " +
                             run_trial(load, in_cluster, std::chrono::seconds{number}) + '\n';
        }
        return 0;
    }
    std::cerr << "usage: valkeyxx_patterns_faults " << names << " cluster|sentinel SECONDS\n";
    return 2;
} catch (const std::exception& failure) {
    std::cerr << (argc > 2 ? std::string{argv[1]} + ", " + argv[2] + ": " : "") + failure.what() + '\n';
    return 1;
}
