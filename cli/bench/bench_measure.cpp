// The measurement, and the work before and after it, which is not measured.
#include "cli/bench/bench_measure.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <exception>
#include <set>
#include <thread>

#include <valkeyxx/commands/generic.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/slot.hpp>

#include "cli/bench/bench_driver.hpp"
#include "cli/bench/failover_log.hpp"
#include "cli/bench/reconnect_counter.hpp"
#include "cli/common/signal_wait.hpp"
#include "cli/observation/observation.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli {

namespace {

constexpr std::size_t keys_at_once = 1000;

// User and system time of the whole program.
std::chrono::nanoseconds cpu_time() {
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    const auto of = [](const timeval& t) {
        return std::chrono::seconds{t.tv_sec} + std::chrono::microseconds{t.tv_usec};
    };
    return of(usage.ru_utime) + of(usage.ru_stime);
}

// Of the numbers that a report shows.
stats difference(const stats& after, const stats& before) {
    return {.moved = after.moved - before.moved,
            .ask = after.ask - before.ask,
            .refreshes = after.refreshes - before.refreshes};
}

class measurement {
  public:
    measurement(const bench_plan& plan, config settings)
        : plan_{plan},
          reads_{settings.reads},
          patience_{std::max(settings.command_timeout, config{}.command_timeout)},
          driver_{make_driver(std::move(settings))} {}

    bench_report run() {
        connect();
        try {
            report_.prepared = fill();
            if (!stopped()) load();
        } catch (...) {
            remove_keys();
            throw;
        }
        remove_keys();
        return std::move(report_);
    }

  private:
    std::unique_ptr<bench_driver> make_driver(config settings) {
        // A shard may use half of this limit, which must be enough for all commands of the benchmark.
        settings.max_in_flight = std::max(settings.max_in_flight, 2 * plan_.width());
        settings.watcher = both(settings.watcher, reconnects_);
        if (plan_.over_time) settings.watcher = both(settings.watcher, failovers_);
        return plan_.mode == bench_mode::async ? make_async_driver(settings) : make_thread_driver(settings);
    }

    void connect() {
        connect("PING", on_all_primaries());
        // Reads from a replica use a connection of their own, which PING does not open.
        const bool reads_there = reads_ != read_from::primary && !driver_->topology()->replicas().empty();
        if (reads_there) connect("DBSIZE", on_all_replicas());
    }

    void connect(std::string_view by, const target& nodes) {
        for (const auto& [_, reply] : driver_->execute_each(raw(by), nodes)) {
            if (!reply) complain("a node is not ready before the measurement: " + reply.error().message());
        }
    }

    // Sets the values for GET. Returns false if some of them could not be set.
    bool fill() {
        if (plan_.command != bench_command::get && plan_.command != bench_command::mix) return true;
        constexpr std::size_t bytes_at_once = 4U << 20U;
        bench_workload workload{plan_};
        std::uint64_t number = 0;
        while (number < plan_.keys && !stopped()) {
            pipeline batch;
            for (std::size_t bytes = 0; number < plan_.keys && batch.size() < keys_at_once && bytes < bytes_at_once;
                 ++number, bytes += plan_.size) {
                const auto key = workload.key(written_.note({bench_operation::kind::set, number}));
                batch.add(commands::set(key, workload.value(key)).repeatable());
            }
            const auto done = driver_->execute(batch);
            if (done.ok()) continue;
            for (std::size_t i = 0; i < batch.size(); ++i) {
                if (!done.failed(i)) continue;
                complain("not all values could be set before the measurement: " + done.failure(i).message());
                return false;
            }
        }
        return true;
    }

