// The ways to configure a client that docs/connecting.md and docs/threads.md show.
//
//   connecting valkey://127.0.0.1:7000
#include <chrono>
#include <cstddef>
#include <exception>
#include <future>
#include <iostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

namespace {

void connect_at_the_start(const std::string& url) {
    vk::cluster cluster{url};  // checks the URL, but does not connect
    cluster.connect();         // throws if no node can be used
    std::cout << cluster.primaries().size() << " primaries\n";
}

void configure(const std::string& url) {
    vk::config settings = vk::parse_url(url).value();
    settings.client_name = "checkout";
    settings.connect_timeout = 2s;
    vk::cluster cluster{settings};
    cluster.execute(cmd::set("motto", "festina lente"));
}

void read_from_a_replica(vk::client& client) {
    const auto motto = client.execute(cmd::get("motto").read(vk::read_from::prefer_replica));
    std::cout << "the motto is " << motto.value_or("not there yet") << '\n';
    const auto recent = client.execute(cmd::get("motto").at_most_stale(500ms));
    std::cout << "half a second ago or later, it was " << recent.value_or("not there yet") << '\n';
}

void reach_containers(const std::string& url) {
    vk::config settings = vk::parse_url(url).value();
    settings.address_remap = [](const vk::endpoint& announced) {
        if (announced.host == "172.18.0.2") return vk::endpoint{"127.0.0.1", 7001};
        if (announced.host == "172.18.0.3") return vk::endpoint{"127.0.0.1", 7002};
        if (announced.host == "172.18.0.4") return vk::endpoint{"127.0.0.1", 7003};
        return announced;
    };
    vk::cluster cluster{settings};
    std::cout << "it has " << cluster.execute(cmd::get("motto")).value_or("").size() << " bytes\n";
}

// main() does not call the next two functions, which need a mounted secret and an account at AWS.
[[maybe_unused]] void log_in_with_a_file(vk::config& settings) {
    const vk::file_credentials_options secret{.password_file = "/run/secrets/valkey/password", .username = "app"};
    settings.credentials = vk::file_credentials(secret).value();  // throws if the file cannot be used
}

[[maybe_unused]] void log_in_with_iam(vk::config& settings, vk::aws_keys (*current_keys)()) {
    const vk::aws_iam_options cache{
        .service = vk::aws_service::elasticache, .cache_name = "orders", .region = "eu-west-1", .user = "app"};
    const auto supply_keys = [current_keys](const vk::aws_keys_answer& answer) { answer(current_keys()); };
    settings.credentials = vk::aws_iam_credentials(cache, supply_keys).value();
    settings.tls.enabled = true;
}

void use_several_cores(const std::string& url, std::size_t cores) {
    std::vector<vk::async_cluster> clients;
    clients.reserve(cores);
    for (std::size_t i = 0; i < cores; ++i) clients.emplace_back(url);  // each has its own thread

    // A key always uses the same client, so that its commands keep their order.
    const auto client_for = [&](std::string_view key) -> vk::async_cluster& {
        return clients[vk::key_slot(key) * cores / vk::slot_count];
    };
    std::promise<bool> written;
    client_for("greeting").execute(cmd::set("greeting", "hello"), [&](const vk::result<bool>& r) {
        written.set_value(r.value_or(false));
    });
    if (!written.get_future().get()) throw std::runtime_error{"the greeting was not written"};
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: connecting URL\n";
        return 2;
    }
    try {
        connect_at_the_start(argv[1]);
        configure(argv[1]);
        vk::cluster cluster{argv[1]};
        read_from_a_replica(cluster);
        reach_containers(argv[1]);
        use_several_cores(argv[1], 2);
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
