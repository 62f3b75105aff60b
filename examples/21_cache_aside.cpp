// A cache in front of a database, which is a map here.
//
//   21_cache_aside valkey://127.0.0.1:7000
#include <iostream>
#include <map>
#include <optional>
#include <string>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/patterns/cache_aside.hpp>

namespace vk = valkeyxx;
using namespace std::chrono_literals;

int main(int argc, char** argv) try {
    vk::cluster cluster{argc > 1 ? argv[1] : ""};
    std::map<std::string, int> database;

    vk::cache_aside<int> prices{cluster, {.ttl = 10min, .stale_for = 1min}};
    const auto price_of = [&](const std::string& product) {
        return prices.get("price:" + product, [&]() -> std::optional<int> {
            if (!database.contains(product)) return std::nullopt;  // this answer is cached, too
            return database.at(product);
        });
    };
    const auto set_price = [&](const std::string& product, int price) {
        database[product] = price;
        prices.invalidate("price:" + product);  // after the database has committed the change
    };

    for (const int price : {3, 4}) {
        set_price("tea", price);
        for (int i = 0; i < 2; ++i) std::cout << "tea costs " << price_of("tea").value() << '\n';
    }
    std::cout << prices.statistics().loads << " queries\n";
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
