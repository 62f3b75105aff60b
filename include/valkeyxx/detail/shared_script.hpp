// The text of a script, which its `script` and all calls of it own together. Internal.
#pragma once

#include <string>
#include <utility>

namespace valkeyxx::detail {

/// Copies share one text, so a copy takes the same time for any length. Different threads may use different copies.
class shared_script {
  public:
    /// Has no script; its text and its digest are empty.
    shared_script() noexcept = default;
    shared_script(std::string text, std::string digest);
    shared_script(const shared_script& other) noexcept : state_{other.state_} {
        if (state_ != nullptr) share(state_);
    }
    shared_script(shared_script&& other) noexcept : state_{std::exchange(other.state_, nullptr)} {}
    shared_script& operator=(shared_script other) noexcept {
        std::swap(state_, other.state_);
        return *this;
    }
    ~shared_script() {
        if (state_ != nullptr) release(state_);
    }

    explicit operator bool() const noexcept { return state_ != nullptr; }
    [[nodiscard]] const std::string& text() const noexcept;
    [[nodiscard]] const std::string& digest() const noexcept;

  private:
    struct state;

    static void share(state* of) noexcept;
    static void release(state* of) noexcept;

    state* state_ = nullptr;
};

}  // namespace valkeyxx::detail
