#include "client/discovery/layout_probe.hpp"

#include <algorithm>
#include <utility>

#include "client/discovery/server_kinds.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "config/checked.hpp"

namespace valkeyxx::clients {
namespace {

routing::node_id only_seed_of(engine& e) {
    const endpoint& seed = e.settings().seeds.front();
    return e.settings().remap_seeds ? e.router().named(seed) : e.router().intern(seed);
}

// On a connection of its own, since the handshake and the limits of a shared one depend on the answer.
internal_query::command question_for_slots() {
    auto command = internal_query::plain("*2\r\n$7\r\nCLUSTER\r\n$5\r\nSLOTS\r\n", command_id::cluster_slots);
    command.lease = routing::lease_reason::probe;
    return command;
}

}  // namespace

layout_probe::layout_probe(engine& e)
    : engine_{e},
      question_{e, only_seed_of(e), question_for_slots(), [this](const auto& answer) { answered(answer); }},
      pauses_{e.settings().retry_delay, e.settings().max_retry_delay} {}

void layout_probe::want(io::time_point now, routing::node_id /*informed*/) {
    if (!busy() && !engine_.closed()) ask(now);
}

void layout_probe::ask(io::time_point now) noexcept {
    question_.ask(now + engine_.settings().connect_timeout + engine_.settings().command_timeout);
}

void layout_probe::answered(const result<reply_view>& answer) {
    if (engine_.closed()) return;
    engine_.timers().add(*this, io::clock::now());  // not now, since a connection or a new call is on the stack
    const bool has_reply = answer || answer.error() == errc::server_error;
    const connection* const on = has_reply ? question_.wire.on : nullptr;
    verdict_ = rule_.after(answer, on != nullptr && on->ready() && on->greeting().is_standalone());
    if (answer) return;
    const error& why = answer.error();
    // For the calls, which were not sent, the lost connection of the question is one that could not be made.
    const bool is_lost = why == errc::connection_lost || why == errc::timed_out;
    failure_ = error{{.code = is_lost ? errc::cannot_connect : why.which(),
                      .text = why.text(),
                      .server_code = std::string{why.server_code()}}};
}

void layout_probe::on_due(io::time_point now) {
    if (!verdict_) return ask(now);
    if (*verdict_ != verdict::ask_again) return decide();
    verdict_.reset();
    ++failures_;
    if (failure_) {
        engine_.topology().missing(*failure_, true);
        fail_calls_that_cannot_wait();
    }
    if (engine_.limits().has_waiting()) {
        engine_.timers().add(*this, now + pauses_.next(engine_.router().random()));
    } else {
        failures_ = 0;
        pauses_.reset();
    }
}

void layout_probe::fail_calls_that_cannot_wait() {
    const bool is_down = *failure_ == errc::cannot_connect;
    const bool fails_all = failure_->which() == errc::authentication_failed ||
                           (is_down && engine_.settings().when_down == down_policy::fail);
    engine_.limits().refuse_waiting(*failure_, [&](const request& r) {
        return fails_all || (is_down && !engine_.dispatcher().may_send_again(r, failures_));
    });
}

void layout_probe::decide() {
    leave_server(engine_, question_.node(), error{errc::client_closed, "its question is answered"},
                 [](const connection& c) { return c.is_for_probes(); });
    const detail::server_kind& servers = verdict_ == verdict::cluster ? whole_cluster : one_server;
    engine_.decide_layout(servers, detail::checked(engine_.settings(), servers.layout));
}

}  // namespace valkeyxx::clients
