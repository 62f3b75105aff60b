#include "client/discovery/role_probe.hpp"

#include <chrono>

#include "client/engine/nodes/node_connections.hpp"

namespace valkeyxx::clients {
namespace {

// The user may get the right. Each refusal is an entry in the server's ACL LOG.
constexpr std::chrono::seconds info_refused_for{60};

}  // namespace

role_probe::role_probe(engine& e, owner& who, routing::node_id whom, bool reading)
    : owner_{who},
      query_{e, whom, routing::query_of(routing::question::role), [this](const auto& answer) { told(answer); },
             reading} {}

void role_probe::ask(io::time_point now, io::clock::duration limit, asks what) {
    asked_at_ = now;
    const bool with_info = what == asks::with_history && may_ask_for_history(now);
    if (with_info == has_asked_info_) return query_.ask(now + limit);
    auto other = routing::query_of(with_info ? routing::question::info_replication : routing::question::role);
    has_asked_info_ = with_info;
    query_.ask(std::move(other), now + limit);
}

void role_probe::try_other_addresses() const {
    if (query_.wire.on != nullptr) node_connections::try_other_addresses(*query_.wire.on);
}

void role_probe::told(const result<reply_view>& answer) {
    if (!answer && !routing::is_declined(routing::outcome_of(answer))) return owner_.role_not_told(*this);
    std::optional<topology::role_facts> role;
    if (answer) role = has_asked_info_ ? topology::read_replication_info(*answer) : topology::read_role(*answer);
    if (role || !has_asked_info_) return owner_.role_told(*this, role);

    const auto now = io::clock::now();
    info_from_ = now + info_refused_for;
    ask(now, query_.deadline() - asked_at_);
}

}  // namespace valkeyxx::clients
