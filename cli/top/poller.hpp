// Asks each node on a thread of its own, so that one that hangs delays nothing else.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include <valkeyxx/config.hpp>

#include "cli/top/line_output.hpp"
#include "cli/top/reading.hpp"

namespace valkeyxx::cli::top {

/// No function waits for a node, nor does the destructor. Not thread-safe.
class poller {
  public:
    /// @param keeps_pinging  between readings, for round_trips()
    /// @param on_reading     is called on the threads of the nodes
    poller(config settings, bool keeps_pinging, std::function<void()> on_reading);
    poller(const poller&) = delete;
    poller& operator=(const poller&) = delete;
    ~poller();

    /// Asks the addresses that are new, and drops those that are missing. Returns a reading for each that cannot be
    /// asked.
    std::vector<reading> follow(const std::map<endpoint, role>& addresses);
    /// Except those that still owe a reading. One without a delay is asked at once.
    void ask_all(const std::map<endpoint, moment::duration>& delays);
    std::vector<reading> take_readings();
    /// Those that were asked by this time, and whose reading has not been taken.
    [[nodiscard]] std::set<endpoint> owing(moment asked_by = moment::max()) const;
    std::map<endpoint, ping_tally> round_trips(bool start_again);

  private:
    class worker;

    const config settings_;
    const bool keeps_pinging_;
    const std::function<void()> on_reading_;
    std::map<endpoint, moment> asked_;
    std::map<endpoint, std::unique_ptr<worker>> workers_;  // last: they use the others
};

}  // namespace valkeyxx::cli::top