    void load() {
        const auto map = plan_.by_shard ? driver_->topology() : nullptr;
        bench_timeline timeline{plan_};
        bench_run run{plan_, written_, bench_schedule{plan_}, bench_gaps{map.get()},
                      plan_.over_time ? &timeline : nullptr};
        bench_clock::time_point start;
        std::chrono::nanoseconds cpu_before{};
        stats before{};
        std::uint64_t reconnects_before = 0;
        const auto ready = [&] {
            before = driver_->statistics();
            reconnects_before = reconnects_->count();
            cpu_before = cpu_time();
            start = bench_clock::now();
            run.schedule.start(start);
            run.gaps.start(start);
            timeline.start(start);
        };

        std::exception_ptr failure;
        std::thread worker{[&] {
            try {
                report_.tally = driver_->run(run, ready);
            } catch (...) {
                failure = std::current_exception();
            }
            report_.cpu = cpu_time() - cpu_before;
            signals_.wake();
        }};
        while (signals_.wait() == signal_wait::reason::signal) {
            run.schedule.stop(bench_clock::now());
            driver_->wake();
        }
        worker.join();
        if (failure) std::rethrow_exception(failure);
        await_end(run.schedule);

        const auto last = std::max(report_.tally.last_outcome, start);
        const auto end = plan_.requests == 0 ? run.schedule.end() : std::min(run.schedule.end(), last);
        run.gaps.end(end);
        report_.lasted = std::max(end, last) - start;
        report_.longest_gap = run.gaps.longest();
        report_.gaps_by_shard = run.gaps.by_shard();
        if (plan_.over_time) report_.periods = timeline.periods(report_.lasted);
        report_.failovers = failovers_->between(start, start + report_.lasted);
        report_.work = difference(driver_->statistics(), before);
        report_.reconnects = reconnects_->count() - reconnects_before;
        if (const auto missed = run.schedule.missed(end); missed > 0) {
            report_.missed = missed;
            complain("the rate was too high: " + std::to_string(missed) + " operations were scheduled and not started");
        }
    }

    // A shard that has failed is not asked again: each batch would wait for it.
    void remove_keys() {
        const auto map = driver_->topology();
        std::set<const shard_info*> failed;
        std::vector<const shard_info*> owners;  // of the keys in the batch
        pipeline batch;
        batch.confirmed_by(0);
        const auto send = [&] {
            const auto done = driver_->execute(batch);
            for (std::size_t i = 0; i < owners.size(); ++i) {
                if (!done.failed(i) || !failed.insert(owners[i]).second) continue;
                complain("keys that match '" + plan_.prefix + "*' may be left: " + done.failure(i).message());
            }
            batch.clear();
            owners.clear();
            signals_.wait(bench_clock::now());  // a second signal ends the program
        };
        bench_workload workload{plan_};
        written_.for_each([&](const bench_operation& one) {
            const auto key = workload.key(one);
            const shard_info* const owner = map->shard_of(key_slot(key));
            if (failed.contains(owner)) return;
            batch.add(commands::del(key).repeatable().within(patience_));
            owners.push_back(owner);
            if (owners.size() == keys_at_once) send();
        });
        if (!owners.empty()) send();
        report_.left_keys = !failed.empty();
    }

    // With a low rate, the last operation ends long before the measurement does.
    void await_end(bench_schedule& schedule) {
        while (plan_.requests == 0 && bench_clock::now() < schedule.end()) {
            if (signals_.wait(schedule.end()) == signal_wait::reason::signal) schedule.stop(bench_clock::now());
        }
    }

    // Whether a signal has arrived during the preparations.
    bool stopped() {
        stopped_ = stopped_ || signals_.wait(bench_clock::now()) == signal_wait::reason::signal;
        return stopped_;
    }

    const bench_plan& plan_;
    const read_from reads_;
    const std::chrono::milliseconds patience_;  // for removing keys: a short deadline is meant for the load
    written_keys written_{plan_};
    bool stopped_ = false;
    bench_report report_{};
    std::shared_ptr<reconnect_counter> reconnects_ = std::make_shared<reconnect_counter>();
    std::shared_ptr<failover_log> failovers_ = std::make_shared<failover_log>();
    std::unique_ptr<bench_driver> driver_;  // behind what it uses
    signal_wait signals_{};                 // once the driver has connected: until then, a signal ends the program
};

}  // namespace

bench_report measure(const bench_plan& plan, config settings) {
    return measurement{plan, std::move(settings)}.run();
}

}  // namespace valkeyxx::cli
