// Structured logging of client events.
//
//   config.watcher = std::make_shared<vk::log_observer>(
//       [](const vk::log_record& r) { std::clog << vk::to_logfmt(r) << '\n'; });
//
// For another logger, use the fields of the record. docs/observing.md lists the events and their fields.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <valkeyxx/observer.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

/// "debug", "info", "warning", "error".
std::string_view to_string(log_level level) noexcept;

struct log_field {
    std::string_view name;  ///< letters and '_'
    std::variant<std::string, std::int64_t, double, bool> value;
};

/// A log record. It contains no keys, values, channels, passwords or arguments of commands.
struct log_record {
    std::chrono::system_clock::time_point at{};
    log_level level = log_level::info;
    std::string_view event;  ///< the name of the event: "connected", "disconnected", "failover" ...
    std::vector<log_field> fields = {};
};

/// The record as one line in logfmt, without a line end: `time=2026-01-31T12:00:00.000Z level=info event=connected
/// node=10.0.0.1:6379 protocol=3`. Text is quoted if necessary, with the escapes of Go.
std::string to_logfmt(const log_record& r);
/// The record as one line of JSON, without a line end:
/// `{"time":"2026-01-31T12:00:00.000Z","level":"info","event":"connected", ...}`.
std::string to_json(const log_record& r);

struct log_options {
    /// The lowest level that is logged.
    log_level least = log_level::info;
    /// How many similar records are logged in each `period`; 0: all. For most events, records are similar if they have
    /// the same node and kind. Further ones are left out, and the next similar record has their number in its field
    /// `left_out`. If there is none, a record "left_out" follows the first record after the period, or comes when the
    /// log is destroyed.
    std::size_t burst = 5;
    time_span period = std::chrono::seconds{10};
    /// Log each command that fails.
    bool failed_commands = false;
    /// Log each command that takes longer than this; blocking commands are exempt. 0: none.
    time_span slower_than = {};
};

/// An observer that logs the events of one or more clients. Thread-safe.
class log_observer final : public observer {
  public:
    /// @param write  receives one record at a time, while the client holds its lock: it must be quick and must not call
    ///   the client. If it throws, the record is lost
    explicit log_observer(std::function<void(const log_record&)> write, log_options options = {});
    /// Logs how many records were left out.
    ~log_observer() override;

    void connected(const endpoint& node, int protocol) override;
    void disconnected(const endpoint& node, const error& why) override;
    void authentication_failed(const endpoint& node, const error& why) override;
    void redirected(redirect_kind kind, std::uint16_t slot, const endpoint& from, const endpoint& to) override;
    void retried(std::string_view command, std::string_view reason) override;
    [[nodiscard]] bool wants_commands() const override;
    void command_ended(const ended_command& what) override;
    void unverified(const endpoint& node) override;
    void certificates_not_renewed(const error& why) override;
    void not_tracked(const endpoint& node, const error& why) override;
    void suspected(const endpoint& node) override;
    void recovered(const endpoint& node) override;
    void topology_replaced(const shard_map& before, const shard_map& now) override;
    void refresh_failed(const endpoint& node, const error& why) override;
    void primary_switched(std::string_view service, const endpoint& from, const endpoint& to) override;
    void subscription_changed(const subscription_event& what) override;
    void happened(const client_event& what) override;

  private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace valkeyxx
