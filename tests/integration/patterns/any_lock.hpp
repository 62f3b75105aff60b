// One interface to both kinds of lock, for tests that run with each.
#pragma once

#include <chrono>
#include <future>
#include <memory>

#include "integration/patterns/both_clients.hpp"

#include <valkeyxx/asio/lock.hpp>

namespace valkeyxx::testing {

/// A `lock` or an `async_lock` on the key "l", as the parameter of the test says.
class any_lock {
  public:
    template <class Test>
    any_lock(Test* test, const lock_options& options)
        : is_async_{test->GetParam()}, sync_{test->db, "l", options}, async_{test->async_db, "l", options} {}

    basic_lock* operator->() { return is_async_ ? static_cast<basic_lock*>(&async_) : &sync_; }
    bool acquire(std::chrono::milliseconds patience = std::chrono::minutes{1}) {
        return is_async_ ? called_back<bool>([&](auto then) { async_.acquire(patience, then); }).value()
                         : sync_.acquire(patience);
    }
    bool try_acquire() {
        return is_async_ ? called_back<bool>([&](auto then) { async_.try_acquire(then); }).value()
                         : sync_.try_acquire();
    }
    result<void> extend(std::chrono::milliseconds lease) {
        return is_async_ ? called_back<void>([&](auto then) { async_.extend(lease, then); }) : sync_.extend(lease);
    }
    result<void> prolong(std::chrono::milliseconds more) {
        return is_async_ ? called_back<void>([&](auto then) { async_.prolong(more, then); }) : sync_.prolong(more);
    }
    result<void> release() {
        return is_async_ ? called_back<void>([&](auto then) { async_.release(then); }) : sync_.release();
    }
    std::future<error> loss() {
        const auto told = std::make_shared<std::promise<error>>();
        auto reason = told->get_future();
        (*this)->on_loss([told](const error& why) { told->set_value(why); });
        return reason;
    }

  private:
    bool is_async_;
    lock sync_;
    async_lock async_;
};

}  // namespace valkeyxx::testing
