// MONITOR: what the servers of a cluster do for all their clients.
//
//   13_monitor valkey://127.0.0.1:7000
#include <exception>
#include <iostream>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 13_monitor URL\n";
        return 2;
    }
    try {
        vk::cluster cluster{argv[1]};
        vk::command_monitor feed = cluster.command_monitor(vk::on_all_primaries());
        feed.ready().value();  // waits until all of them report their commands

        cluster.execute(cmd::set("user:1", "ada"));
        for (;;) {
            const vk::monitored_command c = feed.next();
            if (c.what == vk::monitor_event::gap) std::cerr << c.node.text() << ": commands are missing\n";
            if (!c.is_command() || c.words[0] != "SET") continue;
            std::cout << c.words[0] << ' ' << c.words[1] << " in database " << c.database << '\n';
            break;
        }
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
