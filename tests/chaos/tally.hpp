// How often each thing has happened, for the summary of a run.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <ostream>
#include <string>

namespace valkeyxx::chaos {

/// Thread-safe.
class tally {
  public:
    /// With 0, the summary shows that it has not happened.
    void add(const std::string& what, std::uint64_t times = 1) {
        const std::lock_guard lock{mutex_};
        counts_[what] += times;
    }
    /// One line for each thing, in alphabetical order.
    void print(std::ostream& out) const {
        const std::lock_guard lock{mutex_};
        for (const auto& [what, times] : counts_) out << "  " << what << ": " << times << '\n';
    }

  private:
    mutable std::mutex mutex_;
    std::map<std::string, std::uint64_t> counts_;
};

}  // namespace valkeyxx::chaos
