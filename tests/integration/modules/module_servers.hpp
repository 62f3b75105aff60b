// Servers with modules, as far as the environment names them.
//
//   VALKEYXX_TEST_MODULES   files that the usual server loads, separated by colons
//   VALKEYXX_TEST_KVROCKS   the program kvrocks, which then replaces the usual server
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <iostream>
#include <sstream>
#include <string>
#include <vector>

#include "integration/testing/deployments.hpp"
#include "support/program.hpp"
#include "testing/servers/admin.hpp"
#include "testing/system/network.hpp"
#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

namespace valkeyxx::testing {

inline std::string variable(const char* name) {
    const char* const text = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nothing changes the environment
    return text != nullptr ? text : "";
}

inline bool on_kvrocks() {
    return !variable("VALKEYXX_TEST_KVROCKS").empty();
}

inline std::vector<std::string> module_arguments() {
    std::vector<std::string> all;
    std::istringstream files{variable("VALKEYXX_TEST_MODULES")};
    for (std::string file; std::getline(files, file, ':');) all.insert(all.end(), {"--loadmodule", file});
    return all;
}

struct kvrocks_server {
    kvrocks_server() {
        running.start({.argv = {variable("VALKEYXX_TEST_KVROCKS"), "--bind", "127.0.0.1", "--port",
                                std::to_string(port.number()), "--dir", folder.path(), "--workers", "1"},
                       .output = folder.file("log"),
                       .folder = folder.path()});
        poll_until(
            "Kvrocks to start", [this] { return admin(port.number())({"PING"}) == "PONG"; }, std::chrono::minutes{1});
        std::cout << "server: " << run_program({variable("VALKEYXX_TEST_KVROCKS"), "--version"}).out;
    }

    temp_dir folder;
    reserved_port port;
    process running;
};

inline std::uint16_t module_port() {
    if (on_kvrocks()) {
        static const kvrocks_server server;
        return server.port.number();
    }
    static const local_server server{{.arguments = module_arguments()}};
    return server.primary_of("").port;
}

inline bool has_command(const std::string& name) {
    return !admin(module_port()).call({"COMMAND", "INFO", name}).items.at(0).items.empty();
}

/// Removes all keys of the server, and returns its URL.
inline std::string empty_module_server() {
    admin{module_port()}({"FLUSHALL"});
    return "valkey://127.0.0.1:" + std::to_string(module_port()) + "?" + patient;
}

/// The parameter is the protocol.
struct module_test : ::testing::TestWithParam<int> {
    client c{empty_module_server() + "&protocol=" + std::to_string(GetParam())};
};

}  // namespace valkeyxx::testing

#define VALKEYXX_NEEDS_COMMAND(name) \
    if (!has_command(name)) GTEST_SKIP() << "needs a module with " << name
