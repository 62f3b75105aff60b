#include "client/fanout/copied_command.hpp"

#include <algorithm>
#include <new>
#include <string>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "routing/fanout/joined_error.hpp"
#include "routing/fanout/reach_rules.hpp"
#include "topology/age.hpp"

#include <valkeyxx/topology_refresh.hpp>

namespace valkeyxx::clients {

copied_command::copied_command(engine& e, request& whole) noexcept
    : engine_{e},
      whole_{whole},
      need_{.called = io::clock::now(), .takes_earlier = whole.facts().info->id == command_id::script_load},
      at_primary_{e, *this},
      refresh_{e, *this, 0, false} {}

// It is sent at once, so that later commands of its caller follow it.
void copied_command::start() {
    at_primary_.take_over(whole_, whole_.facts());
    open_.begin(0);
    engine_.submit(at_primary_);
}

void copied_command::replied(child_request& part, reply_view reply) noexcept {
    try {
        if (&part == &at_primary_) reply_.emplace(reply);
        make_copies();
        if (&part == &at_primary_) ask_sentinels();
    } catch (const std::bad_alloc&) {
        no_memory_ = true;
    }
    one_done();
}

void copied_command::failed(child_request& part, error why) noexcept {
    if (&part == &at_primary_) {
        engine_.end_substitute(whole_, &why);
        return whole_.on_error(std::move(why));
    }
    missed({}, base::brief_error(errc::unknown_node, "the sentinels have not said which replicas there are"));
    one_done();
}

void copied_command::missed(const endpoint& replica, const error& why) noexcept try {
    missed_.push_back(routing::without_server_text(why).with(whole_.name(), replica.host.empty() ? "" : replica.text(),
                                                             0, why.executed()));
} catch (const std::bad_alloc&) {
    no_memory_ = true;
}

// A client that has been idle does not know the replicas that were added meanwhile.
void copied_command::ask_sentinels() {
    const bool is_recent = engine_.router().age().refreshed_since(need_.called - topology::age::most_for_all_nodes);
    if (!engine_.uses_sentinel() || need_.takes_earlier || is_recent) return;
    const encoded_command& refresh = refresh_command_.emplace(topology_refresh()).encoded();
    refresh_.set_command(refresh.bytes(), refresh.facts());
    open_.hold();
    submit_beside(refresh_, routing::no_node);
}

void copied_command::make_copies() {
    for (const routing::node_id replica : engine_.router().replicas()) {
        const bool has_it =
            replica == at_primary_.answered_by() || std::ranges::contains(copies_, replica, &copy::replica);
        if (has_it) continue;
        copy& added = copies_.emplace_back(*this, replica);
        open_.hold();
        try {
            checks_of(engine_).await(replica, added);
        } catch (const std::bad_alloc&) {
            const error why = base::no_memory(executed::no);
            added.checked(&why);
        }
    }
}

// Without the caller, the connections and the options of the call, and with less time: the call has its result.
void copied_command::submit_beside(child_request& part, routing::node_id replica) noexcept {
    part.follow(whole_, std::min(whole_.deadline(), io::clock::now() + engine_.settings().connect_timeout));
    if (replica != routing::no_node) part.pin(replica, true);
    engine_.submit(part);
}

void copied_command::give_up(giving_up why) noexcept {
    if (at_primary_.under_way()) return at_primary_.give_up(why);
    open_.hold();
    refresh_.give_up(why);
    for (copy& each : copies_) each.give_up(why);
    one_done();
}

void copied_command::one_done() noexcept {
    if (!open_.one_done()) return;
    try {
        if (auto why = outcome()) return failed(at_primary_, *std::move(why));
    } catch (const std::bad_alloc&) {
        no_memory_ = true;
    }
    if (no_memory_) return failed(at_primary_, base::no_memory(executed::unknown));
    engine_.end_substitute(whole_, nullptr);
    whole_.on_reply(*reply_);
}

std::optional<error> copied_command::outcome() {
    const error is_down{errc::unknown_node, topology::left_out_nodes::not_in_service};
    for (const endpoint& replica : engine_.updater().left_out().replicas) {
        const auto is_for_it = [&](const copy& each) { return engine_.router().at(each.replica()) == replica; };
        if (std::ranges::none_of(copies_, is_for_it)) missed(replica, is_down);
    }
    if (missed_.empty()) return std::nullopt;
    error why = routing::missed_replicas(missed_);
    if (routing::must_reach_all(*whole_.facts().info)) return why;
    engine_.report().warn("nodes_left_out", errc::unknown_node, whole_.name() + ": " + why.text());
    return std::nullopt;
}

copied_command::copy::copy(copied_command& of, routing::node_id replica) noexcept
    : of_{of}, sent_{of.engine_, *this, 0, false}, replica_{replica} {
    number = of.whole_.number();
    need = of.need_;
}

void copied_command::copy::checked(const error* objection) noexcept {
    if (objection != nullptr) return failed(sent_, *objection);
    sent_.set_command(of_.whole_.bytes(), of_.whole_.facts());
    sent_.set_memory(of_.whole_.memory());
    of_.submit_beside(sent_, replica_);
}

void copied_command::copy::give_up(giving_up why) noexcept {
    if (!is_linked()) return sent_.give_up(why);
    unlink();
    failed(sent_, base::brief_error(errc::timed_out, "the call has ended before the replica has answered"));
}

void copied_command::copy::failed(child_request& /*sent*/, error why) noexcept {
    of_.missed(of_.engine_.router().at(replica_), why);
    of_.one_done();
}

}  // namespace valkeyxx::clients
