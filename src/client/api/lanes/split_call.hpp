// A call of an asynchronous client whose commands are for several lanes: a pipeline, or one command with keys of
// several slots.
//
// Each lane runs its commands as a pipeline of its own. When the last one ends, its thread joins the results.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <span>
#include <vector>

#include "base/annotated_atomic.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/requests/cancellable.hpp"
#include "routing/lanes/pipeline_split.hpp"

#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

class split_call final : public std::enable_shared_from_this<split_call>, private cancellable<split_call> {
  public:
    using lanes = std::span<const std::shared_ptr<engine>>;

    /// A pipeline with its result. Throws std::bad_alloc, as the other constructor; then nothing has happened.
    split_call(lanes all, detail::pipeline_split commands, detail::receiver& r, detail::result_writer into);
    /// A single command.
    split_call(lanes all, detail::pipeline_split commands, detail::receiver& r);
    split_call(const split_call&) = delete;
    split_call& operator=(const split_call&) = delete;
    ~split_call();

    /// Called once. The object keeps itself until the call has ended.
    /// @param ticket  nullptr: the call cannot be cancelled
    void start(detail::cancel_ticket* ticket) noexcept;

  private:
    friend class cancellable<split_call>;
    class part;

    void add_parts(lanes all);
    void cancel(bool only_unnoticed) noexcept;
    void part_over();
    void deliver() noexcept;

    detail::pipeline_split commands_;
    detail::receiver& receiver_;
    pipeline_result own_result_;  // of a single command
    detail::result_writer into_;
    const bool single_;
    std::shared_ptr<engine> first_;                // the ticket refers to it
    std::vector<std::unique_ptr<part>> parts_;     // one for each lane that has commands
    std::vector<const pipeline_result*> results_;  // of each lane; nullptr: it has no commands
    base::annotated_atomic<std::size_t> open_{0};  // parts that have not ended
    bool has_ticket_ = false;
    std::shared_ptr<split_call> self_;
};

}  // namespace valkeyxx::clients
