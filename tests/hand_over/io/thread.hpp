// The threads of src/io/thread.hpp, run one at a time.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "schedule.hpp"

namespace valkeyxx::io {

class thread {
  public:
    [[nodiscard]] bool joinable() const { return over_ != nullptr; }
    void join() {
        // The caller may have the engine's lock if the thread is over, and then no other thread must run.
        if (!*over_) model::running().pause("the end of a thread", [over = over_] { return *over; });
        over_.reset();
    }

  private:
    friend thread start_thread(std::function<void()> body);
    std::shared_ptr<bool> over_;
};

inline thread start_thread(std::function<void()> body) {
    thread made;
    made.over_ = std::make_shared<bool>(false);
    model::running().add("the client's thread", [over = made.over_, body = std::move(body)] {
        body();
        *over = true;
    });
    return made;
}

}  // namespace valkeyxx::io
