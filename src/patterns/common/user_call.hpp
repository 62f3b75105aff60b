// Calls a user's function, and waits for its outcome.
#pragma once

#include <atomic>
#include <exception>
#include <memory>
#include <optional>
#include <utility>

#include "patterns/common/runner.hpp"

#include <valkeyxx/patterns/detail/user_function.hpp>

namespace valkeyxx::patterns {

template <class R>
struct user_outcome {
    result<R> returned;  ///< describes the exception, if there is one
    std::exception_ptr thrown = nullptr;
};

/// Keeps the first outcome that it gets. The wait also ends if it is destroyed without one.
template <class R>
class user_completion {
  public:
    user_completion(std::optional<user_outcome<R>>& outcome, event done) : outcome_{outcome}, done_{std::move(done)} {}
    user_completion(const user_completion&) = delete;
    user_completion& operator=(const user_completion&) = delete;
    ~user_completion() { done_.set(); }

    void finish(result<R> returned, std::exception_ptr thrown) {
        if (finished_.exchange(true)) return;
        outcome_.emplace(user_outcome<R>{thrown ? result<R>{error_of(thrown)} : std::move(returned), thrown});
        done_.set();
    }

  private:
    std::optional<user_outcome<R>>& outcome_;
    event done_;
    std::atomic<bool> finished_ = false;
};

/// The arguments must outlive the task.
template <class R, class... Args>
task<user_outcome<R>> call_user(runner& run, const detail::user_function<R, Args...>& function, const Args&... args) {
    std::optional<user_outcome<R>> outcome;
    const event done;
    auto ending = std::make_shared<user_completion<R>>(outcome, done);
    try {
        function([ending](result<R> r, std::exception_ptr thrown) { ending->finish(std::move(r), std::move(thrown)); },
                 args...);
    } catch (...) {
        ending->finish(error{{.code = errc::invalid_argument}}, std::current_exception());
    }
    ending.reset();
    if (!done.is_set()) co_await run.join(done);
    if (outcome) co_return *std::move(outcome);
    co_return user_outcome<R>{error{errc::invalid_argument, "the function dropped its callback; it must call it once"}};
}

}  // namespace valkeyxx::patterns
