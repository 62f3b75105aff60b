// Stores data of each format in a cluster, which it empties, and prints the keys for recordings.hpp.
// scripts/release/record_release.sh builds this with a released library. A new format needs a function here.
//
//   record_data URL VERSION
#include <algorithm>
#include <chrono>
#include <exception>
#include <future>
#include <iostream>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "key_printer.hpp"
#include "once_writes.hpp"
#include "stored_codecs.hpp"
#include "stored_types.hpp"

#include <boost/json/src.hpp>

#include <valkeyxx/lock.hpp>
#include <valkeyxx/patterns/cache_aside.hpp>
#include <valkeyxx/patterns/group_consumer.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>
#include <valkeyxx/scan.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace {

namespace vk = valkeyxx;
using namespace vk::commands;
using namespace std::chrono_literals;
using vk::testing::key_printer;

void require(bool holds, const std::string& what) {
    if (!holds) throw std::runtime_error{"record_data: expected that " + what};
}

/// In the second of three shards.
void cursor(vk::cluster& cluster, key_printer& printer) {
    for (int i = 0; i < 60; ++i) cluster.execute(set("key:" + std::to_string(i), "v"));
    std::vector<std::string> seen;
    auto keys = vk::scan(cluster, {.match = "key:*", .count = 3});
    while (seen.size() < 30) {
        const auto page = keys.next_page().value();
        seen.insert(seen.end(), page.begin(), page.end());
    }
    const std::string rest = keys.cursor();
    cluster.execute(flushall());
    cluster.execute(set("cursor", rest));
    cluster.execute(rpush("seen", seen));
    printer.print("cursor");
}

void lock(vk::cluster& cluster, key_printer& printer) {
    vk::lock held{cluster, "job", {.lease = 1h}};
    require(held.try_acquire(), "the lock is free");
    printer.print("lock");
}

void exactly_once(vk::cluster& cluster, key_printer& printer) {
    namespace writes = vk::testing::once_writes;
    cluster.execute(set("stock:7", "10"));
    cluster.execute(rpush("{queue}:jobs", "wash"));
    cluster.execute(rpush("letters", "a", "b", "c"));
    cluster.execute(writes::order());
    cluster.execute(writes::text_taken());
    cluster.execute(writes::nothing_taken());
    cluster.execute(writes::list_taken());
    cluster.execute(writes::large_count());
    cluster.execute(writes::payment());
    for (const char* key : {"stock:7", "letters", "large", "account"}) cluster.execute(del(key));
    printer.print("exactly once");
}

/// The times in recordings are those of the recording. This is the most that options allow.
constexpr std::chrono::years long_time{10};

/// A lock of each kind of name.
constexpr const char* lock_names[] = {"job", "{user:1}:job", "odd}name"};

void fencing_numbers(vk::cluster& cluster, key_printer& printer) {
    for (const std::string name : lock_names) {
        vk::lock held{cluster, name, {.fencing = true}};
        require(held.try_acquire(), "the lock is free");
        cluster.execute(set("number of " + name, held.fencing_number()));
    }
    printer.print("fencing numbers");
}

/// Those on which a waiter listens.
void lock_channels(vk::cluster& cluster, key_printer& printer) {
    for (const std::string name : lock_names) {
        vk::lock held{cluster, name, {.wake_waiters = true}};
        vk::lock waiter{cluster, name, {.wake_waiters = true}};
        require(held.try_acquire(), "the lock is free");
        auto waiting = std::async(std::launch::async, [&] { return waiter.acquire(30s); });
        std::vector<std::string> channels;
        while (channels.empty() && waiting.wait_for(10ms) == std::future_status::timeout) {
            channels = cluster.execute(pubsub_shardchannels("*" + name + "*"), vk::on_slot(vk::key_slot(name)));
        }
        held.release().value();
        require(waiting.get() && channels.size() == 1, "a waiter listens on one channel, and gets the lock");
        cluster.execute(set("channel of " + name, channels[0]));
    }
    printer.print("lock channels");
}

void structures(vk::cluster& cluster, key_printer& printer) {
    using namespace vk::testing::stored_types;
    cluster.execute(vk::update_hash<&profile::revision>("profile", ada()));
    cluster.execute(xadd("profiles", vk::fields_of(ada())));
    cluster.execute(set("pause", vk::in_milliseconds{ada().pause}));
    printer.print("structures");
}

