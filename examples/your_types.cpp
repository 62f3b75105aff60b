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
#include <string_view>
#include <thread>

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>
#include <valkeyxx/structures.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

namespace {

struct person {
    std::string name;
    int born = 0;
    std::optional<std::string> city;  // may be missing
};
BOOST_DESCRIBE_STRUCT(person, (), (name, born, city))

enum class plan : std::uint8_t { basic, premium };
BOOST_DESCRIBE_ENUM(plan, basic, premium)

struct mail {
    std::string user;
    std::string domain;
};

}  // namespace

template <>
struct vk::codec<plan> : vk::enum_as_name<plan> {};  // needs BOOST_DESCRIBE_ENUM(plan, basic, premium)

template <>
struct vk::codec<mail> {
    static std::string encode(const mail& m) { return m.user + '@' + m.domain; }
    static vk::result<mail> decode(std::string_view text) {
        const auto at = text.rfind('@');
        if (at == std::string_view::npos) return vk::error{vk::errc::unexpected_reply, "a mail address needs an @"};
        return mail{.user = std::string{text.substr(0, at)}, .domain = std::string{text.substr(at + 1)}};
    }
};

namespace {

void numbers(vk::cluster& cluster) {
    cluster.execute(cmd::set("score", 42));
    const std::optional<int> score = cluster.execute(cmd::get("score").as<std::optional<int>>());

    const std::map<std::string, double> prices{{"tea", 2.5}, {"cake", 4}};
    cluster.execute(cmd::hset("prices", prices));
    const auto stored = cluster.execute(cmd::hgetall("prices").as<std::map<std::string, double>>());
    std::cout << "score " << score.value_or(0) << ", tea " << stored.at("tea") << '\n';
}

void structures(vk::cluster& cluster) {
    person ada{.name = "Ada", .born = 1815, .city = std::nullopt};
    cluster.execute(vk::write_hash("person:1", ada, {.lifetime = 24h}));
    const std::optional<person> found = cluster.execute(vk::read_hash<person>("person:1"));  // nullopt: no such key
    if (found) std::cout << found->name << ", " << found->born << ", " << found->city.value_or("no city") << '\n';

    ada.city = "London";
    cluster.execute(vk::write_hash<&person::city>("person:1", ada));
    const auto [born, city] = cluster.execute(vk::read_fields<&person::born, &person::city>("person:1"));  // optionals
    std::cout << born.value_or(0) << ", " << city.value_or("no city") << '\n';

    const std::string id = cluster.execute(cmd::xadd("arrivals", vk::fields_of(ada)));
    for (const cmd::stream_entry& entry : cluster.execute(cmd::xrange("arrivals", id))) {
        const vk::result<person> who = vk::from_fields<person>(entry.fields);
        std::cout << who.value().name << " has arrived\n";
    }
}

void own_encoding(vk::cluster& cluster) {
    const mail address{.user = "ada", .domain = "example.com"};
    cluster.execute(cmd::hset("account:1", "mail", address, "plan", plan::premium, "verified", true));
    const std::optional<plan> chosen = cluster.execute(cmd::hget("account:1", "plan").as<std::optional<plan>>());
    const mail contact = cluster.execute(cmd::hget("account:1", "mail").as<mail>());
    std::cout << (chosen == plan::premium ? "premium" : "not premium") << " at " << contact.domain << '\n';
}

void several_keys(vk::cluster& cluster) {
    cluster.execute(cmd::mset({{"{user:7}:name", "ada"}, {"{user:7}:city", "London"}}));  // one slot, atomic
    const auto names = cluster.execute(vk::across_slots(cmd::mget("{user:7}:name", "{user:8}:name")));
    std::cout << names[0].value_or("nobody") << " and " << names[1].value_or("nobody") << '\n';

    cluster.execute(cmd::del("{user:7}:visits"));
    const auto [name, visits] = cluster.execute(cmd::get("{user:7}:name"), cmd::incr("{user:7}:visits"));
    std::cout << name.value_or("nobody") << ", visit " << visits << '\n';
}

void wait_for_a_job(vk::cluster& cluster) {
    cluster.execute(cmd::rpush("chores", "wash"));
    if (const auto job = cluster.execute(cmd::blpop("chores", 30s))) {  // nullopt after 30 s without a job
        std::cout << "next: " << job->element << '\n';
    }
}

void stop_a_worker(vk::cluster& cluster) {
    const vk::cancel_source stop;
    std::thread worker{[&] {
        const vk::cancel_scope scope{stop};  // or the std::stop_token of a std::jthread
        const auto job = cluster.try_execute(cmd::blpop("chores", 0s));
        if (job && *job) std::cout << "next: " << (*job)->element << '\n';  // also after the cancellation
        if (!job && job.error() == vk::errc::cancelled) std::cout << "stopped\n";
    }};
    stop.cancel();  // from any thread, or from a signal handler
    worker.join();
}

void list_keys(vk::cluster& cluster) {
    for (const std::string& key : vk::scan(cluster, {.match = "person:*"})) {
        std::cout << key << '\n';
    }
}

void use_a_lock(vk::cluster& cluster) {
    vk::lock lock{cluster, "invoice-lock"};
    if (lock.acquire(5s)) {  // false: another owner has had it for these 5 s
        std::cout << "writing the invoice\n";
        lock.release().value();  // throws lock_lost if the lock was lost meanwhile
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
        stop_a_worker(cluster);
        list_keys(cluster);
        use_a_lock(cluster);
        limit_requests(cluster);
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
