// Runs a task for each of many nodes, with a bounded number of threads and descriptors.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <future>
#include <list>
#include <string_view>

#include "cli/common/turns.hpp"
#include "cli/output/status_line.hpp"

namespace valkeyxx::cli {

/// How many nodes can have a node_link and one more socket each, within the limit on open files.
std::size_t most_open_nodes();

/// Each task has a thread. Few run at once while the nodes answer, and up to most_open_nodes() while they hang. The
/// destructor waits for them. Not thread-safe.
class node_tasks {
  public:
    /// Waits until there is room, so a task must begin its time limit itself. Throws what an earlier task has thrown.
    void start(std::function<void()> task);
    /// Waits for all tasks. Throws what one has thrown.
    void finish();

  private:
    std::size_t most_ = most_open_nodes();
    turns running_;
    turns recent_{std::chrono::milliseconds{100}};
    std::list<std::future<void>> threads_;  // last: its destructor waits for the threads
};

/// Shows how far a step has come, if it takes long and stderr is a terminal.
class node_progress {
  public:
    /// @param step  must outlive this. Empty: nothing is shown
    explicit node_progress(std::string_view step);
    void show(std::size_t done, std::size_t all);

  private:
    std::string_view step_;
    status_line line_;
};

/// Calls `task` with each number below `count` through node_tasks, and waits for all calls.
/// @param step  for node_progress
void for_each_node(std::string_view step, std::size_t count, const std::function<void(std::size_t)>& task);

}  // namespace valkeyxx::cli
