#include "client/engine/engine.hpp"

#include <algorithm>
#include <cassert>
#include <string>

#include "base/brief_error.hpp"
#include "base/later.hpp"
#include "base/refused_login.hpp"
#include "client/connection/wrapped_command.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "routing/layout_rule.hpp"
#include "routing/reads/primary_rule.hpp"
#include "routing/replication/confirmation_rules.hpp"

#include <valkeyxx/monitor.hpp>
#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

// What keeps a request that fails with `why` from its node; nullptr: nothing is known.
const error* obstacle_of(const routing::router& router, const request& r, const error& why) noexcept {
    const routing::node_id node = r.route.attempt.at();
    if (node == routing::no_node) return &why;  // It says why there is no topology.
    const routing::node_status& status = router.status(node);
    if (status.why() != nullptr) return status.why();
    // The shared connection may be open with earlier credentials, while the request needs a new one.
    return status.dialling().failing() && r.route.last_error ? &*r.route.last_error : nullptr;
}

routing::retry_policy retry_policy_of(const config& c, detail::layout servers) noexcept {
    return {.max_redirects = c.max_redirects,
            .max_retries = c.max_retries,
            .first_delay = c.retry_delay,
            .max_delay = c.max_retry_delay,
            .max_slow_delay = c.max_retry_delay * 5 / 2,
            .retries = c.retries,
            .pauses = c.pauses,
            .pause_before = c.pause_before ? &c.pause_before : nullptr,
            .reads = routing::usual_readers(c),
            .one_server = servers != detail::layout::cluster,
            .follow_redirect = servers == detail::layout::one_server};
}

}  // namespace

engine::engine(io::context& loop, config settings, detail::server_kind servers, drive how, std::uint64_t seed)
    : connection_context{loop, std::move(settings), servers.layout, how, seed},
      times_{this->settings().command_timeout, report().wants_commands()},
      policy_{retry_policy_of(this->settings(), servers.layout)},
      limits_{*this, client_limit()},
      topology_{*this, servers} {
    weak_->there = this;
}

engine::~engine() {
    const std::lock_guard lock{weak_->mutex};  // waits for threads that access the engine from outside
    weak_->there = nullptr;
}

void engine::set_subscriptions(std::unique_ptr<subscription_service> made) {
    subscriptions_ = std::move(made);
    if (const auto& why = topology_.why_missing()) subscriptions_->no_map(*why);
}

io::time_point engine::deadline_of(const detail::call_options& own, io::time_point begin) const noexcept {
    return own.has_limit() ? base::later(begin, own.within()) : begin + settings().command_timeout;
}

routing::retry_policy engine::policy_for(const request& r) const noexcept {
    routing::retry_policy policy = policy_;
    if (r.facts().own_retries) policy.retries = static_cast<retry_on>(r.facts().retries);
    return policy;
}

void engine::submit_tracked(request& r) noexcept try {
    if (limits_.has_room(1, r.wire_size()) || limits_.admits(r)) dispatcher_.start(r);
} catch (const std::bad_alloc&) {
    no_memory(r, executed::no);
}

void engine::refuse(request& r, const error& why) noexcept {
    try {
        refuse_as_is(r, base::naming_refused_login(why).with(r.name(), {}, 0, executed::no));
    } catch (const std::bad_alloc&) {
        refuse_as_is(r, error{{.code = why.which()}});
    }
}

void engine::refuse_as_is(request& r, error why) noexcept {
    r.route.session = nullptr;  // the request has not started there
    if (r.at_end.has(on_end::tell_order)) order_.ended(r);
    retire_substitute(r);
    if (report().wants_commands()) report().refused(r, why);
    r.on_error(std::move(why));
}

bool engine::refuse_started(request& r, const error& why) noexcept {
    r.route.session = nullptr;  // the request has not started there
    r.route.attempt.reset({});
    fail(r, why, executed::no);
    return false;
}

error engine::failure_of(const request& r, const error& why, executed ran) const noexcept {
    if (ran == executed::no && r.route.attempt.may_have_run()) ran = executed::unknown;
    const bool is_unconfirmed = r.waited.has_run && !(r.is_wrapped() && r.wrapped()->is_loss(why.text()));
    if (r.waited.has_run) ran = is_unconfirmed ? executed::yes : executed::unknown;
    return with_circumstances(r, is_unconfirmed ? routing::unconfirmed(why) : why, ran);
}

void engine::fail(request& r, const error& why, executed ran) noexcept {
    assert(!r.is_linked());
    gate_.failed(r);
    error whole = failure_of(r, why, ran);
    if (r.is_confirmed() && whole.may_have_run()) hooks::in_doubt(*this, r, nullptr);
    retire_substitute(r);
    finished(r, &whole);
    r.on_error(std::move(whole));
}

void engine::no_memory(request& r, executed ran) noexcept {
    if (detach(r)) {
        ran = executed::unknown;
        order_.given_up(r);
        if (!r.wire.on->has_one_user()) static_cast<void>(fences_.given_up(r, giving_up::cancelled));
    }
    fail(r, base::no_memory(ran), ran);
}

