// redis-plus-plus and valkeyxx side by side, for
// docs/porting.md.
// NOLINTBEGIN(misc-use-internal-linkage): nothing uses this
// code, and the compiler would warn of that
#include <chrono>
#include <cstdint>
#include <iostream>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <valkeyxx/valkeyxx.hpp>

#if __has_include(<sw/redis++/redis++.h>)
#    include <sw/redis++/redis++.h>

namespace from_redis_plus_plus {

using namespace sw::redis;
using namespace std::chrono_literals;

Redis connect() {
    ConnectionOptions server;
    server.host = "127.0.0.1";
    server.socket_timeout = 5s;
    ConnectionPoolOptions pool;
    pool.size = 8;
    Redis redis{server, pool};
    return redis;
}

void set_and_get(Redis& redis) {
    redis.set("user:1", "ada", 10min);
    const OptionalString name = redis.get("user:1");
    std::vector<OptionalString> both;
    redis.mget({"user:1", "user:2"},
               std::back_inserter(both));
    std::cout << name.value_or("nobody") << both.size();
}

void pipeline(Redis& redis) {
    auto batch = redis.pipeline();  // connects
    auto done = batch.incr("visits").get("user:1").exec();
    const auto visits = done.get<long long>(0);
    const auto name = done.get<OptionalString>(1);
    std::cout << visits << name.value_or("nobody");
}

void transaction(Redis& redis) {
    auto buy = redis.transaction();  // connects
    auto connection = buy.redis();
    for (;;) {
        try {
            connection.watch("stock");
            const auto left = connection.get("stock");
            if (left && *left != "0") {
                buy.decr("stock").exec();
            }
            return;
        } catch (const WatchError&) {  // try again
        }
    }
}

void subscribe(Redis& redis) {
    auto feed = redis.subscriber();
    feed.on_message([](std::string, std::string text) {
        std::cout << text << '\n';
    });
    feed.subscribe("news");
    for (;;) {
        feed.consume();
    }
}

void cluster() {
    RedisCluster cluster{"tcp://127.0.0.1:7000"};
    cluster.set("user:1", "ada");
    // The keys of a pipeline share a hash tag.
    auto batch = cluster.pipeline("{user:1}");
    batch.incr("{user:1}:visits").exec();
}

Redis sentinel() {
    SentinelOptions sentinels;
    sentinels.nodes = {{"10.0.0.1", 26379},
                       {"10.0.0.2", 26379}};
    ConnectionOptions server;
    server.connect_timeout = 1s;  // required
    server.socket_timeout = 5s;   // required
    Redis redis{std::make_shared<Sentinel>(sentinels),
                "orders", Role::MASTER, server};
    return redis;
}

void errors(Redis& redis) {
    try {
        redis.incr("hits");
    } catch (const ReplyError& e) {
        std::cerr << "server: " << e.what() << '\n';
    } catch (const Error& e) {
        std::cerr << e.what() << '\n';  // did it run?
    }
}

}  // namespace from_redis_plus_plus
#endif

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

namespace to_valkeyxx {

vk::client connect() {
    vk::config settings;
    settings.seeds = {{"127.0.0.1", 6379}};
    settings.command_timeout = 5s;
    vk::client client{settings};  // for all threads
    return client;
}

void set_and_get(vk::client& client) {
    client.execute(
        cmd::set("user:1", "ada", {.expiry = 10min}));
    const std::optional<std::string> name =
        client.execute(cmd::get("user:1"));
    const auto both =
        client.execute(cmd::mget("user:1", "user:2"));
    std::cout << name.value_or("nobody") << both.size();
}

void pipeline(vk::client& client) {
    const auto [visits, name] = client.execute(
        cmd::incr("visits"), cmd::get("user:1"));
    std::cout << visits << name.value_or("nobody");
}

void transaction(vk::client& client) {
    const auto buy = [](auto& session, auto& transaction) {
        const auto left =
            session.execute(cmd::get("stock"));
        if (left && *left != "0") {
            transaction.add(cmd::decr("stock"));
        }
    };
    vk::optimistic(client, {"stock"}, buy)
        .throw_first_error();
}

void subscribe(vk::client& client) {
    auto feed = client.subscriber();
    feed.subscribe("news");
    for (;;) {
        std::cout << feed.next_message().payload << '\n';
    }
}

void cluster() {
    vk::cluster cluster{
        "valkey://127.0.0.1:7000,127.0.0.1:7001"};
    cluster.execute(cmd::set("user:1", "ada"));
    // The keys of a pipeline can be in any slots.
    cluster.execute(cmd::incr("visits"),
                    cmd::incr("users"));
}

vk::client sentinel() {
    vk::client client{
        "valkey+sentinel://10.0.0.1,10.0.0.2/orders"};
    return client;
}

void errors(vk::client& client) {
    try {
        client.execute(cmd::incr("hits"));
    } catch (const vk::exception& e) {
        std::cerr << e.what() << '\n';
        if (e.error().may_have_run()) {
            std::cerr << "hits may be one more\n";
        }
    }
}

}  // namespace to_valkeyxx
// NOLINTEND(misc-use-internal-linkage)
