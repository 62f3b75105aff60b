// Valkey Sentinel: clients that follow the primary of a service.
//
//   07_sentinel valkey+sentinel://127.0.0.1:26379/mymaster
#include <exception>
#include <iostream>
#include <memory>
#include <optional>
#include <string>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

namespace {

void follow(const std::string& url) {
    vk::sentinel watch{url};
    vk::client primary = watch.primary();  // follows it over any number of failovers
    vk::client replica = watch.replica();  // reads from the replicas in turn, which may lag behind

    primary.execute(cmd::set("user:6", "hopper"));
    std::cout << "the primary has " << primary.execute(cmd::get("user:6")).value_or("nothing") << '\n';
    const std::optional<std::string> lagging = replica.execute(cmd::get("user:6"));
    if (lagging && *lagging != "hopper") std::cout << "a replica has " << *lagging << '\n';

    // Runs any Sentinel command. If a sentinel does not answer, the client uses the next one.
    for (const auto& service : watch.execute(cmd::sentinel_masters())) {
        std::cout << service.name << " has " << service.replicas << " replica(s), quorum " << service.quorum << '\n';
    }
    if (watch.find_primary() == primary.topology()->shards().front().primary.address) {
        std::cout << "and the client is where the sentinels say\n";
    }
}

void share_connections(const std::string& url) {
    vk::config settings = vk::parse_url(url).value();
    settings.shared_sentinels = std::make_shared<vk::sentinel_link>(settings);  // one connection to each sentinel
    vk::client orders{settings};  // settings.service can name another service for each client
    vk::client users{settings};
    orders.execute(cmd::set("order:1", "open"));
    std::cout << "the order is " << users.execute(cmd::get("order:1")).value_or("gone") << '\n';
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: 07_sentinel URL\n";
        return 2;
    }
    try {
        follow(argv[1]);
        share_connections(argv[1]);
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
