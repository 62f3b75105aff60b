// Processes on Linux, where the kernel kills a child with its parent.
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <condition_variable>
#include <csignal>
#include <filesystem>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "testing/system/awaited_job.hpp"
#include "testing/system/native.hpp"

namespace valkeyxx::testing::native {

namespace {

void die_with_parent() {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
}

// PR_SET_PDEATHSIG fires when the *thread* that forked ends, not the process: a child forked on a short-lived thread
// would be killed with it. So one thread forks, and it only ends with the program.
class forking_thread {
  public:
    ~forking_thread() {
        awaited_job last{[this] { is_over_ = true; }};
        pass(last);
        thread_.join();
    }

    /// For one caller at a time.
    pid_t fork(const child_options& options) {
        pid_t pid = 0;
        awaited_job job{[&] { pid = fork_child(options, {.in_child = die_with_parent}); }};
        pass(job);
        job.wait();
        return pid;
    }
    /// The copy that fork() makes of a process does not have its threads.
    [[nodiscard]] bool exists() const noexcept { return process_ == ::getpid(); }
    [[nodiscard]] bool is_this_thread() const noexcept { return thread_.get_id() == std::this_thread::get_id(); }

  private:
    void pass(awaited_job& job) {
        const std::lock_guard guard(mutex_);
        next_ = &job;
        wake_.notify_one();
    }
    void run() {
        std::unique_lock lock(mutex_);
        while (!is_over_) {
            wake_.wait(lock, [this] { return next_ != nullptr; });
            std::exchange(next_, nullptr)->run();
        }
    }

    pid_t process_ = ::getpid();
    std::mutex mutex_;
    std::condition_variable wake_;
    awaited_job* next_ = nullptr;
    bool is_over_ = false;
    std::thread thread_{[this] { run(); }};
};

std::mutex forker_mutex;
forking_thread* forker = nullptr;

// Valgrind reports a thread that is left as a leak. This runs after the destructors of servers with static storage, on
// whichever thread has called exit().
[[gnu::destructor]] void end_forking_thread() {
    const std::unique_lock unused(forker_mutex, std::try_to_lock);
    if (unused && forker != nullptr && forker->exists() && !forker->is_this_thread())
        delete std::exchange(forker, nullptr);
}

}  // namespace

spawned_child spawn_tied(const child_options& child) {
    const std::lock_guard guard(forker_mutex);
    if (forker == nullptr || !forker->exists()) forker = new forking_thread;
    return {forker->fork(child)};
}

void close_descriptors_from(int first) noexcept {
    ::syscall(SYS_close_range, static_cast<unsigned>(first), ~0U, 0U);
}

std::string program_name() {
    std::error_code error;
    const auto path = std::filesystem::read_symlink("/proc/self/exe", error);
    return error ? "program" : path.filename().string();
}

}  // namespace valkeyxx::testing::native
