// Tells whether a request has ended while it was being started: see request_dispatcher::outlives().
#pragma once

#include <utility>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

/// Exists while a request starts. Meanwhile others may be started, and this one may be started again.
class starting {
  public:
    /// @param latest  points to this object, unless there is a later one
    starting(starting*& latest, const request& r) noexcept
        : latest_{latest}, who_{&r}, outer_{std::exchange(latest, this)} {}
    starting(const starting&) = delete;
    starting& operator=(const starting&) = delete;
    ~starting() { latest_ = outer_; }

    /// Called for the latest one.
    void ended(const request& r) noexcept {
        for (starting* s = this; s != nullptr; s = s->outer_) {
            if (s->who_ == &r) s->who_ = nullptr;
        }
    }
    [[nodiscard]] bool is_over() const noexcept { return who_ == nullptr; }

  private:
    starting*& latest_;
    const request* who_;  // nullptr: it has ended
    starting* outer_;
};

}  // namespace valkeyxx::clients
