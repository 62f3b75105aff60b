// Writes that survive a failover and count once. Kill a primary while this runs, and start it again: no deposit is
// missing, and the sum is exact. Each write waits for a replica, so its shard needs one, also after the failover.
//
//   17_failover valkey://127.0.0.1:7000
#include <chrono>
#include <cstdint>
#include <exception>
#include <iostream>
#include <string>
#include <vector>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

namespace {

// Returns how many there were.
std::int64_t remove_deposits(vk::cluster& cluster) {
    std::vector<std::string> keys;
    keys.reserve(5000);
    for (int i = 0; i < 5000; ++i) keys.push_back("deposit:" + std::to_string(i));
    return cluster.execute(cmd::del(keys));
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 17_failover URL\n";
        return 2;
    }
    try {
        vk::config settings = vk::parse_url(argv[1]).value();  // in a URL: ?repeat=exactly_once&confirmed_by=1
        settings.repeat = vk::repeat_policy::exactly_once;     // a write whose reply is lost still counts once
        settings.confirmed_by = 1;                             // a write succeeds only when a replica has it
        settings.command_timeout = 60s;                        // enough for a failover, and for a replica to return
        vk::cluster cluster{settings};

        cluster.execute(cmd::set("balance", "0"));
        for (int i = 0; i < 5000; ++i) {  // a primary may die at any moment
            cluster.execute(cmd::set("deposit:" + std::to_string(i), "10"));
            cluster.execute(cmd::incrby("balance", 10));
        }
        const auto balance = cluster.execute(cmd::get("balance"));  // 50000, and no deposit is missing
        std::cout << "balance: " << balance.value() << '\n';

        if (remove_deposits(cluster) != 5000) {
            std::cerr << "deposits are missing\n";
            return 1;
        }
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
