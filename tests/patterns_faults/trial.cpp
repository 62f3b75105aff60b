#include "patterns_faults/trial.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <thread>

#include <valkeyxx/testing.hpp>

#include "patterns_faults/worker_process.hpp"
#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

namespace valkeyxx::patterns_faults {

namespace {

using namespace std::chrono_literals;

std::unique_ptr<testing::deployment> start_servers(const servers_address& kind) {
    if (kind.is_cluster) {
        return std::make_unique<testing::local_cluster>(testing::local_cluster_options{.replicas = kind.replicas()});
    }
    return std::make_unique<testing::local_sentinel>(testing::local_sentinel_options{.replicas = kind.replicas()});
}

class trial {
  public:
    trial(const workload& load, bool in_cluster)
        : load_{load}, address_{.is_cluster = in_cluster}, servers_{start_servers(address_)} {
        address_.url = servers_->url(load.url_options);
    }

    std::string run(std::chrono::seconds length) {
        for (int number = 0; number < worker_count; ++number) start(number);
        await_progress("before the faults");
        began_us_ = now_us();
        const testing::fault_report report = testing::run_under_faults(
            *servers_, [this](int) { disturb_workers(); }, [this] { return finish(), true; },
            {.threads = 1, .duration = length, .keys = load_.keys});
        const auto faults = std::count_if(report.events.begin(), report.events.end(),
                                          [](const auto& one) { return one.text.starts_with("healed"); });
        return std::to_string(faults) + " faults of servers, " + std::to_string(disturbed_) + " of workers; " +
               checked_;
    }

  private:
    static constexpr int worker_count = 4;

    struct child {
        int number = 0;
        testing::process process;
    };

    [[nodiscard]] std::string output_of(int number) const { return folder_.file("output." + std::to_string(number)); }

    void start(int number) {
        child& one = workers_.at(static_cast<std::size_t>(number % worker_count));
        one.number = number;
        one.process.start({.argv = {std::filesystem::read_symlink("/proc/self/exe"), load_.name,
                                    address_.is_cluster ? "cluster" : "sentinel", std::to_string(number), address_.url},
                           .output = output_of(number),
                           .folder = folder_.path()});
        testing::poll_until("a worker to start", [&] {
            expect_running(one);
            return has_event([&](const event& e) { return e.worker == number; });
        });
    }

    bool has_event(const std::function<bool(const event&)>& wanted) {
        const history& all = log_.read();
        return std::any_of(all.rbegin(), all.rend(), wanted);
    }

    [[noreturn]] void report_end(child& one) const {
        std::ifstream output{output_of(one.number)};
        throw testing::give_up{"worker " + std::to_string(one.number) + " ended with " + one.process.end_text() +
                               ":\n" + std::string{std::istreambuf_iterator<char>{output}, {}}};
    }

    void expect_running(child& one) const {
        if (!one.process.running()) report_end(one);
    }

    // Every three seconds, a worker is killed and replaced, or is stopped for a while. The sleep is part of that.
    void disturb_workers() {
        std::this_thread::sleep_for(500ms);
        for (child& one : workers_) {
            expect_running(one);
            if (random_below(3) == 0) one.process.cont();
        }
        if (++rounds_ % 6 != 0) return;
        child& victim = workers_.at(static_cast<std::size_t>(random_below(worker_count)));
        if (++disturbed_ % 2 == 0) {
            victim.process.stop();
        } else {
            start(victim.number + worker_count);
        }
    }

    bool has_progress_since(std::int64_t time_us) {
        const auto by = [&](bool synchronous) {
            return has_event([&](const event& e) {
                return e.what == load_.progress && e.time_us > time_us && is_synchronous(e.worker) == synchronous;
            });
        };
        return by(true) && by(false);
    }

    void await_progress(const std::string& when) {
        const auto has_come = [this, since = now_us()] {
            for (child& one : workers_) expect_running(one);
            return has_progress_since(since);
        };
        testing::poll_until("both kinds of workers to record '" + load_.progress + "' " + when, has_come, 60s);
    }

    void finish() {
        if (!has_progress_since(began_us_)) throw std::runtime_error{"a kind of worker made no progress in the faults"};
        for (child& one : workers_) one.process.cont();
        await_progress("after the faults");
        if (load_.settle) load_.settle(log_, *address_.connect());
        for (child& one : workers_) {
            expect_running(one);
            ::kill(one.process.pid(), SIGTERM);
        }
        for (child& one : workers_) {
            testing::poll_until(
                "a worker to end after SIGTERM", [&] { return !one.process.running(); }, 60s);
            if (one.process.end_text() != "exit code 0") report_end(one);
        }
        checked_ = load_.check(log_.read());
    }

    const workload& load_;
    servers_address address_;
    std::unique_ptr<testing::deployment> servers_;
    testing::temp_dir folder_;
    journal log_{folder_.file(journal_file), -1};
    std::array<child, worker_count> workers_;
    std::int64_t began_us_ = 0;
    int rounds_ = 0;
    int disturbed_ = 0;
    std::string checked_;
};

}  // namespace

std::string run_trial(const workload& load, bool in_cluster, std::chrono::seconds length) {
    return trial{load, in_cluster}.run(length);
}

}  // namespace valkeyxx::patterns_faults