void codecs(vk::cluster& cluster, key_printer& printer) {
    using namespace vk::testing::stored_codecs;
    cluster.execute(set("nlohmann", with_nlohmann::encode(small_order())));
    cluster.execute(set("boost", with_boost::encode(small_order())));
    cluster.execute(set("zstd, small", with_zstd::encode(small_order())));
    cluster.execute(set("zstd, large", with_zstd::encode(large_order())));
    cluster.execute(set("protobuf", with_protobuf::encode(opening())));
    printer.print("codecs");
}

void bucket(vk::cluster& cluster, key_printer& printer) {
    const vk::rate_limiter limiter{
        cluster, "api", {.limit = 1, .period = long_time, .burst = 10, .remember_ids_for = long_time}};
    require(limiter.take("ada", {.cost = 4}).allowed, "a new bucket is full");
    require(limiter.take("ada", {.cost = 3, .id = "order-1"}).allowed, "a new bucket is full");
    printer.print("bucket");
}

/// An entry of `mail` runs, with a lease of an hour; one of `retried` waits for so long; one of `failed` is dead.
void consumers(vk::cluster& cluster, key_printer& printer) {
    for (const char* stream : {"mail", "retried", "failed"}) cluster.execute("XADD", stream, "1-1", "to", "ada");
    const auto fail_once = [&](const char* stream, int attempts) {
        vk::group_consumer consumer{
            cluster, stream, "senders", {.max_attempts = attempts, .retry_pause = 1h, .max_retry_pause = 1h}};
        auto running = std::async(std::launch::async, [&] {
            consumer.run([](const vk::job&) { throw std::runtime_error{"no such address"}; });
        });
        const auto is_settled = [&] {
            if (attempts == 1) return cluster.execute(xlen(vk::dead_letter_stream(stream))) == 1;
            const auto waiting = cluster.try_execute(xinfo_consumers(stream, "senders"));
            return waiting &&
                   std::ranges::any_of(*waiting, [](const auto& one) { return one.name.ends_with(":retry"); });
        };
        const auto limit = std::chrono::steady_clock::now() + 30s;
        while (!is_settled() && std::chrono::steady_clock::now() < limit) running.wait_for(10ms);
        consumer.stop();
        running.get();
        require(is_settled(), "a job that fails is retried or becomes a dead letter");
    };
    fail_once("retried", 2);
    fail_once("failed", 1);
    vk::group_consumer consumer{cluster, "mail", "senders", {.lease = 1h, .label = "host:1"}};
    std::exception_ptr failure;
    consumer.run([&](const vk::job&) {
        try {
            printer.print("consumers");
        } catch (const std::exception&) {
            failure = std::current_exception();  // the consumer would only try again
        }
        consumer.stop();
    });
    if (failure) std::rethrow_exception(failure);
}

/// An entry that is fresh, absent, stale, and stale while its loader runs.
void cache_entries(vk::cluster& cluster, key_printer& printer) {
    vk::cache_aside<int> lasting{cluster, {.ttl = long_time, .absent_ttl = long_time, .jitter_percent = 0}};
    lasting.get("fresh", [] { return 3; });
    lasting.get("absent", [] { return std::optional<int>{}; });
    vk::cache_aside<int> brief{cluster, {.ttl = 1ms, .stale_for = long_time, .load_lease = long_time}};
    for (const char* key : {"stale", "loading"}) brief.get(key, [] { return 4; });
    const auto limit = std::chrono::steady_clock::now() + 30s;
    const auto load = [&] {
        printer.print("cache entries");
        return 5;
    };
    while (brief.get("loading", load) != 5) {
        require(std::chrono::steady_clock::now() < limit && brief.statistics().errors == 0, "a stale entry is loaded");
    }
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 3) {
        std::cerr << "usage: record_data URL VERSION\n";
        return 2;
    }
    try {
        vk::cluster cluster{std::string{argv[1]} + "?protocol=2"};  // whose replies are lists of words
        key_printer printer{cluster, argv[2]};
        const std::vector subjects{cursor,     lock,   exactly_once, fencing_numbers, lock_channels,
                                   structures, codecs, bucket,       consumers,       cache_entries};
        std::cout << "// What valkeyxx " << vk::version << " has stored in a cluster.\n"
                  << "// Generated by scripts/release/record_release.sh; do not edit.\n";
        for (const auto record : subjects) {
            cluster.execute(flushall());
            record(cluster, printer);
        }
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
