// Runs the user's function for the entries that a consumer has taken, and interrupts the jobs whose time is up.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <mutex>
#include <vector>

#include "patterns/consumer/run_state.hpp"
#include "patterns/consumer/shared_ledger.hpp"

namespace valkeyxx::patterns::consuming {

class worker_pool {
  public:
    worker_pool(run_state& state, shared_ledger& jobs) : state_{state}, jobs_{jobs} {}

    /// After a stop, it gives the job back.
    void submit(const std::shared_ptr<held_job>& one);
    /// How many more workers the jobs need. The caller starts them.
    [[nodiscard]] std::size_t take_vacancies();
    /// Is set when there may be more of them. Take it before take_vacancies().
    [[nodiscard]] event next_vacancy() { return vacancy_.next(); }
    /// After a stop: gives back the jobs that no worker has begun.
    void give_back_waiting();
    /// One of the workers. Ends after a stop.
    task<> work(const detail::user_function<void, job>& function);
    /// Sends nothing, so that no server can delay it. Ends when the jobs have ended.
    task<> watch_times();

  private:
    /// If there is none, the event is set when one comes.
    std::shared_ptr<held_job> next_job(const event& has_work);
    void give_back(held_job& one);
    void record(held_job& one, const result<void>& outcome);

    run_state& state_;
    shared_ledger& jobs_;
    std::mutex mutex_;
    std::deque<std::shared_ptr<held_job>> ready_;
    std::vector<event> idle_;
    std::size_t workers_ = 0;
    std::size_t unfinished_ = 0;  // jobs that are ready or run
    change vacancy_;
};

}  // namespace valkeyxx::patterns::consuming
