// main() of every test program that needs real servers, unless it has its own.
#include <gtest/gtest.h>

#include <cstdlib>
#include <exception>
#include <iostream>
#include <string_view>

#include "support/exit_code.hpp"
#include "support/gtest_support.hpp"
#include "support/only_file.hpp"
#include "support/private_network.hpp"
#include "testing/servers/server_binary.hpp"
#include "testing/servers/server_release.hpp"

namespace {

// On a developer's machine a missing server is no failure; where all is meant to be tested, nothing tested is one.
int exit_code_without_server() {
    const char* ci = std::getenv("CI");
    return ci != nullptr && std::string_view(ci) == "true" ? EXIT_FAILURE : valkeyxx::testing::exit_code_skipped;
}

}  // namespace

int main(int argc, char** argv) {
    // A machine may prefer algorithms that take ten times as long, and there are thousands of handshakes.
    ::setenv("OPENSSL_CONF", "/dev/null", 1);
    valkeyxx::testing::isolate_network();
    ::testing::InitGoogleTest(&argc, argv);
    if (!valkeyxx::testing::choose_file(argc, argv)) return EXIT_FAILURE;
    try {
        valkeyxx::testing::server_binary();
    } catch (const std::exception& error) {
        std::cerr << "integration tests did not run: " << error.what() << '\n';
        return exit_code_without_server();
    }
    std::cout << "server: " << valkeyxx::testing::release_of(valkeyxx::testing::server_binary()).text << '\n';
    valkeyxx::testing::watch_for_failures();
    return valkeyxx::testing::run_chosen_tests();
}
