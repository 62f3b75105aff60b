// A handler that has only what Asio demands of one, and notes how it was treated.
#pragma once

#include <gtest/gtest.h>

#include <cstddef>
#include <exception>
#include <limits>
#include <memory>
#include <new>
#include <optional>
#include <stdexcept>
#include <vector>

#include <boost/asio/associated_allocator.hpp>
#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/associated_executor.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>

#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing {

/// What an allocator has given out.
struct memory_account {
    int allocations = 0;
    int in_use = 0;
    int most_allocations = std::numeric_limits<int>::max();  ///< further ones fail
    bool owner_gone = false;                                 ///< the handler, which stands for the owner of the memory
};

template <class T>
struct accounted_allocator {
    using value_type = T;

    explicit accounted_allocator(memory_account& in) noexcept : account{&in} {}
    template <class Other>
    explicit(false) accounted_allocator(const accounted_allocator<Other>& same) noexcept : account{same.account} {}

    [[nodiscard]] T* allocate(std::size_t n) const {
        if (account->allocations == account->most_allocations) throw std::bad_alloc{};
        ++account->allocations;
        ++account->in_use;
        return std::allocator<T>{}.allocate(n);
    }
    void deallocate(T* memory, std::size_t n) const noexcept {
        EXPECT_FALSE(account->owner_gone) << "memory is freed after the handler was destroyed";
        --account->in_use;
        std::allocator<T>{}.deallocate(memory, n);
    }
    friend bool operator==(const accounted_allocator&, const accounted_allocator&) noexcept = default;

    memory_account* account;
};

/// The error in the arguments of a handler, for each signature.
inline std::optional<errc> failure_in(const pipeline_result& all) {
    return all.failed(0) ? std::optional{all.failure(0).which()} : std::nullopt;
}
template <class T>
std::optional<errc> failure_in(const result<T>& outcome) {
    return outcome ? std::nullopt : std::optional{outcome.error().which()};
}
template <class T>
std::optional<errc> failure_in(const result<std::vector<node_result<T>>>& all) {
    return all ? failure_in(all->front().reply) : std::optional{all.error().which()};
}
template <class... Value>
std::optional<errc> failure_in(const std::exception_ptr& thrown, const Value&... /*value*/) {
    try {
        if (thrown) std::rethrow_exception(thrown);
    } catch (const exception& e) {
        return e.error().which();
    }
    return std::nullopt;
}

/// What belongs to a handler, and what it found when it was called.
struct handler_log {
    explicit handler_log(boost::asio::io_context& runs_on) : executor{runs_on.get_executor()} {}

    template <class... Args>
    void note(const Args&... args) {
        ++calls;
        failure = failure_in(args...);
        on_executor = executor.running_in_this_thread();
        slot_in_use = stop.slot().has_handler();
        blocks_in_use = memory.in_use;
        if (throws) throw std::domain_error{"from the handler"};
    }
    [[nodiscard]] accounted_allocator<void> allocator() { return accounted_allocator<void>{memory}; }

    boost::asio::io_context::executor_type executor;
    boost::asio::cancellation_signal stop;
    memory_account memory;
    bool throws = false;

    int calls = 0;
    std::optional<errc> failure;
    bool on_executor = false;
    bool slot_in_use = false;
    int blocks_in_use = 0;
};

/// It cannot be copied, is called as an rvalue, and has no member types: only Asio's traits know its associations.
class probe {
  public:
    explicit probe(handler_log& into) : log_{&into} {}

    [[nodiscard]] handler_log& log() const { return *log_; }
    template <class... Args>
    void operator()(const Args&... args) && {
        log_->note(args...);
    }

  private:
    struct leave {
        void operator()(handler_log* of) const noexcept { of->memory.owner_gone = true; }
    };
    std::unique_ptr<handler_log, leave> log_;
};

}  // namespace valkeyxx::testing

template <class Default>
struct boost::asio::associated_executor<valkeyxx::testing::probe, Default> {
    using type = io_context::executor_type;
    static type get(const valkeyxx::testing::probe& p, const Default& /*unused*/ = {}) noexcept {
        return p.log().executor;
    }
};

template <class Default>
struct boost::asio::associated_cancellation_slot<valkeyxx::testing::probe, Default> {
    using type = cancellation_slot;
    static type get(const valkeyxx::testing::probe& p, const Default& /*unused*/ = {}) noexcept {
        return p.log().stop.slot();
    }
};

template <class Default>
struct boost::asio::associated_allocator<valkeyxx::testing::probe, Default> {
    using type = valkeyxx::testing::accounted_allocator<void>;
    static type get(const valkeyxx::testing::probe& p, const Default& /*unused*/ = {}) noexcept {
        return p.log().allocator();
    }
};
