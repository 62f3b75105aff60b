// The rows for the patterns. hiredis sends the fewest commands that do the same while nothing fails.
#include <chrono>
#include <optional>
#include <random>
#include <string>

#include <valkeyxx/commands/scripting.hpp>
#include <valkeyxx/commands/streams.hpp>
#include <valkeyxx/lock.hpp>
#include <valkeyxx/patterns/cache_aside.hpp>
#include <valkeyxx/patterns/group_consumer.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>
#include <valkeyxx/script.hpp>

#include "wide/run.hpp"

namespace valkeyxx::bench::wide {
namespace {

using namespace std::chrono_literals;

/// For all time limits. Valgrind slows the client down, which must not look like a fault.
constexpr std::chrono::seconds patience{50};

row lock_row() {
    static const script release{"return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"};
    const auto single = [](run& r) {
        r.one_by_one([&db = r.clients.sync()](const sample& s) {
            lock mine{db, s.key, 30s};
            expect(mine.try_acquire());
            mine.release().value();
        });
    };
    const auto by_hand = [](run& r, std::size_t /*width*/) {
        std::mt19937_64 dice{now()};
        const bool waits = r.clients.has_replica();
        r.one_by_one([&, links = r.clients.links()](const sample& s) {
            link& to = links[r.clients.node_of(s.key)];
            const std::string token = std::to_string(dice());
            to.append({"SET", s.key, token, "NX", "PX", "30000"});
            if (waits) to.append({"WAIT", "1", "30000"});
            expect(converted<bool>(*to.next()) && (!waits || converted<bool>(*to.next())));
            expect(converted<bool>(*to.ask({"EVALSHA", release.digest(), "1", s.key, token})));
        });
    };
    return {.name = "lock",
            .has_sizes = false,
            .fill = [](client& db, const samples& /*data*/) { db.execute(commands::script_load(release.text())); },
            .single = single,
            .baseline = by_hand};
}

constexpr rate_limiter_options generous{.limit = 1'000'000, .timeout = patience};

bool is_allowed(const rate_decision& decision) {
    return decision.allowed && decision.remaining > 0;
}

void take_tokens(flight& f, const async_rate_limiter& limiter) {
    limiter.take(f.next().key, [&](const result<rate_decision>& decision) {
        expect(is_allowed(decision.value()));
        if (f.goes_on()) take_tokens(f, limiter);
    });
}

row rate_limiter_row() {
    static const script bucket{R"(
local time = redis.call('TIME')
local now, per_ms = time[1] * 1000 + time[2] / 1000, ARGV[1] / ARGV[2]
local stored = redis.call('HMGET', KEYS[1], 'used', 'at')
local used = math.max(0, (stored[1] or 0) - (now - (stored[2] or now)) * per_ms) + ARGV[4]
if used > tonumber(ARGV[3]) then return {math.ceil((used - ARGV[3]) / per_ms), 0, math.ceil(used / per_ms)} end
redis.call('HSET', KEYS[1], 'used', used, 'at', now)
redis.call('PEXPIRE', KEYS[1], ARGV[2])
return {0, ARGV[3] - used, math.ceil(used / per_ms)})"};
    const auto single = [](run& r) {
        const rate_limiter limiter{r.clients.sync(), "api", generous};
        r.one_by_one([&](const sample& s) { expect(is_allowed(limiter.take(s.key))); });
    };
    const auto callbacks = [](run& r) {
        const async_rate_limiter limiter{r.clients.async(), "api", generous};
        flight f{r};
        f.fly([&] { take_tokens(f, limiter); });
    };
    const auto send = [](link& to, const sample& s) {
        to.append({"EVALSHA", bucket.digest(), "1", s.key, "1000000", "1000", "1000000", "1"});
    };
    const auto take = [](link& from, const sample& /*s*/) {
        const link::reply reply = from.next();
        const auto parts = elements_of(*reply);
        expect(parts.size() == 3);
        const std::chrono::milliseconds wait{converted<std::int64_t>(*parts[0])};
        expect(is_allowed({.allowed = wait == 0ms,
                           .remaining = converted<std::int64_t>(*parts[1]),
                           .retry_after = wait,
                           .reset_after = std::chrono::milliseconds{converted<std::int64_t>(*parts[2])}}));
    };
    return {.name = "rate_limiter",
            .has_sizes = false,
            .fill = [](client& db, const samples& /*data*/) { db.execute(commands::script_load(bucket.text())); },
            .single = single,
            .callbacks = callbacks,
            .baseline = [=](run& r, std::size_t width) { run_batches(r, width, false, send, take); }};
}

cache_aside_options lasting() {
    return {.ttl = 1h, .timeout = patience};
}

std::string no_load() {
    die("a value is not in the cache");
}

void get_cached(flight& f, async_cache_aside<std::string>& cache) {
    const sample& s = f.next();
    cache.get(
        s.key, [] { return no_load(); },
        [&](const result<std::optional<std::string>>& got) {
            expect(got.value() == s.value);
            if (f.goes_on()) get_cached(f, cache);
        });
}

row cache_aside_row() {
    const auto fill = [](client& db, const samples& data) {
        cache_aside<std::string> cache{db, lasting()};
        for (const sample& s : data.all()) cache.get(s.key, [&s] { return std::string{s.value}; });
    };
    const auto single = [](run& r) {
        cache_aside<std::string> cache{r.clients.sync(), lasting()};
        r.one_by_one([&](const sample& s) { expect(cache.get(s.key, [] { return no_load(); }) == s.value); });
    };
    const auto callbacks = [](run& r) {
        async_cache_aside<std::string> cache{r.clients.async(), lasting()};
        flight f{r};
        f.fly([&] { get_cached(f, cache); });
    };
    const auto send = [](link& to, const sample& s) {
        to.append({"HMGET", s.key, "value", "format", "fresh_until", "usable_until"});
    };
    const auto take = [](link& from, const sample& s) {
        const link::reply reply = from.next();
        const auto parts = elements_of(*reply);
        expect(parts.size() == 4 && converted<std::optional<std::string>>(*parts[0]) == s.value);
        const std::chrono::duration<double, std::milli> fresh_until{converted<double>(*parts[2])};
        expect(std::chrono::system_clock::now().time_since_epoch() < fresh_until);
    };
    return {.name = "cache_aside",
            .fill = fill,
            .single = single,
            .callbacks = callbacks,
            .baseline = [=](run& r, std::size_t width) { run_batches(r, width, false, send, take); }};
}

constexpr std::string_view job_stream = "jobs";
constexpr std::size_t job_count = 3000;

/// Gives each run a new group, and checks its jobs.
class job_check {
  public:
    job_check(run& r, std::size_t width) : run_{r}, step_{std::max<std::size_t>(width, 10)} {
        link& server = r.clients.links()[r.clients.node_of(job_stream)];
        server.ask({"XGROUP", "DESTROY", job_stream, group});
        server.ask({"XGROUP", "CREATE", job_stream, group, "0"});
        r.time.has_work_for(job_count);
    }

