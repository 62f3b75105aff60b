// valkeyxx under the load of the benchmark of incidents: with its defaults, or as a store if the first word is --store.
#include <iostream>
#include <string>
#include <thread>
#include <vector>

#include "load.hpp"

#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::bench::incidents {
namespace {

constexpr const char* store_options = "repeat=exactly_once&confirmed_by=1&command_timeout=60s";

std::string url_of(const arguments& given, bool is_store) {
    std::string url = given.mode == "single" ? "valkey://" : "valkey+" + given.mode + "://";
    for (const std::string& address : given.addresses) url += address + ',';
    url.pop_back();
    if (given.mode == "sentinel") url += std::string{"/"} + service;
    return is_store ? url + '?' + store_options : url;
}

void run(const arguments& given, bool is_store) {
    client servers{url_of(given, is_store)};
    subscriber feed = servers.subscriber({.events = false});
    feed.subscribe(channel);
    if (given.mode == "cluster") feed.ssubscribe(shard_channel);
    const std::jthread listener{[&feed] {
        for (;;) {
            const message next = feed.next();
            if (next.is_message()) received(next.channel, next.payload);
        }
    }};
    using text = const std::string&;
    run_load(
        given, [&](text key, text value) { servers.execute(commands::rpush(key, value)); },
        [&](text key, text value) { servers.execute(commands::set(key, value)); },
        [&](text key) { return servers.execute(commands::get(key)); });
}

}  // namespace
}  // namespace valkeyxx::bench::incidents

int main(int argc, char** argv) try {
    namespace load = valkeyxx::bench::incidents;
    std::vector<std::string> words(argv + 1, argv + argc);
    const bool is_store = !words.empty() && words.front() == "--store";
    if (is_store) words.erase(words.begin());
    if (words == std::vector<std::string>{"--describe"}) {
        std::cout << valkeyxx::version << '\n' << (is_store ? load::store_options : "the defaults") << '\n';
        return 0;
    }
    const auto given = load::read_arguments(words);
    if (given) load::run(*given, is_store);
    return 2;
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
