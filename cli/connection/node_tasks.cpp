#include "cli/connection/node_tasks.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <string>
#include <utility>

namespace valkeyxx::cli {

std::size_t most_open_nodes() {
    constexpr rlim_t for_each = 5;  // a link takes four
    constexpr rlim_t for_others = 64;
    constexpr rlim_t most = 1024;
    rlimit files{};
    if (::getrlimit(RLIMIT_NOFILE, &files) != 0) files.rlim_cur = 256;
    const rlim_t usable = files.rlim_cur - std::min(for_others, files.rlim_cur / 2);
    return static_cast<std::size_t>(std::clamp<rlim_t>(usable / for_each, 1, most));
}

void node_tasks::start(std::function<void()> task) {
    constexpr std::size_t most_recent = 64;
    auto running = running_.take(most_);
    auto recent = recent_.take(most_recent);
    for (auto at = threads_.begin(); at != threads_.end();) {  // a thread keeps its stack until it is joined
        if (at->wait_for(std::chrono::seconds{0}) == std::future_status::ready) {
            auto ended = std::move(*at);
            at = threads_.erase(at);
            ended.get();
        } else {
            ++at;
        }
    }
    auto run = [running = std::move(running), recent = std::move(recent), task = std::move(task)]() mutable {
        const std::pair held{std::move(running), std::move(recent)};
        std::exchange(task, nullptr)();  // the links that it has captured close before the turns end
    };
    threads_.push_back(std::async(std::launch::async, std::move(run)));
}

void node_tasks::finish() {
    for (auto& thread : std::exchange(threads_, {})) thread.get();
}

node_progress::node_progress(std::string_view step)
    : step_{step}, line_{!step.empty() && ::isatty(STDERR_FILENO) != 0, std::chrono::milliseconds{500}} {}

void node_progress::show(std::size_t done, std::size_t all) {
    if (done < all && line_.due(status_line::clock::now()))
        line_.show(std::string{step_} + ": " + std::to_string(done) + " of " + std::to_string(all) + " nodes");
}

void for_each_node(std::string_view step, std::size_t count, const std::function<void(std::size_t)>& task) {
    node_progress progress{step};
    std::atomic<std::size_t> done = 0;
    node_tasks tasks;
    for (std::size_t i = 0; i < count; ++i) {
        tasks.start([&task, &done, i] {
            task(i);
            ++done;
        });
        progress.show(done, count);
    }
    tasks.finish();
}

}  // namespace valkeyxx::cli
