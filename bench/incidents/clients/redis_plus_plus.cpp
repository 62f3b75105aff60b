// redis-plus-plus in the benchmark of incidents. The sections that the comments name are those of its README.
#include <sw/redis++/redis++.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <exception>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "load.hpp"

namespace {

namespace load = valkeyxx::bench::incidents;
namespace redis = sw::redis;
using namespace std::chrono_literals;

// There is no deadline for a call, so its attempts share the 5 s that the other clients have. Redis makes one attempt,
// RedisCluster two. A call takes longer if it also has to ask for the topology.
constexpr auto timeout = 5000ms;
constexpr auto cluster_timeout = timeout / 2;
constexpr auto sentinel_timeout = 200ms;  // "Redis Sentinel"
constexpr std::size_t pool_size = 6;      // no caller or worker waits for the connection of another

#ifdef REDIS_PLUS_PLUS_HAS_redisEnableKeepAliveWithInterval
constexpr const char* keep_alive = "keep_alive_s=2";
#else
constexpr const char* keep_alive = "keep_alive=true";
#endif

std::string settings() {
    const auto timeouts = [](std::chrono::milliseconds each) {
        return "connect_timeout=socket_timeout=" + std::to_string(each.count()) + "ms";
    };
    return std::string{keep_alive} + ", ConnectionPoolOptions::size=" + std::to_string(pool_size) +
           ", a new Subscriber after an error or a SUNSUBSCRIBE; cluster: " + timeouts(cluster_timeout) +
           "; sentinel and single: " + timeouts(timeout) + "; SentinelOptions: " + timeouts(sentinel_timeout);
}

std::pair<std::string, int> host_and_port(const std::string& address) {
    const auto colon = address.rfind(':');
    return {address.substr(0, colon), std::stoi(address.substr(colon + 1))};
}

/// Prints the messages until the server ends the subscription, as it does when the slot moves.
void consume(redis::Subscriber subscriber) {
    bool is_subscribed = true;
    subscriber.on_message(load::received);
    subscriber.on_smessage(load::received);
    subscriber.on_meta([&](redis::Subscriber::MsgType type, const redis::OptionalString&, long long) {
        if (type == redis::Subscriber::MsgType::SUNSUBSCRIBE) is_subscribed = false;
    });
    while (is_subscribed) {
        try {
            subscriber.consume();
        } catch (const redis::TimeoutError&) {
            continue;  // "Publish/Subscribe": the channel is quiet
        }
    }
}

/// "Exception": a Subscriber that has thrown must be replaced. `subscribe` makes one.
template <class Subscribe>
void listen(Subscribe subscribe) {
    std::thread{[subscribe] {
        for (;; std::this_thread::sleep_for(load::pace)) {  // the pause before it subscribes again
            try {
                consume(subscribe());
            } catch (const redis::Error&) {
                continue;
            }
        }
    }}.detach();
}

template <class Client>
void run(const load::arguments& arguments, Client& client) {
    listen([&client] {
        auto subscriber = client.subscriber();
        subscriber.subscribe(load::channel);
        return subscriber;
    });
    load::run_load(
        arguments, [&](const std::string& key, const std::string& value) { client.rpush(key, value); },
        [&](const std::string& key, const std::string& value) { client.set(key, value); },
        [&](const std::string& key) { return client.get(key); });
}

void connect_and_run(const load::arguments& arguments) {
    redis::ConnectionOptions options;
#ifdef REDIS_PLUS_PLUS_HAS_redisEnableKeepAliveWithInterval
    options.keep_alive_s = 2s;
#else
    options.keep_alive = true;
#endif
    options.connect_timeout = options.socket_timeout = arguments.mode == "cluster" ? cluster_timeout : timeout;
    redis::ConnectionPoolOptions pool;
    pool.size = pool_size;

    if (arguments.mode == "sentinel") {
        redis::SentinelOptions sentinels;
        for (const auto& address : arguments.addresses) sentinels.nodes.push_back(host_and_port(address));
        sentinels.connect_timeout = sentinels.socket_timeout = sentinel_timeout;
        redis::Redis client{std::make_shared<redis::Sentinel>(sentinels), load::service, redis::Role::MASTER, options,
                            pool};
        run(arguments, client);
        return;
    }
    const auto [host, port] = host_and_port(arguments.addresses.at(0));  // RedisCluster takes only one, too
    options.host = host;
    options.port = port;
    if (arguments.mode == "single") {
        redis::Redis client{options, pool};
        run(arguments, client);
        return;
    }
    redis::RedisCluster client{options, pool};
    listen([&client] {
        auto subscriber = client.subscriber(load::shard_channel);
        subscriber.ssubscribe(load::shard_channel);
        return subscriber;
    });
    run(arguments, client);
}

}  // namespace

int main(int argc, char** argv) try {
    const std::vector<std::string> words(argv + 1, argv + argc);
    if (words.size() == 1 && words[0] == "--describe") {
        load::say(VALKEYXX_BENCH_REDISPP_VERSION);
        load::say(settings());
        return 0;
    }
    const auto arguments = load::read_arguments(words);
    if (!arguments) return 2;
    static_cast<void>(std::signal(SIGPIPE, SIG_IGN));  // hiredis leaves this signal to the program
    connect_and_run(*arguments);
    return 0;
} catch (const std::exception& failure) {
    static_cast<void>(std::fputs(("cannot start: " + std::string{failure.what()} + '\n').c_str(), stderr));
    return 1;
}
