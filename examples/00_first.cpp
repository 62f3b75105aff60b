// The first program: commands, a pipeline and a subscription on a cluster.
//
//   00_first valkey://127.0.0.1:7000
#include <exception>
#include <iostream>
#include <optional>
#include <string>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: " << argv[0] << " URL\n";
        return 2;
    }
    try {
        vk::cluster cluster{argv[1]};  // any node of the cluster; the first command connects

        cluster.execute(cmd::set("user:1", "ada"));
        const std::optional<std::string> name = cluster.execute(cmd::get("user:1"));  // nullopt: the key does not exist
        std::cout << "user:1 is " << name.value_or("unknown") << '\n';

        // A pipeline takes keys of any slots. Each command has its own typed result.
        vk::pipeline batch;
        batch.add(cmd::set("visits", "41"));
        const auto visits = batch.add(cmd::incr("visits"));
        const auto users = batch.add(cmd::exists("user:1"));
        const vk::pipeline_result results = cluster.execute(batch);
        std::cout << results[visits].value() << " visits by " << results[users].value() << " user\n";

        // The client renews a subscription after a lost connection or a failover.
        vk::subscriber feed = cluster.subscriber();
        feed.subscribe("news");
        feed.ready().value();  // throws if the server does not confirm the subscription
        cluster.execute(cmd::publish("news", "hello"));
        std::cout << "news: " << feed.next_message().payload << '\n';
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
