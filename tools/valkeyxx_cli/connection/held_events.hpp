// Keeps the events of a client from its observer until it has turned out that the servers are a cluster.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include <valkeyxx/observer.hpp>

namespace valkeyxx::cli {

/// The observer of a cluster client that may have been created for a single server. It holds back what such a server
/// causes, and passes everything else on at once, after the events that it has held. Observers that want the starts of
/// commands get only their ends. Thread-safe.
class held_events final : public observer {
  public:
    /// @param to  must not be nullptr
    explicit held_events(std::shared_ptr<observer> to) : to_{std::move(to)} {}

    /// The servers are no cluster: no event of this client reaches the observer any more.
    void drop();
    /// Passes on the events that are held. Returns false after drop().
    bool release();

    void attached(const monitor& client) override;
    void connected(const endpoint& node, int protocol) override;
    void reconnected(const endpoint& node) override;
    void disconnected(const endpoint& node, const error& why) override;
    void closed(const endpoint& node) override;
    void authentication_failed(const endpoint& node, const error& why) override;
    void redirected(redirect_kind kind, std::uint16_t slot, const endpoint& from, const endpoint& to) override;
    void retried(std::string_view command, std::string_view reason) override;
    [[nodiscard]] bool wants_commands() const override { return to_->wants_commands(); }
    [[nodiscard]] bool takes_groups() const override { return to_->takes_groups(); }
    void command_ended(const ended_command& what) override;
    void unverified(const endpoint& node) override;
    void certificates_not_renewed(const error& why) override;
    void not_tracked(const endpoint& node, const error& why) override;
    void suspected(const endpoint& node) override;
    void recovered(const endpoint& node) override;
    void refresh_started() override;
    void topology_changed(const shard_map& now) override;
    void topology_replaced(const shard_map& before, const shard_map& now) override;
    void refresh_failed(const endpoint& node, const error& why) override;
    void primary_switched(std::string_view service, const endpoint& from, const endpoint& to) override;
    void subscription_changed(const subscription_event& what) override;
    void happened(const client_event& what) override;

  private:
    enum class state : std::uint8_t { holding, open, dropped };

    void hold(std::function<void(observer&)> event);
    void hold_end(const ended_command& what);

    const std::shared_ptr<observer> to_;
    std::mutex mutex_;  // protects held_ and changes of state_
    std::vector<std::function<void(observer&)>> held_;
    std::atomic<state> state_{state::holding};
};

}  // namespace valkeyxx::cli
