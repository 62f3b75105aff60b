// Every job that all replicas have confirmed is done or becomes a dead letter.
#include <algorithm>
#include <atomic>
#include <future>
#include <set>
#include <thread>

#include <boost/asio/use_awaitable.hpp>

#include <valkeyxx/commands/streams.hpp>
#include <valkeyxx/patterns/asio.hpp>
#include <valkeyxx/patterns/group_consumer.hpp>
#include <valkeyxx/testing/poll.hpp>

#include "patterns_faults/workload.hpp"

namespace valkeyxx::patterns_faults {
namespace {
namespace jobs {

using namespace std::chrono_literals;
using number_set = std::set<std::int64_t>;

constexpr int concurrency = 3;

std::vector<std::string> streams() {
    return {"{a}jobs", "{b}jobs", "c"};  // one for each shard
}

consumer_options options() {
    return {.concurrency = concurrency,
            .lease = 1s,
            .max_attempts = 4,
            .retry_pause = 20ms,
            .delete_finished = true,
            .check_interval = 200ms,
            .timeout = testing::stretched(1s)};
}

std::int64_t first_number(const worker& self) {
    return std::int64_t{self.number} * 1'000'000'000;
}

command<std::string> add(const worker& self, std::int64_t number) {
    return commands::xadd(streams().at(static_cast<std::size_t>(number % 3)), {{"n", number}})
        .confirmed_by(self.replicas);
}

bool always_fails(std::int64_t number) {
    return number % 20 == 7;
}

// What both kinds of worker do before and after the time that a job takes.
class job_log {
  public:
    explicit job_log(const worker& self) : self_{self} {}

    std::chrono::milliseconds begin() {
        if (++running_ > concurrency) self_.log.record("too_many");
        return random_below(40) == 0 ? 1500ms : 30ms;  // some take longer than the lease
    }
    void end(const job& one) {
        --running_;
        const auto number = one.field<std::int64_t>("n").value();
        if (always_fails(number) || (number % 5 == 1 && one.attempt == 1)) throw std::runtime_error{"it fails"};
        self_.log.record("done", {number});
    }

  private:
    const worker& self_;
    std::atomic<int> running_ = 0;
};

void with_threads(worker& self, client& servers) {
    const cancel_source ended;
    auto producer = std::async(std::launch::async, [&] {
        for (auto number = first_number(self); !ended.cancelled(); ++number) {
            if (servers.try_execute(add(self, number))) self.log.record("added", {number});
            std::this_thread::sleep_for(100ms);  // the pace of the load
        }
    });
    job_log log{self};
    const cancel_scope scope{self.stop};
    const auto outcome = group_consumer{servers, streams(), "workers", options()}.try_run([&](const job& one) {
        std::this_thread::sleep_for(log.begin());  // the work
        log.end(one);
    });
    ended.cancel();
    producer.get();
    outcome.value();
}

boost::asio::awaitable<void> with_coroutines(worker& self, async_client& servers) {
    job_log log{self};
    const auto work = [&](const job& one) -> boost::asio::awaitable<void> {
        co_await rest(log.begin());
        log.end(one);
    };
    async_group_consumer consumer{servers, streams(), "workers", options()};
    std::optional<result<void>> outcome;
    consumer.run(work, [&](result<void> ended) { outcome = std::move(ended); });
    for (auto number = first_number(self); !outcome; ++number) {
        const auto added = co_await servers.try_execute(add(self, number), boost::asio::use_awaitable);
        if (added) self.log.record("added", {number});
        if (self.stop.cancelled()) consumer.stop();
        co_await rest(100ms);
    }
    outcome->value();
}

number_set numbers_of(const history& events, const std::string& what) {
    number_set all;
    for (const event& one : events) {
        if (one.what == what) all.insert(one.numbers.at(0));
    }
    return all;
}

number_set dead_letters(client& servers) {
    number_set all;
    for (const std::string& stream : streams()) {
        for (const auto& entry : servers.execute(commands::xrange(dead_letter_stream(stream)))) {
            all.insert(std::stoll(entry.fields.back().second));
        }
    }
    return all;
}

void await_all_jobs(journal& log, client& servers) {
    const number_set confirmed = numbers_of(log.read(), "added");
    const std::int64_t began_us = now_us();
    number_set dead;
    const auto none_is_missing = [&] {
        dead = dead_letters(servers);
        const number_set done = numbers_of(log.read(), "done");
        for (const auto number : confirmed) {
            if (!done.contains(number) && !dead.contains(number))
                throw std::runtime_error{"job " + std::to_string(number) + " is neither"};
        }
        return true;
    };
    testing::poll_until("each confirmed job to be done or a dead letter", none_is_missing, 60s);
    const auto has_drained = [&] {
        const std::chrono::microseconds passed{now_us() - began_us};
        const auto lags = group_consumer{servers, streams(), "workers"}.lag();
        return std::all_of(lags.begin(), lags.end(), [&](const stream_lag& one) { return one.oldest < passed; });
    };
    testing::poll_until("all entries from the time of the faults to be acknowledged", has_drained, 60s);
    for (const auto number : confirmed) log.record(dead.contains(number) ? "found_dead" : "found_done", {number});
}

std::string check(const history& events) {
    std::size_t runs = 0;
    for (const event& one : events) {
        if (one.what == "too_many") throw std::runtime_error{"more jobs ran at once than allowed: " + one.text()};
        if (one.what == "done") ++runs;
    }
    const std::size_t done = numbers_of(events, "found_done").size();
    number_set healthy = numbers_of(events, "found_dead");
    const std::size_t failing = std::erase_if(healthy, always_fails);
    std::string summary = "of the confirmed jobs, " + std::to_string(done) + " are done (" +
                          std::to_string(runs - numbers_of(events, "done").size()) + " repeats), " +
                          std::to_string(failing) + " that always fail and " + std::to_string(healthy.size()) +
                          " others are dead letters";
    if (runs > 40 + numbers_of(events, "done").size() * 6 / 5) throw std::runtime_error{"too many repeats: " + summary};
    // A healthy job needs three faults in a row to become one.
    if (done == 0 || healthy.size() > 2 + done / 50) throw std::runtime_error{"too few are done: " + summary};
    return summary;
}

}  // namespace jobs
}  // namespace

workload consumer_workload() {
    return {.name = "consumer",
            .keys = jobs::streams(),
            .progress = "done",
            .synchronous = jobs::with_threads,
            .coroutine = jobs::with_coroutines,
            .settle = jobs::await_all_jobs,
            .check = jobs::check};
}

}  // namespace valkeyxx::patterns_faults