error engine::with_circumstances(const request& r, const error& why, executed ran) const noexcept {
    try {
        const bool sent = r.route.attempt.at() != routing::no_node;
        const bool is_unsent_call = r.is_from_user() && ran == executed::no;
        error named = is_unsent_call ? base::naming_refused_login(why, obstacle_of(router(), r, why)) : why;
        // With only the seed, a change of users would succeed, and miss the other nodes.
        const routing::attempt& tried = r.route.attempt;
        const routing::node_id node = tried.has_slot() ? router().primary(tried.slot()) : tried.at();
        if (is_unsent_call && misses_found_cluster({&node, 1}) && !routing::must_reach_all(*r.facts().info))
            named = routing::with_way_to_seed(named);
        return named.with(r.name(), sent ? router().at(r.route.attempt.at()).text() : std::string{},
                          r.route.attempt.sends(), ran);
    } catch (const std::bad_alloc&) {
        return error{{.code = why.which(), .executed = ran, .unconfirmed = why.may_have_run()}};
    }
}

bool engine::misses_found_cluster(std::span<const routing::node_id> nodes) const noexcept {
    const auto is_reached = [this](routing::node_id node) {
        return node == routing::no_node || has_connected_to(node);
    };
    return has_become_cluster_ && (!router().ready() || !std::ranges::all_of(nodes, is_reached));
}

error engine::end_reason() const noexcept {
    if (!inherited()) return base::brief_error(errc::client_closed, "the client is closed");
    return base::brief_error(errc::after_fork,
                             "the client belongs to the parent process, which still uses its "
                             "connections: a child needs a client of its own, made after fork()");
}

void engine::retire_substitute(request& r) noexcept {
    if (r.route.substitute) turns_.retire(std::move(r.route.substitute));
}

void engine::end_substitute(request& whole, const error* why) noexcept {
    retire_substitute(whole);
    finished(whole, why);
}

void engine::tell_end(request& r, const error* why) noexcept {
    if (r.at_end.has(on_end::tell_order)) order_.ended(r);
    if (r.at_end.take(on_end::tell_node)) gate_.probe_ended(r, why);
    if (r.at_end.take(on_end::tell_cache)) hooks::ended(*this, r, why);
    const bool has_run = why == nullptr && r.where() == request::place::in_flight;
    if (r.at_end.take(on_end::tell_own_write)) reads_.write_ended(r, why);
    if (r.at_end.take(on_end::tell_read) && has_run) reads_.answered(r);
    if (r.at_end.take(on_end::tell_observer)) report().ended(r, why);
}

void engine::read_arrived(io::time_point by, const request* only) noexcept {
    if (all_read_at_ > by || (only != nullptr && read_arrived_reply(*this, *only))) return;
    all_read_at_ = io::clock::now();
    read_arrived_replies(*this);
}

// A reply that has arrived while the process did not run is delivered, although its deadline has passed.
[[gnu::noinline]] void engine::run_timers(io::time_point now) noexcept {
    if (has_due(now - too_late)) read_arrived(now - too_late);
    timers().run(now);
}

void engine::resumed(io::time_point now) noexcept {
    gate_.resumed(now);
    if (!closed()) updater().resumed(now);
}

bool engine::is_sentinel(routing::node_id node) const noexcept {
    return layout() == detail::layout::sentinels || layout() == detail::layout::link ||
           (uses_sentinel() && updater().asks(node));
}

stats engine::statistics() const noexcept {
    stats now = counted();
    now.commands += static_cast<std::uint64_t>(uncounted_);
    if (cache() != nullptr) now.commands += cache()->hits_of_readers();
    now.under_way = limits_.in_progress();
    now.waiting_for_room = limits_.waiting();
    return now;
}

void engine::introduce() {
    if (report().needs_monitor()) report().attach(monitor{weak_});
}

void engine::decide_layout(const detail::server_kind& servers) {
    // The router is not used before the layout is set, so it may have the map of the single server already.
    auto updater = servers.make_updater(*this);
    if (servers.layout == detail::layout::one_server) topology_.adopt_seeds();
    has_become_cluster_ = layout() == detail::layout::one_server;
    set_layout(servers.layout);
    if (!one_shard()) router().forget_topology();
    policy_ = retry_policy_of(settings(), servers.layout);
    topology_.replace_updater(std::move(updater));
    published_layout_ = servers.layout;
}

void engine::go_on_in_layout() noexcept {
    hooks::layout_decided(*this);
    order_.route_waiting_again();
    topology_.begin();
    limits_.layout_is_decided();
}

void engine::close() noexcept {
    turns_.start_staged();
    if (!begin_to_close()) return;
    updater().stop();
    gate_.stop();
    authentication().close();
    const error why = base::brief_error(errc::client_closed, "the client was closed");
    limits_.close(why);
    order_.stop_waiting_for_topology(why);
    topology_.missing(why);
    if (subscriptions_) subscriptions_->close(why);  // before their connections fail, which they would replace
    nodes_.fail_all(why);
    fences_.close();
    apart_.close();
    hooks::close(*this, why);
    exclusive_.close(why);
    turns_.stop();
    nodes_.clear();
    turns_.output().queue().clear();
    exclusive_.look_at_pops();
}

// This is the only thread in the child. Data that another thread may have been changing is not used again. Members that
// the functions of a closed client still use are reset.
void engine::became_inherited() noexcept {
    std::construct_at(&mutex());  // a thread that does not exist here may have locked it
    std::construct_at(&weak_->mutex);
    turns_.staged().inherit();
    if (inherited()) return;  // a child of the child
    inherit();
    limits_.inherit();
    turns_.inherit();
}

}  // namespace valkeyxx::clients
