// A queue of jobs for any number of workers, in a stream. If a worker dies, another one gets its job after `lease`.
//
//   job_queue valkey://127.0.0.1:7000
//
// Each job runs at least once, also if a primary dies. It can run twice, so a second run must do no harm.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <exception>
#include <future>
#include <iostream>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/commands/generic.hpp>
#include <valkeyxx/commands/server.hpp>
#include <valkeyxx/commands/streams.hpp>

namespace vk = valkeyxx;
using namespace std::chrono_literals;
using namespace vk::commands;

namespace {

class job_queue {
  public:
    job_queue(vk::config settings, std::string key) : cluster_{repeating(std::move(settings))}, key_{std::move(key)} {}

    /// Returns true when a replica has the job as well. If false, add it again: a failover could lose it.
    bool add(const std::string& work) {
        return cluster_.try_execute(xadd(key_, {{"work", work}}).confirmed_by(1)).has_value();
    }

    /// Returns an abandoned job or else a new one; nullopt if there is none for a second.
    std::optional<stream_entry> take(const std::string& worker) {
        std::string from = "0-0";
        do {
            auto abandoned = cluster_.try_execute(xautoclaim(key_, group, worker, lease, from, {.count = 1}));
            if (!abandoned && abandoned.error().server_code() == "NOGROUP") {
                // The queue is new, or a failover has lost the group. This fails if another worker is faster.
                static_cast<void>(cluster_.try_execute(xgroup_create(key_, group, "0", {.create_stream = true})));
                break;
            }
            if (!abandoned.value().entries.empty()) return std::move(abandoned->entries.front());
            from = abandoned->next;
        } while (from != "0-0");
        // If the reply is lost, the job counts as abandoned.
        auto fresh = cluster_.execute(xreadgroup(group, worker, key_, ">", {.count = 1, .block = 1s}));
        if (fresh.empty()) return std::nullopt;
        return std::move(fresh.front().entries.front());
    }

    void finish(const stream_entry& job) {
        vk::transaction t;
        t.add(xack(key_, group, job.id));
        t.add(xdel(key_, job.id));
        cluster_.execute(t).throw_first_error();
    }

    /// Returns the number of unfinished jobs.
    auto size() { return cluster_.execute(xlen(key_)); }

  private:
    static constexpr auto group = "workers";
    static constexpr auto lease = 3s;  // longer than any job takes

    // Jobs may run twice anyway, so the client may repeat everything whose reply is lost.
    static vk::config repeating(vk::config settings) {
        settings.repeat = vk::repeat_policy::at_least_once;
        return settings;
    }

    vk::cluster cluster_;
    std::string key_;
};

void run_jobs(job_queue queue) {
    std::atomic<bool> all_added = false;
    const auto work = [&](const std::string& name) {
        std::set<std::string> finished;
        for (;;) {
            try {
                if (all_added && queue.size() == 0) return finished;
                const std::optional<stream_entry> job = queue.take(name);
                if (!job) continue;
                finished.insert(job->fields.front().second);  // the work
                queue.finish(*job);
            } catch (const vk::exception& failure) {
                // A failover can take longer than `command_timeout`. An unfinished job comes back after `lease`.
                std::cerr << failure.what() << '\n';
                std::this_thread::sleep_for(1s);
            }
        }
    };
    std::vector<std::future<std::set<std::string>>> workers;
    for (int i = 0; i < 1000; ++i) {
        while (!queue.add("job " + std::to_string(i))) std::cerr << "no replica has confirmed a job yet\n";
        if (i == 0) queue.take("a worker that dies");
        if (i < 3) workers.push_back(std::async(std::launch::async, work, "worker " + std::to_string(i)));
    }
    all_added = true;
    std::set<std::string> finished;
    for (auto& worker : workers) finished.merge(worker.get());
    std::cout << finished.size() << " of 1000 jobs are finished\n";
}

// Without a replica, no write is ever confirmed.
bool has_replicas(const vk::config& settings) {
    const auto primaries = vk::cluster{settings}.execute_each(info("replication"), vk::on_all_primaries());
    return std::ranges::none_of(primaries, [](const auto& primary) {
        return primary.reply.value().find("connected_slaves:0") != std::string::npos;
    });
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        std::cerr << "usage: job_queue URL\n";
        return 2;
    }
    try {
        const vk::config settings = vk::parse_url(argv[1]).value();
        if (!has_replicas(settings)) {
            std::cerr << "each shard needs a replica; the cluster of `valkeyxx playground` has them\n";
            return 1;
        }
        run_jobs({settings, "jobs:mail"});
    } catch (const std::exception& failure) {
        std::cerr << failure.what() << '\n';
        return 1;
    }
}
