// Writes a history while callers run. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <mutex>

#include "histories/history.hpp"

#include <valkeyxx/error.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::histories {

class recorder {
  public:
    /// Called just before the call. Returns the index of the operation.
    std::size_t start(operation what);

    // Called when the caller has the result.
    void end(std::size_t index, const result<value>& of_command);
    void end(std::size_t index, const result<pipeline_result>& of_transaction);
    void end(std::size_t index, const pipeline_result& of_pipeline, std::size_t nth);
    /// The operation has failed before, and find_outcome() has now found its reply.
    void found(std::size_t index, reply_view reply);

    [[nodiscard]] history so_far() const;
    [[nodiscard]] std::size_t started() const;
    /// Whether so many of the first operations have ended.
    [[nodiscard]] bool have_ended(std::size_t count) const;
    /// How many operations have ended, and how many of them with an error.
    [[nodiscard]] std::size_t ended() const;
    [[nodiscard]] std::size_t failed() const;

  private:
    // These require the lock.
    void succeed(operation& op, const std::vector<reply_view>& replies);
    void fail(operation& op, const error& why);

    mutable std::mutex mutex_;
    history all_;
    std::uint64_t time_ = 0;
    std::size_t ended_ = 0;
    std::size_t failed_ = 0;
};

}  // namespace valkeyxx::histories
