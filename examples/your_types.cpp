// Replies as numbers and containers, structures in hashes, a type with its own encoding, and calls for several keys.
//
//   your_types valkey://127.0.0.1:7000
#include <chrono>
#include <cstdint>
#include <exception>
#include <iostream>
#include <map>
#include <optional>
#include <string>

#include <valkeyxx/aggregates.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
using namespace vk::commands;
using namespace std::chrono_literals;

namespace {

struct person {
    std::string name;
    int born = 0;
    std::optional<std::string> city;  // may be missing
};

enum class plan : std::uint8_t { basic, premium };

}  // namespace

template <>
struct vk::reply_to<plan> {
    static vk::result<plan> from(vk::reply_view reply) {
        if (reply.text() == "basic") return plan::basic;
        if (reply.text() == "premium") return plan::premium;
        return vk::error{vk::errc::unexpected_reply, "not a plan"};
    }
};

namespace {

void numbers(vk::cluster& cluster) {
    cluster.execute(set("score", 42));
    const std::optional<int> score = cluster.execute(get("score").as<std::optional<int>>());

    const std::map<std::string, double> prices{{"tea", 2.5}, {"cake", 4}};
    cluster.execute(hset("prices", prices));
    const auto stored = cluster.execute(hgetall("prices").as<std::map<std::string, double>>());
    std::cout << "score " << score.value_or(0) << ", tea " << stored.at("tea") << '\n';
}

void structures(vk::cluster& cluster) {
    const person ada{.name = "Ada", .born = 1815, .city = std::nullopt};
    cluster.execute(hset("person:1", "name", ada.name, "born", ada.born));

    // The fields are in the order of the members.
    const person found = cluster.execute(hmget("person:1", "name", "born", "city").as<person>());
    std::cout << found.name << ", " << found.born << ", " << found.city.value_or("no city") << '\n';
}

void own_encoding(vk::cluster& cluster) {
    cluster.execute(set("plan:1", "premium"));
    const std::optional<plan> chosen = cluster.execute(get("plan:1").as<std::optional<plan>>());
    std::cout << (chosen == plan::premium ? "premium" : "not premium") << '\n';
}

void several_keys(vk::cluster& cluster) {
    cluster.execute(mset({{"{user:7}:name", "ada"}, {"{user:7}:city", "London"}}));  // one slot, atomic
    const auto names = cluster.execute(vk::across_slots(mget("{user:7}:name", "{user:8}:name")));
    std::cout << names[0].value_or("nobody") << " and " << names[1].value_or("nobody") << '\n';

    cluster.execute(del("{user:7}:visits"));
    const auto [name, visits] = cluster.execute(get("{user:7}:name"), incr("{user:7}:visits"));
    std::cout << name.value_or("nobody") << ", visit " << visits << '\n';
}

void wait_for_a_job(vk::cluster& cluster) {
    cluster.execute(rpush("chores", "wash"));
    if (const auto job = cluster.execute(blpop("chores", 30s))) {  // nullopt after 30 s without a job
        std::cout << "next: " << job->element << '\n';
    }
}

void list_keys(vk::cluster& cluster) {
    for (const std::string& key : vk::scan(cluster, {.match = "person:*"})) {
        std::cout << key << '\n';
    }
}

void use_a_lock(vk::cluster& cluster) {
    vk::lock lock{cluster, "invoice-lock", {.lease = 30s}};
    if (lock.acquire(5s)) {  // false: another owner has had it for these 5 s
        std::cout << "writing the invoice\n";
        lock.release().value();  // throws lock_lost if the lease has ended meanwhile
    }
}

void limit_requests(vk::cluster& cluster) {
    const vk::rate_limiter limiter{cluster, "api", {.limit = 100, .period = 1min, .burst = 20}};
    const vk::rate_decision decision = limiter.take("ada");
    if (decision.outage) std::cerr << *decision.outage << '\n';
    if (!decision) std::cout << "try again in " << decision.retry_after.count() << " ms\n";
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: your_types URL\n";
        return 2;
    }
    try {
        vk::cluster cluster{argv[1]};
        numbers(cluster);
        structures(cluster);
        own_encoding(cluster);
        several_keys(cluster);
        wait_for_a_job(cluster);
        list_keys(cluster);
        use_a_lock(cluster);
        limit_requests(cluster);
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
