// A correct program in which threads share clients in many ways, for sanitizers and Valgrind.
//
//   checked server|cluster|sentinel|tls ROUNDS
#include <future>
#include <iostream>
#include <thread>
#include <vector>

#include <valkeyxx/patterns/cache_aside.hpp>
#include <valkeyxx/patterns/group_consumer.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>
#include <valkeyxx/testing.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace checked {
namespace {

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

// Calls `work` with a key for each round, in four threads.
void in_threads(int rounds, const std::function<void(const std::string&)>& work) {
    std::vector<std::jthread> threads(4);
    for (std::jthread& thread : threads) {
        thread = std::jthread{[&] {
            for (int i = 0; i < rounds; ++i) work("a key that is too long for a short string " + std::to_string(i));
        }};
    }
}

void use_synchronous(const vk::config& settings, int rounds) {
    vk::client client{settings};
    in_threads(rounds, [&](const std::string& key) {
        client.execute(cmd::set(key, std::string(5000, 'x')));
        client.execute(cmd::get(key).cached(1min));
        client.execute(vk::across_slots(cmd::mget(key, "other")));
        client.execute(cmd::incr("once").exactly_once());
        client.execute(cmd::rpush("list", key), cmd::get(key));
        client.execute(cmd::blpop("list", 1min));
        if (client.try_execute(cmd::incr(key))) throw std::logic_error{"a text was incremented"};
    });
}

void use_callbacks(const vk::config& settings, int rounds) {
    vk::async_client client{settings};
    in_threads(rounds, [&](const std::string& key) {
        const auto done = std::make_shared<std::promise<std::size_t>>();
        auto found = done->get_future();
        client.execute(vk::across_slots(cmd::mget(key, "a", "b")), [&client, key, done](const auto& values) {
            client.execute(cmd::get(key), [done, kept = values.value()](const auto& text) {
                done->set_value(kept.size() + text.value().value_or("").size());
            });
        });
        found.get();
    });
}

void use_subscribers(const vk::config& settings, int rounds) {
    vk::client client{settings};
    in_threads(rounds, [&](const std::string& channel) {
        vk::subscriber feed = client.subscriber();
        feed.subscribe(channel);
        feed.ready().value();
        client.execute(cmd::publish(channel, channel));
        feed.next_message();
    });
}

void use_patterns(const vk::config& settings, int rounds) {
    vk::client client{settings};
    const vk::rate_limiter limiter{client, "limiter", {.limit = 1'000'000, .timeout = 1min}};
    vk::cache_aside<std::string> cache{client, {.ttl = 1min}};
    in_threads(rounds, [&](const std::string& key) {
        cache.get("aside " + key, [&] { return std::optional{key}; });
        vk::lock lock{client, "lock", {.retry_every = 5ms, .renew = true, .wake_waiters = true}};
        if (!lock.acquire(1min) || !limiter.take(key)) throw std::runtime_error{"no lock, or no token"};
        client.execute(cmd::xadd("jobs", {{"key", key}}));
    });
    std::atomic<int> left = 4 * rounds;
    vk::group_consumer consumer{client, "jobs", "workers", {.concurrency = 4}};
    consumer.run([&](const vk::job& job) {
        if (job.field("key") && --left == 0) consumer.stop();
    });
}

std::unique_ptr<vk::testing::deployment> start(std::string_view kind) {
    if (kind == "cluster") return std::make_unique<vk::testing::local_cluster>();
    if (kind == "sentinel") return std::make_unique<vk::testing::local_sentinel>();
    return std::make_unique<vk::testing::local_server>(vk::testing::local_server_options{.tls = kind == "tls"});
}

void use_all(std::string_view kind, int rounds) {
    const auto servers = start(kind);
    vk::config settings = vk::parse_url(servers->url()).value();
    settings.cluster = kind == "cluster";
    settings.command_timeout = settings.connect_timeout = 1min;
    settings.cache.max_bytes = 100'000;
    if (kind == "server") settings.seeds.front().host = "localhost";  // for the threads of name lookups

    in_threads(1, [&](const std::string& key) { vk::client{settings}.execute(cmd::get(key)); });
    use_synchronous(settings, 10 * rounds);
    use_callbacks(settings, 10 * rounds);
    use_subscribers(settings, rounds);
    use_patterns(settings, rounds);
}

}  // namespace
}  // namespace checked

int main(int /*argc*/, char** argv) try {
    checked::use_all(argv[1], std::stoi(argv[2]));
} catch (const std::exception& failure) {
    std::cerr << failure.what() << '\n';
    return 1;
}
