// Starts the tasks of a consumer, and ends them in the right order.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "patterns/consumer/lease_keeper.hpp"
#include "patterns/consumer/stream_reader.hpp"

namespace valkeyxx::patterns::consuming {

class consumer : public std::enable_shared_from_this<consumer> {
  public:
    consumer(std::shared_ptr<runner> run, const strings& streams, const std::string& group, consumer_options options);

    [[nodiscard]] runner& tasks() const noexcept { return *state_.tasks; }

    task<result<void>> run(detail::user_function<void, job> work, event cancelled);
    void stop() const noexcept { state_.stop(); }
    /// Closes the runner without waiting long for the jobs. A run is only in progress then if exit() destroys a static
    /// consumer, and the job that has called it never ends.
    void abandon() noexcept;
    task<result<std::vector<stream_lag>>> lag(event cancelled);

  private:
    /// Returns the event of its end.
    event start(task<> work, void (runner::*spawn)(task<>) = &runner::spawn);
    static task<> guard(std::shared_ptr<consumer> self, task<> work, event ended);
    /// Starts workers when jobs need them, until the run stops.
    task<> start_workers(std::vector<event>& ends, event cancelled);
    task<> supervise();

    run_state state_;
    shared_ledger jobs_;
    worker_pool workers_{state_, jobs_};
    std::vector<group_commands> streams_;
    std::vector<stream_reader> readers_;
    std::vector<lease_keeper> keepers_;
    detail::user_function<void, job> work_;
    std::atomic<bool> has_run_ = false;
    std::atomic<bool> is_abandoned_ = false;
};

}  // namespace valkeyxx::patterns::consuming
