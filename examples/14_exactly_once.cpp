// Writes that take effect exactly once, though connections break: for one client, one command, and across processes.
//
//   14_exactly_once valkey://127.0.0.1:7000
#include <chrono>
#include <cstdint>
#include <exception>
#include <iostream>
#include <string>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 14_exactly_once URL\n";
        return 2;
    }
    try {
        vk::config settings = vk::parse_url(argv[1]).value();
        settings.repeat = vk::repeat_policy::exactly_once;
        vk::cluster cluster{settings};
        cluster.execute(cmd::incr("orders"));  // the setting holds for every command

        vk::cluster other{argv[1]};
        other.execute(cmd::incr("orders").exactly_once());  // for one command of any client

        other.execute(cmd::set("stock:7", "10"));
        const auto order = cmd::decrby("stock:7", 2).exactly_once("order-4711", 24h);  // with a name of your own
        std::cout << other.execute(order) << " left\n";
        std::cout << "sent again: " << cluster.execute(order) << " left\n";

        const auto done = cluster.execute(vk::find_outcome<std::int64_t>("order-4711", "stock:7"));
        if (done) std::cout << "ordered, " << done->reply << " left\n";
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
