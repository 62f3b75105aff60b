// The tour of the features. Most steps use many keys, so that they reach every server behind a proxy or in a cluster.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <valkeyxx/patterns/cache_aside.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>
#include <valkeyxx/valkeyxx.hpp>

#include "modes.hpp"
#include "report.hpp"

namespace networks {
namespace {

namespace vk = valkeyxx;
namespace cmd = vk::commands;
using namespace std::chrono_literals;

constexpr int many = 24;
constexpr int members = 1000;  // more than servers keep in a compact form, which they return as one page

std::vector<std::string> numbered(const std::string& beginning, int count = many) {
    std::vector<std::string> names;
    for (int i = 0; i < count; ++i) names.push_back(beginning + std::to_string(i));
    return names;
}

void set_all(vk::client& client, const std::vector<std::string>& keys, const std::string& text) {
    for (const auto& key : keys) client.execute(cmd::set(key, text));
}

/// A plain GET reaches the server that owns the key, so it shows a write that has run elsewhere.
void require_stored(vk::client& client, const std::string& key, const std::string& expected) {
    const std::string stored = client.execute(cmd::get(key)).value_or("nothing");
    require(stored == expected, "GET " + key + " returns " + stored + " instead of " + expected);
}

void require_reply(std::int64_t reply, std::int64_t expected, const std::string& key) {
    require(reply == expected,
            "the reply for " + key + " is " + std::to_string(reply) + " instead of " + std::to_string(expected));
}

void connect_first(vk::client& client, const std::string& prefix) {
    client.connect();
    require_stored(client, prefix, "nothing");
}

void plain_commands(vk::client& client, const std::string& prefix) {
    for (const auto& key : numbered(prefix)) {
        client.execute(cmd::set(key, "10"));
        require_reply(client.execute(cmd::incr(key)), 11, key);
        require_stored(client, key, "11");
        require_reply(client.execute(cmd::del(key)), 1, key);
    }
}

/// Increments each key twice in one pipeline. Some keys share a hash tag, which a proxy may not know.
void increment_in_a_pipeline(vk::client& client, const std::string& prefix, bool once) {
    auto keys = numbered(prefix, 200);
    for (auto& key : numbered(prefix + "{tag}")) keys.push_back(std::move(key));
    set_all(client, keys, "10");

    vk::pipeline batch;
    std::vector<vk::pipeline::handle<std::int64_t>> replies;
    for (int round = 0; round < 2; ++round) {
        for (const auto& key : keys)
            replies.push_back(batch.add(once ? cmd::incr(key).exactly_once() : cmd::incr(key)));
    }
    const auto done = client.execute(batch);
    for (std::size_t i = 0; i < keys.size(); ++i) {
        require_reply(done[replies[i]].value(), 11, keys[i]);
        require_reply(done[replies[keys.size() + i]].value(), 12, keys[i]);
        require_stored(client, keys[i], "12");
    }
}

void plain_pipeline(vk::client& client, const std::string& prefix) {
    increment_in_a_pipeline(client, prefix, false);
}

void once_pipeline(vk::client& client, const std::string& prefix) {
    increment_in_a_pipeline(client, prefix, true);
}

void transaction(vk::client& client, const std::string& prefix) {
    const auto keys = numbered(prefix + "{tag}", 2);
    set_all(client, keys, "10");
    vk::transaction transfer;
    const auto from = transfer.add(cmd::decrby(keys[0], 3));
    const auto to = transfer.add(cmd::incrby(keys[1], 3));
    const auto done = client.try_execute(transfer);
    require_stored(client, keys[0], done ? "7" : "10");
    require_stored(client, keys[1], done ? "13" : "10");
    require_reply(done.value()[from].value(), 7, keys[0]);
    require_reply(done.value()[to].value(), 13, keys[1]);
}

void script(vk::client& client, const std::string& prefix) {
    const vk::script add{"return redis.call('INCRBY', KEYS[1], ARGV[1]) -- " + prefix};  // new to all servers
    for (const auto& key : numbered(prefix)) {
        client.execute(cmd::set(key, "10"));
        require_reply(client.execute(add.call<std::int64_t>({key}, {"5"})), 15, key);
        require_stored(client, key, "15");
    }
}

void once_single(vk::client& client, const std::string& prefix) {
    for (const auto& key : numbered(prefix)) {
        client.execute(cmd::set(key, "10"));
        require_reply(client.execute(cmd::incr(key).exactly_once()), 11, key);
        require_stored(client, key, "11");
    }
}

void once_named(vk::client& client, const std::string& prefix) {
    for (const auto& key : numbered(prefix)) {
        const std::string name = "order-" + key;
        const auto lookup = vk::find_outcome<std::int64_t>(name, key);
        client.execute(cmd::set(key, "10"));
        require(!client.execute(lookup), name + " has an outcome before it has run");
        for (int i = 0; i < 2; ++i) require_reply(client.execute(cmd::decrby(key, 2).exactly_once(name, 1h)), 8, key);
        require_stored(client, key, "8");
        const auto outcome = client.execute(lookup);
        require(outcome.has_value(), name + " has no outcome");
        require_reply(outcome->reply, 8, key);
    }
}

void once_several_keys(vk::client& client, const std::string& prefix) {
    const auto keys = numbered(prefix + "{tag}");
    set_all(client, keys, "10");
    const auto removed = client.try_execute(cmd::del(keys).exactly_once());
    for (const auto& key : keys) require_stored(client, key, removed ? "nothing" : "10");
    require_reply(removed.value(), many, prefix);
}

void locks(vk::client& client, const std::string& prefix) {
    for (const auto& key : numbered(prefix)) {
        vk::lock first{client, key, {.fencing = true}};
        vk::lock second{client, key, {.fencing = true}};
        require(first.try_acquire(), key + " is not free at first");
        require_stored(client, key, first.token());
        require(!second.try_acquire(), key + " has two holders");
        first.extend(1min).value();
        first.release().value();
        require_stored(client, key, "nothing");
        require(second.try_acquire(), key + " is not free after its release");
        require(second.fencing_number() > first.fencing_number(), "the fencing number of " + key + " has not grown");
    }
}

void limiter(vk::client& client, const std::string& prefix) {
    const vk::rate_limiter limits{client, prefix, {.limit = 3, .period = 24h, .timeout = 10s}};
    for (const auto& subject : numbered("user")) {
        int allowed = 0;
        for (int i = 0; i < 5; ++i) {
            const vk::rate_decision decision = limits.take(subject);
            if (decision.outage) throw vk::exception{*decision.outage};
            allowed += decision.allowed ? 1 : 0;
        }
        require(allowed == 3, subject + " was allowed " + std::to_string(allowed) + " requests instead of 3");
    }
}

void cache_aside(vk::client& client, const std::string& prefix) {
    vk::cache_aside<int> cache{client, {.ttl = 10min}};
    for (const auto& key : numbered(prefix)) {
        int loads = 0;
        const auto count_loads = [&]() -> std::optional<int> { return ++loads; };
        require(cache.get(key, count_loads) == 1, key + " was not loaded");
        require(cache.get(key, count_loads) == 1, key + " was not cached");
        cache.invalidate(key);
        require(cache.get(key, count_loads) == 2, key + " was not invalidated");
    }
}

template <class Items, class Scan>
void require_all_in_pages(Scan scan, const Items& expected) {
    Items found;
    int pages = 0;
    while (const auto page = scan.next_page()) {
        found.insert(page->begin(), page->end());
        ++pages;
    }
    require(found == expected, "the scan returns " + std::to_string(found.size()) + " items, not those " +
                                   std::to_string(expected.size()) + " that were stored");
    require(pages > 1, "the scan had only one page");
}

void scan_keys(vk::client& client, const std::string& prefix) {
    const auto keys = numbered(prefix, 200);
    set_all(client, keys, "10");
    const std::string pattern = prefix + "*";
    require_all_in_pages(vk::scan(client, {.match = pattern, .count = 50}), std::set(keys.begin(), keys.end()));
}

void scan_sets(vk::client& client, const std::string& prefix) {
    const auto names = numbered("member", members);
    for (const auto& key : numbered(prefix, 6)) {
        client.execute(cmd::sadd(key, names));
        require_all_in_pages(vk::sscan(client, key, {.count = 100}), std::set(names.begin(), names.end()));
    }
}

void scan_hashes(vk::client& client, const std::string& prefix) {
    std::map<std::string, std::string> fields;
    for (const auto& name : numbered("field", members)) fields[name] = "value of " + name;
    for (const auto& key : numbered(prefix, 6)) {
        client.execute(cmd::hset(key, fields));
        require_all_in_pages(vk::hscan(client, key, {.count = 100}), fields);
    }
}

void blocking_pop(vk::client& client, const std::string& prefix) {
    require(!client.execute(cmd::blpop(prefix, 100ms)), "BLPOP has taken an element from an empty list");
    client.execute(cmd::rpush(prefix, "job"));
    require(client.execute(cmd::blpop(prefix, 5s)).has_value(), "BLPOP has not found the element");
    require_reply(client.execute(cmd::llen(prefix)), 0, prefix);
}

void publish_and_subscribe(vk::client& client, const std::string& prefix) {
    const std::string channel = prefix + "channel";
    const std::string shard_channel = prefix + "shard";
    vk::subscriber feed = client.subscriber();
    feed.subscribe(channel);
    feed.ssubscribe(shard_channel);
    feed.ready().value();
    for (const auto& name : {channel, shard_channel}) {
        client.execute(name == channel ? cmd::publish(name, "news") : cmd::spublish(name, "news"));
        const auto message = feed.next_message(10s);
        require(message && message->channel == name && message->payload == "news", "no message arrived in " + name);
    }
}

struct step {
    const char* name;
    void (*run)(vk::client&, const std::string& prefix);
};

constexpr step steps[] = {
    {"connect", connect_first},
    {"commands", plain_commands},
    {"pipeline", plain_pipeline},
    {"transaction", transaction},
    {"script", script},
    {"once", once_single},
    {"once-named", once_named},
    {"once-pipeline", once_pipeline},
    {"once-several-keys", once_several_keys},
    {"lock", locks},
    {"limiter", limiter},
    {"cache-aside", cache_aside},
    {"scan", scan_keys},
    {"sscan", scan_sets},
    {"hscan", scan_hashes},
    {"blpop", blocking_pop},
    {"pubsub", publish_and_subscribe},
};

}  // namespace

void tour(const std::string& url, const std::string& prefix) {
    for (const step& next : steps) {
        report(next.name, [&] {
            vk::client client{url};
            const std::string own_prefix = prefix + next.name + ":";
            try {
                next.run(client, own_prefix);
            } catch (const vk::exception&) {
                // A feature that is absent must leave the client usable.
                require(client.try_execute(cmd::get(own_prefix + "other")).has_value(), "GET fails after the error");
                throw;
            }
            return std::string{};
        });
    }
}

}  // namespace networks
