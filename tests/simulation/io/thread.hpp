// Simulated threads, in the place of those of src/io.
#pragma once

#include <memory>
#include <utility>

#include "io/thread_id.hpp"
#include "machine/machine.hpp"

namespace valkeyxx::io {

class thread {
  public:
    thread() = default;
    explicit thread(std::shared_ptr<simulation::simulated_thread> started) noexcept : thread_{std::move(started)} {}

    [[nodiscard]] thread_id get_id() const noexcept { return thread_.get(); }
    [[nodiscard]] bool joinable() const noexcept { return thread_ != nullptr; }
    void join() { std::exchange(thread_, nullptr)->join_until(simulation::time_point::max()); }
    void detach() noexcept { thread_.reset(); }

  private:
    std::shared_ptr<simulation::simulated_thread> thread_;
};

inline thread start_thread(simulation::task<> body) {
    return thread{simulation::machine::current().start_thread(std::move(body))};
}

}  // namespace valkeyxx::io
