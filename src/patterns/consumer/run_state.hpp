// How far the run of a consumer has come, and what errors do to it. Shared by its tasks; thread-safe.
#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "patterns/common/runner.hpp"

#include <valkeyxx/patterns/group_consumer.hpp>

namespace valkeyxx::patterns::consuming {

class run_state {
  public:
    run_state(std::shared_ptr<runner> run, consumer_options given) : tasks{std::move(run)}, options{std::move(given)} {}

    void stop() const noexcept;
    /// Stops the run, which ends with the first such error.
    void fail(const error& why);
    [[nodiscard]] result<void> outcome();

    /// Calls `on_error`, later if this thread must not. What that throws fails the run.
    void tell(const error& why);
    void tell_of_entry(const std::string& stream, const std::string& id, errc code, const std::string& what);
    /// Is set when `on_error` has had all that was told so far.
    [[nodiscard]] event all_told();
    /// Tells of an outage, or fails the run for another error, and pauses. False if the task has to end.
    /// @param told  is kept by the task. While its last outage waits for `on_error`, further ones are left out
    task<bool> recover(error why, event until, event& told);

    const std::shared_ptr<runner> tasks;
    const consumer_options options;
    // The stages of a stop.
    const event stopping;
    const event jobs_ended;
    const event out_of_time;

  private:
    void call_on_error(const error& why);
    void tell_untold();
    task<> telling();

    std::mutex mutex_;
    result<void> outcome_;
    std::deque<std::pair<error, event>> untold_;  // a task is telling the first one
};

}  // namespace valkeyxx::patterns::consuming
