// A std::latch whose order the thread sanitizer sees.
#pragma once

#include <cstddef>
#include <latch>
#include <tuple>

namespace valkeyxx::testing {

/// A thread that waits for a std::latch may read the last count inside libstdc++, where the sanitizer does not look.
/// This one reads it again.
class latch {
  public:
    explicit latch(std::ptrdiff_t count) : inner_{count} {}

    void count_down() { inner_.count_down(); }
    [[nodiscard]] bool try_wait() const noexcept { return inner_.try_wait(); }
    void wait() const {
        inner_.wait();
        std::ignore = inner_.try_wait();
    }
    void arrive_and_wait() {
        count_down();
        wait();
    }

  private:
    std::latch inner_;
};

}  // namespace valkeyxx::testing
