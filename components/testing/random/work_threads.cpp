#include "testing/random/work_threads.hpp"

#include <exception>

namespace valkeyxx::testing {

std::optional<std::string> message_thrown_by(const std::function<void()>& function) {
    try {
        function();
        return std::nullopt;
    } catch (const std::exception& thrown) {
        return thrown.what();
    } catch (...) {
        return "an exception that is no std::exception";
    }
}

work_threads::~work_threads() {
    stop({});
    for (std::thread& one : threads_) one.join();
}

void work_threads::start(int count, const std::function<void(int)>& work) {
    for (int number = 0; number < count; ++number) threads_.emplace_back([this, number, &work] { run(number, work); });
}

void work_threads::run(int number, const std::function<void(int)>& work) {
    std::unique_lock lock{mutex_};
    while (!stopped_ && !failure_) {
        ++in_progress_;
        lock.unlock();
        const auto thrown = message_thrown_by([&] { work(number); });
        lock.lock();
        --in_progress_;
        if (!thrown) {
            ++calls_;
        } else if (!failure_) {
            failure_ = {std::chrono::steady_clock::now(), "thread " + std::to_string(number) + " threw: " + *thrown};
            call_failed_.notify_all();
        }
        call_ended_.notify_all();
    }
}

void work_threads::let_run(std::chrono::milliseconds time) {
    std::unique_lock lock{mutex_};
    call_failed_.wait_for(lock, time, [this] { return failure_.has_value(); });
}

void work_threads::await_a_call(std::chrono::milliseconds limit) {
    std::unique_lock lock{mutex_};
    call_ended_.wait_for(lock, limit, [this, before = calls_] { return failure_ || calls_ > before; });
}

bool work_threads::stop(std::chrono::milliseconds limit) {
    std::unique_lock lock{mutex_};
    stopped_ = true;
    return call_ended_.wait_for(lock, limit, [this] { return in_progress_ == 0; });
}

std::uint64_t work_threads::calls() {
    const std::lock_guard lock{mutex_};
    return calls_;
}

std::optional<work_threads::failure> work_threads::failed() {
    const std::lock_guard lock{mutex_};
    return failure_;
}

}  // namespace valkeyxx::testing
