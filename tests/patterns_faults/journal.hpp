// What the worker processes have seen, in a file that all of them append to. No fault of the servers can change it.
#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "testing/system/socket.hpp"

namespace valkeyxx::patterns_faults {

/// The steady clock in microseconds. All processes of a machine share it.
std::int64_t now_us();

struct event {
    std::int64_t time_us = 0;
    int worker = 0;  ///< a process that replaces another one has a new number
    std::string what;
    std::vector<std::int64_t> numbers;

    [[nodiscard]] std::string text() const;
};

/// In the order in which they were appended.
using history = std::vector<event>;

class journal {
  public:
    journal(std::string path, int worker);

    /// `what` is one word. Thread-safe. Once it has returned, the event survives a kill of the process.
    void record(std::string_view what, std::initializer_list<std::int64_t> numbers = {}) const;
    /// The events of all processes so far. Not thread-safe.
    const history& read();

  private:
    std::string path_;
    int worker_;
    testing::unique_fd file_;
    history events_;
};

}  // namespace valkeyxx::patterns_faults
