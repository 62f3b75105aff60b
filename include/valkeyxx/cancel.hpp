// Stops synchronous calls from another thread or from a signal handler.
//
//   vk::cancel_source stop;
//   std::thread worker{[&] {
//       const vk::cancel_scope scope{stop};           // or with a std::stop_token
//       while (auto job = cluster.try_execute(blpop("jobs", 0s))) work(*job);
//   }};
//   stop.cancel();                                    // the call fails with errc::cancelled
#pragma once

#include <atomic>
#include <concepts>
#include <functional>
#include <memory>
#include <utility>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx {

/// A request to stop, which cannot be taken back. Copies share it. Thread-safe.
class cancel_source {
  public:
    cancel_source() = default;
    cancel_source(const cancel_source&) = default;  // also for moves, so that no object is empty
    cancel_source& operator=(const cancel_source&) = default;
    ~cancel_source() = default;

    /// Returns at once. A signal handler may call it.
    void cancel() const noexcept { *cancelled_ = true; }
    /// Whether cancel() was called.
    [[nodiscard]] bool cancelled() const noexcept { return *cancelled_; }

  private:
    std::shared_ptr<std::atomic<bool>> cancelled_ = std::make_shared<std::atomic<bool>>(false);
};

/// Whether a `cancel_scope` of this thread has been cancelled.
[[nodiscard]] bool this_thread_cancelled() noexcept;

/// While it exists, its source can cancel the calls that this thread makes to synchronous clients, sessions, scans and
/// subscribers. A call that waits checks the source every 20 ms. It then fails with `cancelled`, and
/// `error::executed()` says whether it may have run. A blocking pop that has taken an element returns it instead, and
/// waits at most `config::suspect_after` for that. Later calls fail without being sent. Other threads go on using the
/// client.
///
/// If scopes are nested, each of them can cancel. Create it as a local variable, and not in a coroutine.
class [[nodiscard]] cancel_scope {
  public:
    explicit cancel_scope(const cancel_source& source) : cancelled_{[source] { return source.cancelled(); }} {
        enter();
    }
    /// For a std::stop_token or a similar type. stop_requested() is called while the client holds its lock.
    template <class Token>
        requires requires(const Token& token) {
            { token.stop_requested() } -> std::convertible_to<bool>;
        } && std::copy_constructible<Token>
    explicit cancel_scope(Token token) : cancelled_{[kept = std::move(token)] { return kept.stop_requested(); }} {
        enter();
    }
    cancel_scope(const cancel_scope&) = delete;
    cancel_scope& operator=(const cancel_scope&) = delete;
    ~cancel_scope();

  private:
    friend bool this_thread_cancelled() noexcept;

    void enter() noexcept;

    std::function<bool()> cancelled_;
    const cancel_scope* outer_ = nullptr;
};

/// While it exists, the scopes around it cancel nothing. For calls that clean up after a stop; limit them with
/// command::within().
class [[nodiscard]] cancel_shield {
  public:
    cancel_shield() noexcept;
    cancel_shield(const cancel_shield&) = delete;
    cancel_shield& operator=(const cancel_shield&) = delete;
    ~cancel_shield();

  private:
    const cancel_scope* hidden_;
};

}  // namespace valkeyxx
