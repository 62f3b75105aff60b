// Something that happens once, by which the tasks of a pattern stop and wake each other. Internal.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::detail {

/// Copies refer to the same event. Thread-safe.
class event {
    struct state;

  public:
    event();
    /// One that set() has no effect on. Allocates nothing.
    [[nodiscard]] static event never() noexcept { return event{nullptr}; }

    /// The first call runs the functions of all watches, so the caller must hold no mutex.
    void set() const noexcept;
    [[nodiscard]] bool is_set() const noexcept;
    [[nodiscard]] bool can_be_set() const noexcept { return state_ != nullptr; }

    /// Calls a function when the event is set, or at once if it is. The function must not throw. It must own what it
    /// uses, since another thread may still call it while the watch is destroyed.
    class watch {
      public:
        watch(const event& watched, std::function<void()> then);
        watch(const watch&) = delete;
        watch& operator=(const watch&) = delete;
        ~watch();

      private:
        std::shared_ptr<state> state_;
        std::uint64_t number_ = 0;
    };

  private:
    explicit event(std::nullptr_t) noexcept {}

    std::shared_ptr<state> state_;
};

}  // namespace valkeyxx::detail
