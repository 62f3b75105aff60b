#include "routing/replication/wait_ledger.hpp"

#include <algorithm>
#include <utility>

#include "base/brief_error.hpp"

namespace valkeyxx::routing {

void wait_ledger::record::replace(writes before, writes after) noexcept {
    for (writes* const each : {&shared, &ended, &exclusive, &apart}) {
        if (*each == before) *each = after;
    }
    apart_ended = apart_ended && apart != writes::none;
    if (exclusive == writes::none) forget_exclusive();
    not_owner = not_owner && has_writes();
}

void wait_ledger::record::forget_exclusive() noexcept {
    exclusive = writes::none;
    exclusive_ended = false;
    followed_at = 0;
}

void wait_ledger::forget_reported() noexcept {
    if (!std::exchange(any_reported_, false)) return;
    for (record& each : nodes_) {
        if (each.apart == writes::reported) --nodes_apart_;
        each.replace(writes::reported, writes::none);
    }
}

void wait_ledger::wrote(node_id node, bool on_shared_connection) noexcept {
    forget_reported();
    // A replica that has a write has all earlier ones of that server, whatever their connections.
    record& at = nodes_[node];
    if (on_shared_connection) at.forget_exclusive();
    (on_shared_connection ? at.shared : at.exclusive) = writes::open;
}

void wait_ledger::follows_shared_writes(node_id node) noexcept {
    if (record& at = nodes_[node]; at.followed_at == 0) at.followed_at = ++now_;
}

void wait_ledger::wrote_apart(node_id node, std::uint64_t last_started) noexcept {
    forget_reported();
    record& at = nodes_[node];
    if (std::exchange(at.apart, writes::open) == writes::none) ++nodes_apart_;
    at.apart_until = last_started;
}

void wait_ledger::wrote_as(node_id node, std::uint64_t number) noexcept {
    record& at = nodes_[node];
    if (number <= at.apart_until || at.apart == writes::none) return;
    at.apart = writes::none;
    at.apart_ended = false;
    --nodes_apart_;
}

// A later write does not remove this doubt: the new connection may lead to another server, or to a restarted one.
void wait_ledger::connection_ended(node_id node) noexcept {
    record& at = nodes_[node];
    at.ended = std::max(at.ended, std::exchange(at.shared, writes::none));
}

std::vector<node_id> wait_ledger::former_owners() const {
    std::vector<node_id> all;
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
        if (nodes_[node].not_owner) all.push_back(static_cast<node_id>(node));
    }
    return all;
}

auto wait_ledger::doubt_at(node_id node, ticket begun, bool own_exclusive, bool asks_exclusive) const noexcept
    -> doubt {
    const record& at = nodes_[node];
    if (at.ended != writes::none) return doubt::reconnected;
    const bool follows = at.followed_at != 0 && at.followed_at <= begun;
    const bool may_be_own = own_exclusive || follows || at.shared != writes::open;
    if (at.exclusive != writes::none && may_be_own && !asks_exclusive) return doubt::other_connection;
    if (at.retried_at > begun) return doubt::retried;
    return at.apart != writes::none ? doubt::apart : doubt::none;
}

void wait_ledger::reported(node_id node) noexcept {
    nodes_[node].replace(writes::open, writes::reported);
    any_reported_ = true;
}

std::optional<error> error_for(wait_ledger::doubt why) noexcept {
    using doubt = wait_ledger::doubt;
    switch (why) {
        case doubt::none:
            break;
        case doubt::reconnected:
            return base::brief_error(errc::connection_lost,
                                     "it only counts for writes on its own connection, but the connection of earlier "
                                     "writes has ended: write again, or use confirmed_by() on the write");
        case doubt::other_connection:
            return base::brief_error(
                errc::connection_lost,
                "a write ran in a session or as a blocking command, and its connection has ended or is in use: "
                "write again, or use confirmed_by() on the write");
        case doubt::apart:
            return base::brief_error(
                errc::connection_lost,
                "a write ran apart, or during a large transfer, and its connection has ended or is in "
                "use: write again, or use confirmed_by() on the write");
        case doubt::retried:
            return base::brief_error(errc::connection_lost,
                                     "it only counts for writes before it on its own connection, but a write was "
                                     "redirected or is retried: send it again, or use confirmed_by() on the write");
    }
    return std::nullopt;
}

}  // namespace valkeyxx::routing
