// The program of the scenarios. It takes the options of GoogleTest, and --verbose.
#include <gtest/gtest.h>

#include <iostream>
#include <string_view>

#include "scenarios/support/run.hpp"

int main(int count, char** words) {
    ::testing::InitGoogleTest(&count, words);
    if (count == 2 && std::string_view{words[1]} == "--verbose") {
        valkeyxx::scenarios::print_whole_traces();
    } else if (count != 1) {
        std::cerr << "usage: valkeyxx_scenarios [--verbose] [options of GoogleTest]\n";
        return 2;
    }
    return RUN_ALL_TESTS();
}
