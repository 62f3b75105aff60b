// Metrics of clients for Prometheus. docs/observing.md lists them.
//
//   auto metrics = std::make_shared<vk::metrics>();
//   config.watcher = metrics;
//   vk::cluster cluster{config};
//   ...
//   answer(metrics->prometheus_text());  // to GET /metrics
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <valkeyxx/observer.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

struct metrics_options {
    /// Count commands and measure their durations. If this is off, metrics cost nothing per command.
    bool commands = true;
    /// The maximum number of nodes with their own labels, at least 1. Others are counted as the node "other".
    std::size_t most_nodes = 256;
    /// prometheus_text() removes nodes without connections and without events for this long. Their counts continue as
    /// part of the node "gone".
    time_span forget_after = std::chrono::minutes{10};
    /// Labels for all samples, to distinguish several `metrics` objects, for example `{{"client", "orders"}}`. Names
    /// may contain letters, digits and '_'.
    std::vector<std::pair<std::string, std::string>> labels = {};
};

/// An observer that counts the events of one or more clients. Thread-safe. The metrics contain addresses of nodes and
/// names of errors, but no keys, values, channels, passwords or names of commands.
class metrics final : public observer {
  public:
    /// Throws `exception` with `invalid_argument` if an option is invalid.
    explicit metrics(metrics_options options = {});
    ~metrics() override;

    /// All metrics in Prometheus' text format; `content_type` is their content type. Locks each client for a moment, so
    /// functions of an observer must not call it.
    [[nodiscard]] std::string prometheus_text();
    static constexpr std::string_view content_type = "text/plain; version=0.0.4; charset=utf-8";

    void attached(const monitor& client) override;
    void connected(const endpoint& node, int protocol) override;
    void reconnected(const endpoint& node) override;
    void disconnected(const endpoint& node, const error& why) override;
    void closed(const endpoint& node) override;
    void authentication_failed(const endpoint& node, const error& why) override;
    void redirected(redirect_kind kind, std::uint16_t slot, const endpoint& from, const endpoint& to) override;
    void retried(std::string_view command, std::string_view reason) override;
    [[nodiscard]] bool wants_commands() const override;
    void command_ended(const ended_command& what) override;
    [[nodiscard]] bool takes_groups() const override;
    void unverified(const endpoint& node) override;
    void certificates_not_renewed(const error& why) override;
    void not_tracked(const endpoint& node, const error& why) override;
    void suspected(const endpoint& node) override;
    void refresh_started() override;
    void topology_replaced(const shard_map& before, const shard_map& now) override;
    void refresh_failed(const endpoint& node, const error& why) override;
    void primary_switched(std::string_view service, const endpoint& from, const endpoint& to) override;
    void subscription_changed(const subscription_event& what) override;
    void writes_confirmed(const endpoint& node, std::size_t writes, std::chrono::nanoseconds took) override;
    void happened(const client_event& what) override;

  private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace valkeyxx
