#include "client/discovery/layout_probe.hpp"

#include <algorithm>
#include <utility>

#include "client/discovery/server_kinds.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"

namespace valkeyxx::clients {
namespace {

routing::node_id only_seed_of(engine& e) {
    const endpoint& seed = e.settings().seeds.front();
    return e.settings().remap_seeds ? e.router().named(seed) : e.router().intern(seed);
}

}  // namespace

// The question has a connection of its own, since the handshake and the limits of a shared one depend on the answer.
layout_probe::layout_probe(engine& e)
    : engine_{e},
      question_{e, only_seed_of(e), routing::on_own_connection(routing::query_of(routing::question::cluster_slots)),
                [this](const auto& answer) { answered(answer); }},
      pauses_{e.settings().retry_delay, e.settings().max_retry_delay} {}

void layout_probe::want(io::time_point now, routing::node_id /*informed*/) {
    if (engine_.closed()) return;
    if (!busy()) ask(now);
    // Credentials that were refused may have been renewed, so a new call waits for the next attempt.
    if (failing_calls(now) == failing::all && *failure_ == errc::cannot_connect) fail_calls(failing::all);
}

void layout_probe::ask(io::time_point now) noexcept {
    asked_at_ = now;
    question_.ask(now + engine_.settings().connect_timeout + engine_.settings().command_timeout);
}

void layout_probe::answered(const result<reply_view>& answer) {
    if (engine_.closed()) return;
    const auto now = io::clock::now();
    engine_.timers().add(*this, now);  // not at once, since a connection or a new call is on the stack
    verdict_ = rule_.after(answer, engine_.connect_state_of(question_.node()).in_cluster);
    failure_.reset();
    if (answer) return;
    const error& why = answer.error();
    const bool is_lost = why == errc::connection_lost || why == errc::timed_out;
    failure_ = is_lost && !routing::is_unanswered(why) ? error{errc::cannot_connect, why.text()} : why;
    // Between its calls, a synchronous client does not notice that an attempt has failed.
    failed_at_ = std::min(now, asked_at_ + engine_.settings().connect_timeout);
}

void layout_probe::on_due(io::time_point now) {
    if (!verdict_) return ask(now);
    if (*verdict_ != verdict::ask_again) return decide();
    verdict_.reset();
    if (failure_) {
        engine_.topology().missing(*failure_, true);
        fail_calls(failing_calls(now));
    }
    if (engine_.limits().has_waiting()) {
        engine_.timers().add(*this, now + pauses_.next(engine_.router().random()));
    } else {
        pauses_.reset();
    }
}

auto layout_probe::failing_calls(io::time_point now) const noexcept -> failing {
    if (!failure_) return failing::none;
    const config& c = engine_.settings();
    const bool is_recent =
        *failure_ != errc::cannot_connect || now - failed_at_ < c.connect_timeout + c.max_retry_delay;
    return routing::layout_rule::calls_after(*failure_, is_recent, c.when_down == down_policy::fail);
}

// Each failed attempt to connect counts as a retry for the calls that wait.
void layout_probe::fail_calls(failing which) {
    if (which == failing::none) return;
    if (which == failing::without_retries) engine_.limits().count_retry();
    engine_.limits().refuse_waiting(*failure_, [&](const request& r) {
        return which == failing::all || r.route.attempt.is_exhausted(engine_.policy()) ||
               !engine_.dispatcher().may_send_again(r, 1);
    });
}

void layout_probe::decide() {
    leave_server(engine_, question_.node(), error{errc::client_closed, "its question is answered"},
                 [](const connection& c) { return c.is_for_probes(); });
    // A proxy that has closed the connection at the question is not down.
    engine_.health().forget_failures(question_.node());
    engine_.decide_layout(verdict_ == verdict::cluster ? whole_cluster : one_server);
    engine_.go_on_in_layout();
}

}  // namespace valkeyxx::clients