    /// Returns whether the run goes on.
    bool done(const std::vector<std::pair<std::string, std::string>>& fields) {
        const std::string_view text = run_.data.all()[count_ % samples::key_count].value;
        expect(fields.size() == 1 && fields[0].first == "text" && fields[0].second == text);
        if (++count_ % step_ == 0) run_.time.step(step_);
        return !run_.time.is_over();
    }

    static constexpr const char* group = "workers";

  private:
    run& run_;
    std::size_t step_;
    std::size_t count_ = 0;
};

void consume_waiting(run& r) {
    job_check check{r, 1};
    group_consumer consumer{r.clients.sync(), job_stream, job_check::group, {.timeout = patience}};
    consumer.run([&](const job& one) {
        if (!check.done(one.fields)) consumer.stop();
    });
}

void consume_with_callbacks(run& r) {
    job_check check{r, batch_size};
    semaphore over;
    async_group_consumer consumer{
        r.clients.async(), job_stream, job_check::group, {.concurrency = batch_size, .timeout = patience}};
    consumer.run(
        [&](const job& one) {
            if (!check.done(one.fields)) consumer.stop();
        },
        [&](const result<void>& ended) {
            ended.value();
            over.release();
        });
    over.acquire();
}

// The acknowledgement of a batch shares its round trip with the next read.
void consume_by_hand(run& r, std::size_t width) {
    job_check check{r, width};
    link& server = r.clients.links()[r.clients.node_of(job_stream)];
    const std::string count = std::to_string(width);
    std::vector<std::string_view> ids;
    for (bool goes_on = true; goes_on;) {
        server.append({"XREADGROUP", "GROUP", job_check::group, "me", "COUNT", count, "STREAMS", job_stream, ">"});
        if (!ids.empty()) expect(std::cmp_equal(converted<std::int64_t>(*server.next()), ids.size()));
        const link::reply reply = server.next();
        expect(elements_of(*reply).size() == 1 && elements_of(*reply->element[0]).size() == 2);
        const auto entries = converted<std::vector<commands::stream_entry>>(*reply->element[0]->element[1]);
        ids.clear();
        for (const commands::stream_entry& entry : entries) {
            goes_on = check.done(entry.fields);
            ids.emplace_back(entry.id);
        }
        server.append({"XACK", job_stream, job_check::group}, ids);
    }
    server.next();
}

row consumer_row() {
    const auto fill = [](client& db, const samples& data) {
        pipeline batch;
        for (std::size_t i = 0; i < job_count; ++i)
            batch.add(commands::xadd(job_stream, {{"text", data.all()[i % samples::key_count].value}}));
        db.execute(batch).throw_first_error();
    };
    return {.name = "consumer",
            .fill = fill,
            .single = consume_waiting,
            .callbacks = consume_with_callbacks,
            .baseline = consume_by_hand};
}

}  // namespace

void add_patterns(std::vector<row>& rows) {
    rows.push_back(lock_row());
    rows.push_back(rate_limiter_row());
    rows.push_back(cache_aside_row());
    rows.push_back(consumer_row());
}

}  // namespace valkeyxx::bench::wide
