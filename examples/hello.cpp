// The program of the README: writes a key and reads it.
//
//   hello valkey://127.0.0.1:7000
#include <iostream>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

int main(int argc, char** argv) {
    vk::cluster cluster{argc > 1 ? argv[1] : "valkey://127.0.0.1:7000"};  // for a single server: vk::client
    cluster.execute(cmd::set("greeting", "hello"));
    const std::optional<std::string> greeting = cluster.execute(cmd::get("greeting"));
    std::cout << greeting.value_or("no such key") << '\n';
}
