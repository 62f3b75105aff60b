// Provides the commands of an input to execute_stream while input is available: waiting for more must not delay the
// replies.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include <valkeyxx/command.hpp>

#include "cli/common/pipe_input.hpp"
#include "cli/common/signal_wait.hpp"
#include "cli/connection/command_scope.hpp"
#include "cli/pipe/command_reader.hpp"
#include "cli/pipe/command_role.hpp"
#include "cli/pipe/expiry_guard.hpp"

namespace valkeyxx::cli {

class command_feed {
  public:
    /// A command that was passed on and has no outcome yet.
    struct given {
        std::uint64_t number;  ///< counts from 1
        command_reader::position begin;
        std::uint64_t end;  ///< offset in the input where it ends
    };
    /// A command that must wait until nothing is in flight: it affects the commands after it, needs much memory, or is
    /// for certain nodes.
    struct held {
        given at;
        command_role role;
        bool has_known_arguments = true;
        std::optional<int> database{};           ///< of SELECT
        std::optional<command<void>> to_send{};  ///< if it is a plain command
        place where = place::usual;
    };

    /// All references must outlive this object.
    /// @param ask  see command_reader
    command_feed(pipe_input& input, signal_wait& signals, expiry_guard& expiries,
                 std::function<command_reader::limits()> ask)
        : input_{input}, signals_{signals}, expiries_{expiries}, reader_{{}, std::move(ask)} {}

    /// Call this before next(). The feed stops before a plain command that `rule` refuses.
    void place_by(std::function<placement(std::span<const std::string_view>)> rule) { rule_ = std::move(rule); }

    /// nullopt: there is no command for now, call take_held() and then wait(). While commands are in flight, this
    /// returns after about 100 ms, however slowly input arrives, so that their replies are read in time.
    std::optional<command<void>> next();
    /// Returns the command whose outcome is being reported. Outcomes are reported in order.
    given take_first();
    /// Returns the oldest command, which is kept for a transaction and was not sent.
    given take_unsent();
    /// The command that next() held back.
    std::optional<held> take_held();
    /// Waits for more input. Returns false if there will be none, or no more is wanted. Requires that nothing is in
    /// flight.
    bool wait();
    /// Provides no further commands. `why` becomes the failure, unless there is one.
    /// @param before  the first command that was not sent
    void stop(command_reader::position before, std::string why);
    /// Call this when all commands so far have run.
    void settle() { expiries_.settle(); }

    [[nodiscard]] const pipe_input& input() const noexcept { return input_; }
    [[nodiscard]] bool interrupted() const noexcept { return interrupted_; }
    /// Why a part of the input could not be passed on, as a sentence; empty if all of it was.
    [[nodiscard]] const std::string& failure() const noexcept { return failure_; }
    /// See command_reader.
    [[nodiscard]] const line_doubts& doubts() const noexcept { return reader_.doubts(); }
    /// The offset in the input up to which all commands were sent.
    [[nodiscard]] std::uint64_t bytes() const noexcept { return left_at_.value_or(reader_.end().byte); }
    /// The command that was read last.
    [[nodiscard]] given last() const noexcept { return {count_, reader_.begin(), reader_.end().byte}; }

  private:
    std::optional<command<void>> pass_on();
    bool refill();
    bool read();
    bool look_for_signals();

    pipe_input& input_;
    signal_wait& signals_;
    expiry_guard& expiries_;
    command_reader reader_;
    std::span<const std::string_view> words_{};  // to send for the reader's last command
    std::deque<given> under_way_{};
    std::uint64_t count_ = 0;
    std::optional<signal_wait::clock::time_point> filling_since_{};  // since the last outcome
    bool holds_ = false;                                             // next() holds back the reader's last command
    std::function<placement(std::span<const std::string_view>)> rule_{};
    place where_ = place::usual;  // of the reader's last command
    bool over_ = false;
    bool interrupted_ = false;
    std::string failure_{};
    std::optional<std::uint64_t> left_at_{};
};

}  // namespace valkeyxx::cli
