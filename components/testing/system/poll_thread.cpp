// The loop: jobs, prepare, wait, call back.
#include "testing/system/poll_thread.hpp"

#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <system_error>
#include <utility>

namespace valkeyxx::testing {

void poll_thread::turn::watch(const unique_fd& fd, short events, std::function<void(short)> on_ready) {
    watched_.push_back({fd.get(), events, std::move(on_ready)});
}

void poll_thread::turn::wake_at(clock::time_point when) {
    wake_at_ = std::min(wake_at_, when);
}

poll_thread::poll_thread(std::function<void(turn&)> prepare)
    : prepare_(std::move(prepare)), thread_([this] { run(); }) {}

poll_thread::~poll_thread() {
    {
        const std::lock_guard guard(mutex_);
        stopping_ = true;
    }
    woken_.set();
    thread_.join();
}

void poll_thread::run_inside(std::function<void()> job) {
    if (std::this_thread::get_id() == thread_.get_id()) return job();
    awaited_job task{std::move(job)};
    {
        const std::lock_guard guard(mutex_);
        jobs_.push_back(&task);
    }
    woken_.set();
    task.wait();
}

void poll_thread::run() {
    for (;;) {
        run_jobs();
        {
            const std::lock_guard guard(mutex_);
            if (stopping_) return;
        }
        turn next(clock::now());
        next.watch(woken_.descriptor(), POLLIN, [this](short) { static_cast<void>(woken_.take()); });
        prepare_(next);

        std::vector<pollfd> entries;
        entries.reserve(next.watched_.size());
        for (const auto& one : next.watched_) entries.push_back({one.fd, one.events, 0});
        const auto left = std::max(next.wake_at_ - clock::now(), clock::duration::zero());
        if (native::poll_for(entries, left) < 0) {
            if (errno == EINTR) continue;
            throw std::system_error(errno, std::generic_category(), "poll");
        }
        for (std::size_t i = 0; i < entries.size(); ++i) {
            if (entries[i].revents != 0) next.watched_[i].on_ready(entries[i].revents);
        }
    }
}

void poll_thread::run_jobs() {
    std::deque<awaited_job*> jobs;
    {
        const std::lock_guard guard(mutex_);
        jobs.swap(jobs_);
    }
    for (awaited_job* job : jobs) job->run();
}

}  // namespace valkeyxx::testing
