#include "large/situations.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <ctime>
#include <future>
#include <latch>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include <string_view>
#include <valkeyxx/metrics.hpp>
#include <valkeyxx/topology_refresh.hpp>

namespace valkeyxx::bench::large {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

// Callgrind makes the client some 50 times slower, which must not look like a failure of the servers.
constexpr std::string_view patient = "command_timeout=120s&connect_timeout=60s&suspect_after=30s&ping_interval=0";

std::string key_of(std::size_t number) {
    return "item:" + std::to_string(number);
}

pipeline gets(std::size_t count) {
    pipeline batch;
    for (std::size_t i = 0; i < count; ++i) batch.add(commands::get(key_of(i)));
    return batch;
}

void check_gets(const pipeline_result& done, std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) check(key_of(i), done.get<std::optional<std::string>>(i));
}

void read_each(cluster& client, std::span<const std::string> keys) {
    for (const std::string& key : keys) check(key, client.try_execute(commands::get(key)));
}

void read_together(async_cluster& client, std::span<const std::string> keys) {
    // Shared, since the last callback may still use it when the wait has ended.
    const auto left = std::make_shared<std::latch>(std::ssize(keys));
    for (const std::string& key : keys) {
        client.execute(commands::get(key), [&key, left](const get_result& got) {
            check(key, got);
            left->count_down();
        });
    }
    left->wait();
}

}  // namespace

figures slow_topology(trial& t) {
    constexpr std::size_t count = 800;
    constexpr std::size_t refresh_at = 100;
    std::latch left{count + 1};
    std::atomic<int> failed = 0;
    async_cluster client{t.url()};
    read_together(client, std::span{t.keys()}.first(1));
    const auto began = steady_clock::now();
    for (std::size_t i = 0; i < count; ++i) {
        std::this_thread::sleep_until(began + static_cast<int>(i) * 10ms);
        if (i == refresh_at) {
            client.execute(topology_refresh(), [&](const result<void>& done) {
                failed += done ? 0 : 1;
                left.count_down();
            });
        }
        client.execute(commands::get(key_of(i)), [&, i](const get_result& got) {
            failed += has_succeeded(key_of(i), got) ? 0 : 1;
            left.count_down();
        });
    }
    left.wait();
    return {{"questions", t.commands("CLUSTER SLOTS")}, {"failed", failed.load()}, {"calls", count + 1}};
}

figures beside_pipeline(trial& t) {
    constexpr std::size_t count = 200'000;
    cluster client{t.url("command_timeout=30s")};
    read_each(client, t.keys());
    const pipeline batch = gets(count);
    double calls = 0;
    double failed = 0;
    for (int round = 0; round < 3; ++round) {
        auto sent = std::async(std::launch::async, [&] { return client.execute(batch); });
        for (std::size_t i = 0; sent.wait_for(1ms) != std::future_status::ready; ++i, ++calls) {
            const std::string& key = t.keys()[i % t.keys().size()];
            failed += has_succeeded(key, client.try_execute(commands::get(key))) ? 0 : 1;
        }
        check_gets(sent.get(), count);
    }
    return {{"failed", failed}, {"calls", calls}};
}

figures replica_checks(trial& t) {
    const auto checks = [&t] { return t.commands("ROLE") + t.commands("INFO") + t.commands("PING"); };
    cluster client{t.url("read_from=prefer_replica")};
    read_each(client, t.keys());
    const double before = checks();
    std::clock_t longest = 0;
    for (int i = 0; i < 20; ++i) {
        std::this_thread::sleep_for(300ms);  // part of the load: reads are rare, so checks of replicas fall due
        const std::clock_t began = std::clock();
        read_each(client, std::span{t.keys()}.first(1));
        longest = std::max(longest, std::clock() - began);
    }
    if (client.statistics().reads.replica == 0) die("no replica has answered a read");
    return {{"checks", checks() - before}, {"longest_ms", 1000.0 * static_cast<double>(longest) / CLOCKS_PER_SEC}};
}

figures whole_scan(trial& t) {
    cluster client{t.url()};
    std::multiset<std::string> found;
    for (const std::string& key : scan(client, {})) found.insert(key);
    if (found != std::multiset<std::string>{t.keys().begin(), t.keys().end()}) die("the scan has found other keys");
    return {{"bytes", t.reply_bytes("CLUSTER NODES")}};
}

figures idle_subscriber(trial& t) {
    constexpr std::chrono::seconds idle{15};  // longer than two intervals of each regular check
    cluster client{t.url()};
    subscriber feed = client.subscriber();
    for (const std::string& channel : t.keys()) feed.ssubscribe(channel);
    feed.ready(60s).value();
    while (feed.next(1s)) {
    }  // the confirmations
    const std::clock_t began = std::clock();
    if (feed.next(idle)) die("an idle subscriber has got a message or an event");
    const double seconds = static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC;

    t.order({"PUBLISH"});
    for (std::set<std::string> silent{t.keys().begin(), t.keys().end()}; !silent.empty();) {
        const auto got = feed.next_message(30s);
        if (!got || silent.erase(got->channel) == 0 || got->payload != value_of(got->channel)) {
            die("a message is missing or wrong");
        }
    }
    return {{"percent", 100 * seconds / idle.count()}};
}

figures confirmed_set(trial& t) {
    constexpr std::size_t count = 1000;
    cluster client{t.url(std::string{patient} + "&auto_refresh=no&confirmed_by=1")};
    for (const std::string& key : t.keys()) client.execute(commands::set(key, "v"));
    const double sets = t.commands("SET");
    const double waits = t.commands("WAIT");
    measurement counted{{}};
    counted.start();
    // Ten shards in turn. The client checks a connection that was idle for 5 ms, so with another shard for each SET,
    // the count would depend on the speed of the machine.
    for (std::size_t i = 0; i < count; ++i) {
        client.execute(commands::set(t.keys()[i * 10 / count * t.keys().size() / 10], "v"));
    }
    counted.stop();
    if (t.commands("SET") - sets != count || t.commands("WAIT") - waits < count) die("not each SET had its WAIT");
    return {{"operations", count}};
}

figures pipeline_get(trial& t) {
    constexpr std::size_t count = 10'000;
    constexpr std::size_t rounds = 3;
    cluster client{t.url(std::string{patient} + "&auto_refresh=no")};
    read_each(client, t.keys());
    const pipeline batch = gets(count);
    std::vector<pipeline_result> results(rounds);
    for (pipeline_result& done : results) client.execute(batch, done);  // lets all buffers grow
    measurement counted{{}};
    counted.start();
    for (pipeline_result& done : results) client.execute(batch, done);
    counted.stop();
    for (const pipeline_result& done : results) check_gets(done, count);
    return {{"operations", rounds * count}};
}

figures promotions(trial& t) {
    const auto keys = std::span{t.keys()}.first(std::max<std::size_t>(t.keys().size() / 3, 1));
    config settings = parse_url(t.url(std::string{patient})).value();
    settings.watcher = std::make_shared<metrics>();
    async_cluster client{settings};
    read_together(client, t.keys());
    const auto before = client.topology();
    measurement counted{{}};
    counted.start();
    t.order({"PROMOTE", std::to_string(keys.size())});
    read_together(client, keys);
    counted.stop();
    if (client.topology() == before) die("the client has not learned of the promotions");
    return {{"operations", static_cast<double>(keys.size())}};
}

}  // namespace valkeyxx::bench::large
