// What locks and consumers cost at a usual size and at ten times that. Starts its own server. Needs Linux.
//
//   valkeyxx_bench_patterns [locks | idle | waiters | backlog | jobs | streams]
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <functional>
#include <future>
#include <iomanip>
#include <iostream>
#include <list>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <valkeyxx/client.hpp>
#include <valkeyxx/lock.hpp>
#include <valkeyxx/patterns/group_consumer.hpp>
#include <valkeyxx/testing/poll.hpp>

#include "testing/servers/server.hpp"

namespace valkeyxx::patterns_bench {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;
using names = std::vector<std::string>;

class running_consumer {
  public:
    running_consumer(client& db, const names& streams, const consumer_options& options,
                     std::function<void(const job&)> work)
        : consumer_{db, streams, "g", options}, thread_{[this, work] { consumer_.run(work); }} {}
    running_consumer(const running_consumer&) = delete;
    ~running_consumer() {
        consumer_.stop();
        thread_.join();
    }

  private:
    group_consumer consumer_;
    std::thread thread_;
};

double seconds_since(steady_clock::time_point start) {
    return std::chrono::duration<double>{steady_clock::now() - start}.count();
}

double server_figure(client& db, const std::string& name) {
    const auto text = db.execute<std::string>("INFO");
    return std::stod(text.substr(text.find(name + ':') + name.size() + 1));
}

// In microseconds.
double server_time(client& db) {
    return 1e6 * (server_figure(db, "used_cpu_sys") + server_figure(db, "used_cpu_user"));
}

void fill(client& db, const std::string& stream, int count, int bytes) {
    db.execute("DEL", stream);
    db.execute("EVAL",
               "local text = string.rep('x', ARGV[2]) "
               "for i = 1, ARGV[1] do redis.call('XADD', KEYS[1], '0-' .. i, 'n', i, 'text', text) end",
               1, stream, count, bytes);
    db.execute("XGROUP", "CREATE", stream, "g", 0, "MKSTREAM");
}

int thread_count() {
    return static_cast<int>(std::distance(std::filesystem::directory_iterator{"/proc/self/task"}, {}));
}

void print_cost_of_rest(int own_threads) {
    const auto wake_ups = [] {
        rusage usage{};
        getrusage(RUSAGE_SELF, &usage);
        return usage.ru_nvcsw;
    };
    std::this_thread::sleep_for(1s);
    const auto before = wake_ups();
    std::this_thread::sleep_for(3s);
    std::cout << thread_count() - own_threads << " threads of the library, " << (wake_ups() - before) / 3
              << " wake-ups a second\n";
}

void locks(client& db, int scale) {
    const int own_threads = thread_count();
    std::list<lock> all;
    for (int i = 0; i < 1000 * scale; ++i) {
        lock& next = all.emplace_back(db, "l" + std::to_string(i), lock_options{.renew = true});
        if (!next.try_acquire()) throw std::runtime_error{"the lock has another owner"};
    }
    std::cout << all.size() << " locks that renew themselves: ";
    print_cost_of_rest(own_threads);
    testing::poll_until("their renewal",
                        [&] { return db.execute<int>("PTTL", "l" + std::to_string(all.size() - 1)) > 27'000; });
    if (!std::ranges::all_of(all, &lock::held)) throw std::runtime_error{"a lock was lost"};
}

void idle(client& db, int scale) {
    const int own_threads = thread_count() + 100 * scale;
    std::list<running_consumer> all;
    for (int i = 0; i < 100 * scale; ++i)
        all.emplace_back(db, names{"s" + std::to_string(i)}, consumer_options{}, [](const job&) {});
    std::cout << all.size() << " idle consumers: ";
    print_cost_of_rest(own_threads);
}

void waiters(client& db, int scale) {
    const int count = 100 * scale;
    for (const bool wakes : {false, true}) {
        const lock_options options{.wake_waiters = wakes};
        lock first{db, "l", options};
        if (!first.try_acquire()) throw std::runtime_error{"the lock has another owner"};
        std::list<std::future<bool>> all;
        for (int i = 0; i < count; ++i)
            all.push_back(std::async(std::launch::async, [&] { return lock{db, "l", options}.acquire(5min); }));
        std::this_thread::sleep_for(1s);  // all of them wait then
        const auto commands = db.statistics().commands;
        const auto start = steady_clock::now();
        first.release().value();
        for (auto& one : all) one.get();
        std::cout << count << " waiters " << (wakes ? "with" : "without") << " wake_waiters: " << seconds_since(start)
                  << " s, " << static_cast<double>(db.statistics().commands - commands) / count << " commands each\n";
    }
}

// The oldest entries keep failing, or have been trimmed.
void backlog(client& db, int scale) {
    const int count = 12'000 * scale;
    for (const bool trims : {false, true}) {
        const int bad = trims ? count / 2 : 300;
        fill(db, "s", count, 1);
        db.execute("XREADGROUP", "GROUP", "g", "valkeyxx:1:100:retry", "STREAMS", "s", ">");
        if (trims) db.execute("XTRIM", "s", "MAXLEN", count - bad);
        std::this_thread::sleep_for(100ms);  // their pause
        std::atomic<int> done = 0;
        const auto start = steady_clock::now();
        const consumer_options options{
            .concurrency = 32, .max_attempts = 1000, .retry_pause = 100ms, .max_retry_pause = 100ms};
        const running_consumer consumer{db, {"s"}, options, [&](const job& one) {
                                            if (*one.field<int>("n") <= bad) throw std::runtime_error{"still down"};
                                            ++done;
                                        }};
        testing::poll_until(
            "the good entries", [&] { return done >= count - bad; }, 5min);
        std::cout << count << " failed entries, of which " << bad << (trims ? " were trimmed" : " keep failing")
                  << ": the others are done after " << seconds_since(start) << " s\n";
    }
}

// The server's time for a job, with one XREADGROUP and one XACK for each batch.
double cost_by_hand(client& db, int count, int batch) {
    const double before = server_time(db);
    for (int done = 0; done < count;) {
        db.execute("XREADGROUP", "GROUP", "g", "me", "COUNT", batch, "STREAMS", "s", ">");
        names words{"XACK", "s", "g"};
        for (int i = 0; i < batch; ++i) words.push_back("0-" + std::to_string(++done));
        db.execute(raw(std::vector<std::string_view>(words.begin(), words.end())));
    }
    return (server_time(db) - before) / count;
}

double cost_by_consumer(client& db, const names& streams, int count, int concurrency) {
    const double before = server_time(db);
    {
        std::atomic<int> done = 0;
        const running_consumer consumer{db, streams, {.concurrency = concurrency}, [&](const job&) { ++done; }};
        testing::poll_until(
            "the jobs", [&] { return done >= count; }, 5min);
    }
    return (server_time(db) - before) / count;
}

void jobs(client& db, int scale) {
    const int concurrency = 16 * scale;
    for (const int bytes : {100, 100'000}) {
        const int count = bytes == 100 ? 32'000 : 1600;
        fill(db, "s", count, bytes);
        const double by_hand = cost_by_hand(db, count, concurrency);
        fill(db, "s", count, bytes);
        const double own = cost_by_consumer(db, {"s"}, count, concurrency);
        std::cout << "a job of " << bytes << " bytes at concurrency " << concurrency << ": " << own
                  << " us of the server, " << own / by_hand << " times that by hand\n";
    }
}

void streams(client& db, int scale) {
    constexpr int count = 32'000;
    for (const int busy : {1, 10 * scale}) {
        names all;
        for (int i = 0; i < 10 * scale; ++i)
            fill(db, all.emplace_back("s" + std::to_string(i)), i < busy ? count / busy : 0, 100);
        const std::clock_t before = std::clock();
        const double of_server = cost_by_consumer(db, all, count, 16);
        std::cout << "a job with " << all.size() << " streams, " << busy << " of them busy: " << of_server
                  << " us of the server, " << 1e6 * static_cast<double>(std::clock() - before) / CLOCKS_PER_SEC / count
                  << " us of the client\n";
    }
}

void run(std::string_view only) {
    using scenario = std::pair<std::string_view, void (*)(client&, int)>;
    constexpr auto all = std::to_array<scenario>({{"locks", locks},
                                                  {"idle", idle},
                                                  {"waiters", waiters},
                                                  {"backlog", backlog},
                                                  {"jobs", jobs},
                                                  {"streams", streams}});
    if (!only.empty() && std::ranges::count(all, only, &scenario::first) == 0)
        throw std::invalid_argument{"choose locks, idle, waiters, backlog, jobs or streams"};
    rlimit files{};  // each idle consumer has a connection
    getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
    testing::valkey_server server;
    server.wait();
    std::cout << std::fixed << std::setprecision(2) << std::unitbuf;
    for (const auto& [name, measure] : all) {
        if (!only.empty() && name != only) continue;
        for (const int scale : {1, 10}) {
            client db{"valkey://" + server.address() + "?command_timeout=60s&max_exclusive_connections=2000"};
            db.execute("FLUSHALL", "SYNC");
            measure(db, scale);
        }
    }
}

}  // namespace
}  // namespace valkeyxx::patterns_bench

int main(int argc, char** argv) try {
    valkeyxx::patterns_bench::run(argc > 1 ? argv[1] : "");
} catch (const std::exception& e) {
    std::cerr << e.what() << '\n';
    return 1;
}
