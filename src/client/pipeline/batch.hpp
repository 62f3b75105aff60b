// A pipeline in progress: one request for each command, and the place for its result.
#pragma once

#include <cstddef>
#include <cstdint>
#include <forward_list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "client/engine/engine.hpp"
#include "client/engine/exclusive/call_leases.hpp"
#include "client/engine/requests/large_calls.hpp"
#include "client/fanout/open_parts.hpp"
#include "client/pipeline/plain_shares.hpp"
#include "features/exactly_once/once_groups.hpp"
#include "routing/results/result_writer.hpp"

#include <valkeyxx/pipeline.hpp>

namespace valkeyxx::clients {
class once_call;
}

namespace valkeyxx::detail {

/// The pipeline_result keeps it between executions, so that its requests are not allocated again.
class batch final : private clients::timed, private clients::plain_writer::listener, private clients::large_call {
  public:
    /// Called once, under the engine's lock, when every command has its result.
    class owner {
      public:
        virtual void batch_done() noexcept = 0;

      protected:
        ~owner() = default;
    };

    /// Returns the batch of `into`. The first call creates it.
    static batch& of(pipeline_result& into);

    /// Allocates room for the commands and their results. Called before each execution.
    void make_room(const pipeline& commands, pipeline_result& into);
    /// Starts all commands. Requires make_room() and the engine's lock. `commands`, the result and `who` must exist
    /// until batch_done() is called.
    /// @param own_clock  the owner checks the deadline and calls expire()
    /// @param whose      the caller of several pipelines that keep their order; nullptr: this pipeline has its own
    void start(clients::engine& e, const pipeline& commands, io::time_point deadline, owner& who, bool own_clock,
               clients::caller* whose = nullptr) noexcept;
    /// The connection on which the first command without a result is in flight; nullptr if it is not in flight.
    [[nodiscard]] clients::connection* awaited() noexcept;
    /// When the next command times out. All have the same deadline, except those that block or have their own limit.
    [[nodiscard]] io::time_point deadline() const noexcept { return deadline_; }
    /// Gives all commands without a limit of their own this much more time. Requires the engine's lock.
    void postpone(io::clock::duration by) noexcept;
    /// Ends every command without a result whose deadline has passed. Requires the engine's lock.
    void expire(io::time_point now) noexcept;
    /// Cancels all commands without a result. Requires the engine's lock, and that there is such a command.
    void cancel() noexcept;
    /// Whether is_unnoticed() holds for all commands. Requires the engine's lock.
    [[nodiscard]] bool unnoticed() noexcept;
    /// For a command stream: whether its next pipeline has to wait for the results of this one. With
    /// `repeat_policy::exactly_once`, a command without a record could not be repeated after a later write has run.
    [[nodiscard]] bool must_end_before(const pipeline& next) const noexcept;

  private:
    class part;
    class cursor;
    class group_request;

    // Sets the state of a request.
    void prepare(std::size_t index) noexcept;
    void submit(std::size_t index) noexcept;
    // False: the command has failed.
    [[nodiscard]] bool adopt_options(std::size_t index) noexcept;
    // For commands that take effect once together: see once_groups.hpp.
    void start_groups() noexcept;
    [[nodiscard]] bool may_need_groups() const noexcept;
    [[nodiscard]] std::vector<features::once_group> make_groups() const;
    // @param scripts  gets the bytes of a script call, to which the result refers
    [[nodiscard]] features::once_member member_at(std::size_t index, std::forward_list<std::string>& scripts) const;
    void start_each() noexcept;
    // For apart() and large transfers of others. False: the commands have failed.
    [[nodiscard]] bool choose_connections(bool stream) noexcept;
    void lease_connections(bool asked);
    // Those of the command, with those of the pipeline.
    [[nodiscard]] call_options options_of(std::size_t index) const noexcept;
    // How many replicas must confirm the command.
    [[nodiscard]] int replicas_for(std::size_t index) const noexcept;
    void return_connections() noexcept;
    void return_connections_early() noexcept;
    // Returns the index of the first command that must be tracked.
    [[nodiscard]] std::size_t write_plain(std::size_t first) noexcept;
    void written(clients::connection& on, std::size_t requests) noexcept override;
    void track_all() noexcept;
    [[nodiscard]] bool may_be_plain(const pipeline::entry& one) const noexcept;
    [[nodiscard]] const caller_memory* memory_of(const pipeline::entry& one) const noexcept;
    void watch_limits() noexcept;
    // Tells the observer of the first `count` replies.
    void report_answered(const clients::unread_replies& offered, std::size_t count) const noexcept;
    [[nodiscard]] std::size_t index_of(const clients::request* r) const noexcept;
    clients::request::taken take_replies(const clients::unread_replies& offered) noexcept;
    void before_tracking(std::size_t index, const clients::connection* on) noexcept;
    void ended(std::size_t requests) noexcept;

    void store(std::size_t index, reply_view reply) noexcept;
    void store(std::size_t index, error why) noexcept;
    void store_in_buffer(std::size_t index, reply_view reply) noexcept;
    void one_done() noexcept;
    void on_due(io::time_point now) noexcept override;
    [[nodiscard]] clients::call_size unfinished() const noexcept override;
    // The observer's value for this pipeline. Called when one of its commands starts.
    void* started() noexcept;

    clients::engine* engine_ = nullptr;
    const pipeline* commands_ = nullptr;
    clients::caller own_caller_;
    clients::caller* caller_ = &own_caller_;
    result_writer out_;
    io::time_point usual_deadline_{};  // of all commands without a limit of their own
    io::time_point deadline_{};
    io::time_point began_{};        // if the observer wants commands
    bool let_in_ = false;           // there was room for the first command, so the others wait for room
    bool repeats_plainly_ = false;  // see must_end_before()
    bool has_limits_ = false;       // plain requests may have within()
    owner* owner_ = nullptr;
    bool has_report_ = false;  // `owner_` is a batch_report
    std::unique_ptr<part[]> parts_;
    std::size_t capacity_ = 0;
    std::size_t size_ = 0;
    std::size_t first_open_ = 0;  // all commands before this one have a result
    clients::open_parts open_;
    std::vector<features::once_group> groups_;
    std::vector<const clients::once_call*> calls_;  // for each of these; valid until its result has been handled
    std::forward_list<std::vector<features::once_group>> divided_;  // what was sent in place of refused ones
    std::unique_ptr<clients::call_leases> leases_;                  // nullptr: it uses the shared connections
    std::size_t first_leased_ = 0;  // for stage::with_blocking: no command before this one needs them any more
    enum class stage : std::uint8_t { last, with_leases, with_blocking };
    stage stage_ = stage::last;
    clients::plain_shares shares_;
};

}  // namespace valkeyxx::detail
