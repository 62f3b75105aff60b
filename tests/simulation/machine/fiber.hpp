// A function with a stack of its own, which runs until it pauses, and goes on there when it is resumed.
#pragma once

#include <ucontext.h>
#include <cstddef>

#include "task.hpp"

namespace valkeyxx::simulation {

class fiber {
  public:
    /// `body` must not throw. It starts with the first resume().
    explicit fiber(task<> body);
    fiber(const fiber&) = delete;
    fiber& operator=(const fiber&) = delete;
    /// If it has not finished, the objects on its stack are not destroyed.
    ~fiber();

    /// Returns when it pauses or finishes. No fiber may call this.
    void resume();
    /// For the fiber itself.
    void pause();
    [[nodiscard]] bool finished() const noexcept { return finished_; }

  private:
    static void enter();

    task<> body_;
    void* stack_;
    ucontext_t own_{};
    ucontext_t resumer_{};
    const void* resumers_stack_ = nullptr;  // for the address sanitizer
    std::size_t resumers_size_ = 0;
    bool finished_ = false;
};

}  // namespace valkeyxx::simulation
