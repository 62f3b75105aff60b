#include "client/connection/lifecycle/role_guard.hpp"

#include <algorithm>
#include <utility>

#include "client/connection/connection.hpp"
#include "routing/reads/primary_rule.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::clients {
namespace {

routing::read_wish read_wish_of(const request& r) noexcept {
    if (r.wants(demand::primary) || r.own().bounded()) return routing::read_wish::primary;
    return r.route.attempt.reads() ? routing::read_wish::replica : routing::read_wish::none;
}

}  // namespace

// A proxy may pass the question on to any of its servers. A replica in a cluster answers with MOVED, and any
// replica refuses the WAIT of a side channel.
void role_guard::begin(const protocol::handshake& done) noexcept {
    const bool is_proxy =
        done.peer() == protocol::peer_kind::proxy || done.peer() == protocol::peer_kind::declared_proxy;
    takes_redirects_ = done.takes_redirects();
    redirects_reads_ = done.takes_redirects() && !done.reads_at_replica();
    is_active_ = context_.layout() == detail::layout::one_server && done.has_told_role() && !done.in_cluster() &&
                 !is_proxy && !owner_.reading() && !owner_.is_listener_only() &&
                 owner_.kept_for() == connection::purpose::calls;
    set_role(is_active_ && done.at_replica());
    plan_check();
}

void role_guard::reset() noexcept {
    is_active_ = is_replica_ = needs_tracking_ = false;
    due_ = io::time_point::max();
}

void role_guard::set_role(bool is_replica) noexcept {
    is_replica_ = is_replica;
    needs_tracking_ = is_replica && !routing::reads_at_named_server(context_.settings());
}

void role_guard::plan_check() noexcept {
    due_ = is_active_ ? io::clock::now() + routing::between_role_checks : io::time_point::max();
}

// The command that has told the role in the handshake. A session may have changed its protocol since.
std::string_view role_guard::question() const noexcept {
    if (owner_.protocol() != 3) return "*1\r\n$4\r\nROLE\r\n";
    return owner_.held() ? "*1\r\n$5\r\nHELLO\r\n" : "*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\n";
}

void role_guard::ask_if_due() {
    if (due_ == io::time_point::max() || !is_due(io::clock::now()) || !owner_.has_written_all()) return;
    out_.reserve(1, question().size());
    out_.add_own(question(), protocol::entry_kind::role);
    owner_.mark();
    plan_check();
}

void role_guard::look_at(const request& r) {
    // To look into each transaction would cost more than the question.
    if (!is_replica_ && (r.facts().how == handling::transaction || withholds(r))) ask_if_due();
}

void role_guard::doubt() noexcept {
    if (is_active_ && !is_replica_) due_ = io::time_point::min();
}

void role_guard::answered(reply_view reply) noexcept {
    if (protocol::is_refused_for_now(reply)) return;
    if (reply.is_error()) return reset();  // It does not tell its role any more.
    const bool was_replica = is_replica_;
    set_role(topology::says_replica(reply));
    if (is_replica_ == was_replica) return;
    plan_check();
    if (!needs_tracking_) return;
    owner_.track_plain();
    if (owner_.tracks()) context_.cache()->lost(owner_.node());
}

bool role_guard::needs_primary(const request& r) const noexcept {
    if (!r.is_from_user() || r.is_wrapped()) return false;
    const bool is_exec = r.facts().info->id == command_id::exec && r.facts().how != handling::transaction;
    if (r.order.after_multi != is_exec) return false;  // The server only queues or refuses it.
    // Its target is a server that the client knows as a replica, and not a primary that was demoted meanwhile.
    const bool names_replica = r.route.pinned != routing::no_node && context_.router().is_replica(owner_.node());
    if (names_replica && (r.route.session == nullptr || owner_.greeting().at_replica())) return false;
    return routing::is_withheld(
        r.facts(), r.bytes(), read_wish_of(r),
        {.redirects_reads = redirects_reads_, .is_accepted = routing::reads_at_named_server(context_.settings())});
}

void role_guard::write_in_place_of(request& r) {
    r.position = out_.add(r, question(), protocol::entry_kind::withheld);
    if (!r.wire.transaction) return;
    r.wire.transaction->before = 0;
    r.wire.transaction->refusal.reset();
}

}  // namespace valkeyxx::clients
