#include "client/discovery/role_probe.hpp"

#include <chrono>

#include "client/engine/nodes/node_connections.hpp"
#include "routing/retry/redirect.hpp"

namespace valkeyxx::clients {
namespace {

// The user may get the right. Each refusal is an entry in the server's ACL LOG.
constexpr std::chrono::seconds info_refused_for{60};

internal_query::command replication_command() {
    return internal_query::plain("*2\r\n$4\r\nINFO\r\n$11\r\nREPLICATION\r\n", command_id::info);
}

// Whether the node works, but does not run the command: NOPERM, for example.
bool is_declined(const error& why) {
    return why == errc::server_error && why.which() != errc::authentication_failed &&
           routing::read_redirect(why.text()).kind == routing::rejection::none &&
           routing::read_condition(why.text()) != routing::rejection::busy;
}

}  // namespace

internal_query::command role_probe::command() {
    return internal_query::plain("*1\r\n$4\r\nROLE\r\n", command_id::role);
}

role_probe::role_probe(engine& e, owner& who, routing::node_id whom, bool reading)
    : owner_{who}, query_{e, whom, command(), [this](const auto& answer) { told(answer); }, reading} {}

void role_probe::ask(io::time_point now, io::clock::duration limit, asks what) {
    asked_at_ = now;
    const bool with_info = what == asks::with_history && may_ask_for_history(now);
    if (with_info == has_asked_info_) return query_.ask(now + limit);
    auto other = with_info ? replication_command() : command();
    has_asked_info_ = with_info;
    query_.ask(std::move(other), now + limit);
}

void role_probe::try_other_addresses() const {
    if (query_.wire.on != nullptr) node_connections::try_other_addresses(query_);
}

void role_probe::told(const result<reply_view>& answer) {
    if (!answer && !is_declined(answer.error())) return owner_.role_not_told(*this);
    std::optional<topology::role_facts> role;
    if (answer) role = has_asked_info_ ? topology::read_replication_info(*answer) : topology::read_role(*answer);
    if (role || !has_asked_info_) return owner_.role_told(*this, role);

    const auto now = io::clock::now();
    info_from_ = now + info_refused_for;
    ask(now, query_.deadline() - asked_at_);
}

}  // namespace valkeyxx::clients
