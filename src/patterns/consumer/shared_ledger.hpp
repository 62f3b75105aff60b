// The ledger of a consumer for its tasks, which may run on several threads, and the changes that they wait for.
#pragma once

#include <cstddef>
#include <mutex>
#include <utility>
#include <vector>

#include "patterns/common/runner.hpp"
#include "patterns/consumer/job_ledger.hpp"

namespace valkeyxx::patterns::consuming {

/// Something that happens again and again. Take next() before you look at what it stands for.
class change {
  public:
    [[nodiscard]] event next() {
        const std::lock_guard lock{mutex_};
        return next_;
    }
    void announce() {
        std::unique_lock lock{mutex_};
        const event awaited = std::exchange(next_, event{});
        lock.unlock();
        awaited.set();
    }

  private:
    std::mutex mutex_;
    event next_;
};

class shared_ledger {
  public:
    shared_ledger(std::size_t streams, const consumer_options& options)
        : outcomes(streams), ledger_{streams, options} {}

    /// The states of jobs may only be read in such a function.
    template <class Function>
    auto use(Function function) {
        const std::lock_guard lock{mutex_};
        return function(ledger_);
    }

    change room;
    std::vector<change> outcomes;  ///< for each stream

  private:
    std::mutex mutex_;
    job_ledger ledger_;
};

}  // namespace valkeyxx::patterns::consuming
