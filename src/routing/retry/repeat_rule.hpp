// Which commands may run again after their connection was lost without a reply. Commands that are harmless alone may
// not be so together. So the decision is made for everything that a caller has sent for a slot:
// docs/errors.md has the rules.
#pragma once

#include <cstdint>
#include <span>

#include "command_core/table.hpp"
#include "routing/retry/order_key.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>

namespace valkeyxx::routing {

/// The effect of running a command a second time.
enum class second_run : std::uint8_t {
    reads,       ///< it changes no data
    overwrites,  ///< it sets its keys to the same values and returns the same reply, even after other writes (SET)
    same,        ///< directly after the first run, it changes nothing more, and returns the same reply (EXPIRE k 3600)
    skipped,     ///< the server returns the first reply again, and does nothing (once_script.hpp)
    shows,       ///< data or reply differ (INCR, DEL)
};
second_run second_run_of(const command_facts& command) noexcept;
/// Whether a second run of the command would do harm.
bool harmful_twice(const command_facts& command) noexcept;

/// Whether any node can answer the command, and it does no harm if a silent node runs it later, too.
bool may_leave_silent_node(const command_facts& command) noexcept;

/// Whether the policy lets the command run a second time, whatever harm that does.
inline bool is_repeated_by(repeat_policy policy, const command_facts& command) noexcept {
    return policy == repeat_policy::at_least_once && !command.info->has(command_flags::of_pattern);
}

/// Decides whether a sequence of commands may run again after all of them, or the first ones, have run.
class repeat_rule {
  public:
    repeat_rule() noexcept = default;
    /// @param atomic  they are a transaction: other clients do not see the data between two commands
    explicit repeat_rule(bool atomic) noexcept : atomic_{atomic} {}

    void add(second_run next) noexcept;
    [[nodiscard]] bool may_repeat() const noexcept { return so_far_ != stage::broken; }

    /// Each command keeps the stage or leads to a later one.
    enum class stage : std::uint8_t { begun, overwritten, written, read, broken };
    /// For code that stores the state as a number and continues with it.
    repeat_rule(bool atomic, stage so_far) noexcept : so_far_{so_far}, atomic_{atomic} {}
    [[nodiscard]] stage so_far() const noexcept { return so_far_; }

  private:
    stage so_far_ = stage::begun;
    bool atomic_ = false;
};

/// A command that was sent and has no reply.
struct unanswered {
    const void* caller = nullptr;  ///< the caller, whose commands have an order; nullptr: the command is independent
    order_key slot = 0;
    second_run again = second_run::shows;
    bool allowed = false;      ///< its caller allows a second run, whatever the others do
    bool writes = true;        ///< for `skipped`: false if all commands in its script only read
    bool fails_alone = false;  ///< a read before a write with a record that has timed out: later reads may be repeated
    bool may_repeat = false;   ///< set by decide_repeats()
};
/// @param all  the unanswered commands of one connection, in the order in which they were sent
void decide_repeats(std::span<unanswered> all);

}  // namespace valkeyxx::routing
