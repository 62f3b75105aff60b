// A write that survives a failover and counts once. Kill the primary of "balance" while this runs, and start it again:
// the sum is still exact. Each write waits for a replica, so the shard needs one, also after the failover.
//
//   17_failover valkey://127.0.0.1:7000
#include <chrono>
#include <cstdint>
#include <exception>
#include <iostream>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
using namespace vk::commands;
using namespace std::chrono_literals;

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 17_failover URL\n";
        return 2;
    }
    try {
        vk::config settings = vk::parse_url(argv[1]).value();
        settings.repeat = vk::repeat_policy::exactly_once;  // a write whose reply is lost is sent again, and runs once
        settings.min_replicas_acknowledging = 1;            // such a write waits for a replica; a plain SET does not
        settings.command_timeout = 60s;                     // enough for a failover, and for a replica to return
        vk::cluster cluster{settings};

        cluster.execute(del("balance"));
        std::int64_t balance = 0;
        for (int i = 0; i < 10'000; ++i) {
            balance = cluster.execute(incrby("balance", 5));  // the primary may die at any moment
        }
        std::cout << "balance: " << balance << '\n';  // 50000: no increment is lost or counts twice
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
