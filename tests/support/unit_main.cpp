// main() of the test programs that need no servers.
#include <gtest/gtest.h>

#include <cstdlib>

#include "support/exit_code.hpp"
#include "support/only_file.hpp"

int main(int argc, char** argv) {
    ::testing::InitGoogleTest(&argc, argv);
    return valkeyxx::testing::choose_file(argc, argv) ? valkeyxx::testing::run_chosen_tests() : EXIT_FAILURE;
}
