// No value is stored again after an invalidation that all replicas have confirmed.
//
// The source is the clock: a value is the time at which its load began. So it is outdated by each later invalidation.
#include <algorithm>
#include <future>
#include <map>
#include <thread>

#include <boost/asio/use_awaitable.hpp>

#include <valkeyxx/patterns/asio.hpp>
#include <valkeyxx/patterns/cache_aside.hpp>
#include <valkeyxx/script.hpp>
#include <valkeyxx/testing/poll.hpp>

#include "patterns_faults/workload.hpp"

namespace valkeyxx::patterns_faults {
namespace {
namespace cached_times {

using namespace std::chrono_literals;

std::string key_of(int number) {
    return number == 0 ? "{a}time" : "{b}time";
}

cache_aside_options options(const worker& self) {
    return {.ttl = 600ms,
            .stale_for = 1min,
            .client_cache = self.number % 4 < 2,
            .confirmed_by = self.replicas,
            .load_lease = 500ms,
            .invalidation_timeout = 2s};
}

std::chrono::milliseconds load_time() {
    return random_below(20) == 0 ? 700ms : 60ms;  // some take longer than the lease
}

// A primary that was replaced may still answer get() with an old value. Its replicas would not confirm this read.
command<std::optional<std::int64_t>> confirmed_read(const worker& self, int key) {
    return script{
        "redis.call('HSET', KEYS[1], 'read', 1) redis.call('HDEL', KEYS[1], 'read') "
        "return redis.call('HGET', KEYS[1], 'value')"}
        .call<std::optional<std::int64_t>>({key_of(key)})
        .confirmed_by(self.replicas)
        .within(1s);
}

// One call of a worker.
struct turn {
    int key = random_below(2);
    int choice = random_below(20);
    std::int64_t began = now_us();

    [[nodiscard]] bool invalidates() const { return choice < 2; }
    [[nodiscard]] bool gets() const { return choice >= 10; }
};

void call_in_turns(worker& self, client& servers, cache_aside<std::int64_t>& cache) {
    const auto load = [] {
        const std::int64_t read = now_us();
        std::this_thread::sleep_for(load_time());  // the query
        return read;
    };
    while (!self.stop.cancelled()) {
        const turn t;
        if (t.invalidates()) {
            if (cache.try_invalidate(key_of(t.key))) self.log.record("invalidated", {t.key, t.began});
        } else if (t.gets()) {
            self.log.record("got", {t.key, t.began, cache.get(key_of(t.key), load).value()});
        } else if (const auto stored = servers.try_execute(confirmed_read(self, t.key)).value_or(std::nullopt)) {
            self.log.record("stored", {t.key, t.began, *stored});
        }
        std::this_thread::sleep_for(50ms);  // the pace of the load
    }
}

// Two callers, which share their loads.
void with_threads(worker& self, client& servers) {
    cache_aside<std::int64_t> cache{servers, options(self)};
    auto second = std::async(std::launch::async, [&] { call_in_turns(self, servers, cache); });
    call_in_turns(self, servers, cache);
    second.get();
}

boost::asio::awaitable<std::int64_t> load_later() {
    const std::int64_t read = now_us();
    co_await rest(load_time());
    co_return read;
}

boost::asio::awaitable<void> with_coroutines(worker& self, async_client& servers) {
    using boost::asio::use_awaitable;
    async_cache_aside<std::int64_t> cache{servers, options(self)};
    while (!self.stop.cancelled()) {
        const turn t;
        if (t.invalidates()) {
            const auto removed = co_await cache.try_invalidate(key_of(t.key), use_awaitable);
            if (removed) self.log.record("invalidated", {t.key, t.began});
        } else if (t.gets()) {
            const auto got = co_await cache.get(key_of(t.key), load_later, use_awaitable);
            self.log.record("got", {t.key, t.began, got.value()});
        } else {
            const auto stored = co_await servers.try_execute(confirmed_read(self, t.key), use_awaitable);
            if (stored && *stored) self.log.record("stored", {t.key, t.began, **stored});
        }
        co_await rest(25ms);
    }
}

// For how long before the read an invalidation had outdated its value; not positive if none had.
std::int64_t outdated_for_us(const event& read, const std::multimap<std::int64_t, event>& invalidations_by_start) {
    std::int64_t longest = 0;
    const std::int64_t began = read.numbers.at(1);
    for (auto one = invalidations_by_start.upper_bound(read.numbers.at(2));
         one != invalidations_by_start.end() && one->first < began; ++one) {
        if (one->second.numbers.at(0) == read.numbers.at(0)) longest = std::max(longest, began - one->second.time_us);
    }
    return longest;
}

std::string check(const history& events) {
    std::multimap<std::int64_t, event> invalidations;
    for (const event& one : events) {
        if (one.what == "invalidated") invalidations.emplace(one.numbers.at(1), one);
    }
    std::map<std::string, int> counts;
    for (const event& one : events) {
        if (one.what != "stored" && one.what != "got") continue;
        ++counts[one.what];
        if (one.what == "got" && one.numbers.at(2) < one.numbers.at(1)) ++counts["hits"];
        const std::chrono::microseconds outdated{outdated_for_us(one, invalidations)};
        if (outdated == 0us) continue;
        if (one.what == "stored" || outdated > testing::stretched(10s))
            throw std::runtime_error{"a value is older than an invalidation: " + one.text()};
        ++counts["outdated"];  // from a client's cache, or from a primary that was replaced
    }
    std::string summary = std::to_string(counts["stored"]) + " stored values agree with " +
                          std::to_string(invalidations.size()) + " invalidations; " + std::to_string(counts["got"]) +
                          " gets, " + std::to_string(counts["hits"]) + " hits, " + std::to_string(counts["outdated"]) +
                          " outdated";
    if (invalidations.empty() || counts["hits"] == 0 || counts["outdated"] > 10 + counts["hits"] / 200) {
        throw std::runtime_error{"too few invalidations or current hits: " + summary};
    }
    return summary;
}

}  // namespace cached_times
}  // namespace

workload cache_workload() {
    return {.name = "cache",
            .keys = {cached_times::key_of(0), cached_times::key_of(1)},
            .url_options = "cache=yes",
            .progress = "stored",
            .synchronous = cached_times::with_threads,
            .coroutine = cached_times::with_coroutines,
            .check = cached_times::check};
}

}  // namespace valkeyxx::patterns_faults
