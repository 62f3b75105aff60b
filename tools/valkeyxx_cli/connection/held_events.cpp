#include "valkeyxx_cli/connection/held_events.hpp"

#include <optional>
#include <string>

#include <valkeyxx/monitor.hpp>

namespace valkeyxx::cli {

void held_events::drop() {
    const std::lock_guard lock{mutex_};
    state_ = state::dropped;
    held_.clear();
}

bool held_events::release() {
    if (state_ == state::open) return true;
    const std::lock_guard lock{mutex_};
    if (state_ == state::dropped) return false;
    for (const auto& event : std::exchange(held_, {})) event(*to_);
    state_ = state::open;
    return true;
}

void held_events::hold(std::function<void(observer&)> event) {
    {
        const std::lock_guard lock{mutex_};
        if (state_ == state::dropped) return;
        if (state_ == state::holding) {
            held_.push_back(std::move(event));
            return;
        }
    }
    event(*to_);
}

// What the views and pointers of an event refer to exists only during the call.
void held_events::hold_end(const ended_command& what) {
    hold([copy = what, name = std::string{what.name}, node = what.node ? std::optional{*what.node} : std::nullopt,
          why = *what.why](observer& to) mutable {
        copy.name = name;
        copy.node = node ? &*node : nullptr;
        copy.why = &why;
        to.command_ended(copy);
    });
}

void held_events::attached(const monitor& client) {
    hold([client](observer& to) { to.attached(client); });
}
void held_events::unverified(const endpoint& node) {
    hold([node](observer& to) { to.unverified(node); });
}
void held_events::connected(const endpoint& node, int protocol) {
    hold([node, protocol](observer& to) { to.connected(node, protocol); });
}
void held_events::closed(const endpoint& node) {
    hold([node](observer& to) { to.closed(node); });
}
void held_events::refresh_started() {
    hold([](observer& to) { to.refresh_started(); });
}

// A single server answers the request for the topology with an error. All other failures are real ones.
void held_events::refresh_failed(const endpoint& node, const error& why) {
    if (why.which() == errc::server_error) {
        hold([node, why](observer& to) { to.refresh_failed(node, why); });
    } else if (release()) {
        to_->refresh_failed(node, why);
    }
}

// After `not_a_cluster`, any_client runs the command again, on the single server. After `cross_slot` it does so if the
// servers are no cluster, which it has to find out.
void held_events::command_ended(const ended_command& what) {
    if (what.why != nullptr && what.why->which() == errc::not_a_cluster) return;
    if (what.why != nullptr && what.why->which() == errc::cross_slot) {
        hold_end(what);
    } else if (release()) {
        to_->command_ended(what);
    }
}

void held_events::reconnected(const endpoint& node) {
    if (release()) to_->reconnected(node);
}
void held_events::disconnected(const endpoint& node, const error& why) {
    if (release()) to_->disconnected(node, why);
}
void held_events::authentication_failed(const endpoint& node, const error& why) {
    if (release()) to_->authentication_failed(node, why);
}
void held_events::redirected(redirect_kind kind, std::uint16_t slot, const endpoint& from, const endpoint& to) {
    if (release()) to_->redirected(kind, slot, from, to);
}
void held_events::retried(std::string_view command, std::string_view reason) {
    if (release()) to_->retried(command, reason);
}
void held_events::certificates_not_renewed(const error& why) {
    if (release()) to_->certificates_not_renewed(why);
}
void held_events::not_tracked(const endpoint& node, const error& why) {
    if (release()) to_->not_tracked(node, why);
}
void held_events::suspected(const endpoint& node) {
    if (release()) to_->suspected(node);
}
void held_events::recovered(const endpoint& node) {
    if (release()) to_->recovered(node);
}
void held_events::topology_changed(const shard_map& now) {
    if (release()) to_->topology_changed(now);
}
void held_events::topology_replaced(const shard_map& before, const shard_map& now) {
    if (release()) to_->topology_replaced(before, now);
}
void held_events::primary_switched(std::string_view service, const endpoint& from, const endpoint& to) {
    if (release()) to_->primary_switched(service, from, to);
}
void held_events::subscription_changed(const subscription_event& what) {
    if (release()) to_->subscription_changed(what);
}
void held_events::happened(const client_event& what) {
    if (release()) to_->happened(what);
}

}  // namespace valkeyxx::cli
