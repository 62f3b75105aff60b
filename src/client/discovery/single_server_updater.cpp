#include "client/discovery/single_server_updater.hpp"

#include <algorithm>
#include <utility>

#include "client/discovery/pass_on.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

constexpr std::chrono::seconds pause_after_refusal{55};  // each one is an entry in the ACL LOG
constexpr std::string_view may_lead_elsewhere = "its address may lead to another server now";

}  // namespace

// The addresses of the URL are the first nodes of the first topology.
bool single_server_updater::is_from_redirect(routing::node_id node) const noexcept {
    return node >= engine_.settings().seeds.size() + engine_.settings().replicas.size();
}

// If the URL has led to a replica from the start, the user is taken to mean it.
bool single_server_updater::stays_at(routing::node_id node) const noexcept {
    const routing::router& router = engine_.router();
    return engine_.closed() || node != router.primary(0) || (began_at_replica_ && !is_from_redirect(node));
}

// Then only a server that says it is a primary takes the place of another: the client must not lose its replica.
bool single_server_updater::reads_where_named() const noexcept {
    return engine_.router().only_reader() != routing::no_node;
}

io::clock::duration single_server_updater::patience() const noexcept {
    return std::min<io::clock::duration>(engine_.settings().connect_timeout, longest_question);
}

void single_server_updater::stop() noexcept {
    replicas_.stop();
    timer_queue::remove(*this);
}

// --- the server cannot be reached ---

// The one before may be the primary again, or name another.
void single_server_updater::unreachable(routing::node_id node) {
    const routing::router& router = engine_.router();
    if (reads_where_named() || node != router.primary(0)) return;
    // A replica that is taken for the primary may answer reads with old data. Only the seed is tried again.
    const routing::node_id seed = 0;
    const routing::node_id last = question_ && unreachable_ == node ? question_->node() : node;
    const routing::node_id next = engine_.settings().replicas.empty() ? next_after(engine_, last) : seed;
    if (next == routing::no_node || next == node || (question_ && question_->under_way())) return;
    unreachable_ = node;
    question_.emplace(engine_, static_cast<role_probe::owner&>(*this), next, false);
    question_->ask(io::clock::now(), patience());
}

// If the other server is silent too, or still follows this one, going there would only end the calls and subscriptions
// that wait for this one.
void single_server_updater::role_told(role_probe& by, const std::optional<topology::role_facts>& role) {
    routing::router& router = engine_.router();
    if (role && !role->primary && router.named(role->follows, by.node()) == unreachable_) return;
    if (router.primary(0) != unreachable_ || !router.promoted(by.node())) return;
    forget_if_unusable(unreachable_);
    // They may lead to the former primary, which would send the client to the same address again.
    leave_server(engine_, by.node(), error{errc::client_closed, std::string{may_lead_elsewhere}},
                 [](const connection& c) { return c.exclusive() || c.is_listener_only(); });
    engine_.topology().changed();
}

// An address that has worked once is kept as that of a replica, and is tried when the others do not answer.
void single_server_updater::forget_if_unusable(routing::node_id node) {
    if (is_from_redirect(node) && engine_.tally(node).most == 0) engine_.router().forget_replica(node);
}

// --- reasons to ask the URL ---

// Any server may have got the address meanwhile, so commands wait for the answer.
void single_server_updater::disconnected(routing::node_id node) {
    if (is_from_redirect(node) && ask_url(node, reason::disconnected)) hold(node, engine_.settings().suspect_after);
}

void single_server_updater::relies_on(routing::node_id node, topology::reliance how) {
    const auto now = io::clock::now();
    if (!pace_) pace_.emplace(now);
    if (stays_at(node) || reads_where_named()) return;
    if (how == topology::reliance::publishing && std::exchange(demoted_, routing::no_node) == node) {
        // Not before this call: a synchronous client would not hear the answer before its next one.
        const io::clock::duration limit = engine_.has_waiters() ? patience() : engine_.settings().suspect_after;
        if (ask_url(node, reason::publishing)) hold(node, limit);
    } else if ((!check_ || check_->idle()) && pace_->takes(how, now)) {
        check(node, how);
    }
}

// The question precedes the user's command on the shared connection, so a synchronous call reads its answer, too.
void single_server_updater::check(routing::node_id node, topology::reliance how) {
    const connection& shared = engine_.nodes().connection_to(node);
    const bool has_hello = shared.ready() && shared.protocol() == 3;
    const auto answered = [this, node, how](const result<reply_view>& answer) {
        if (routing::is_declined(routing::outcome_of(answer))) pace_.emplace(io::clock::now() + pause_after_refusal);
        if (!answer) return;
        if (!topology::says_replica(*answer)) return replica_since_.reset();
        if (!replica_since_) replica_since_ = io::clock::now();
        if (how == topology::reliance::publishing) {
            demoted_ = node;
        } else {
            ask_url(node, reason::listening);
        }
    };
    check_.emplace(engine_, node, routing::query_of(has_hello ? routing::question::hello : routing::question::role),
                   answered);
    check_->ask(io::clock::now() + patience());
}

// --- where the URL leads ---

// Returns whether the answer is awaited.
bool single_server_updater::ask_url(routing::node_id doubted, reason why) {
    const auto now = io::clock::now();
    const bool is_at_work = (search_ && !search_->idle()) || (named_ && !named_->idle()) || is_over_;
    if (reads_where_named() && why != reason::disconnected) return false;
    if (stays_at(doubted) || is_at_work || (search_ && !topology::has_expired(searched_at_, now))) return false;
    searched_at_ = now;
    doubted_ = doubted;
    why_ = why;
    const auto seeds = std::min(engine_.settings().seeds.size(), engine_.router().known_nodes());
    ask(search_, static_cast<routing::node_id>(searches_++ % seeds));
    return busy();
}

// On a new connection for probes.
void single_server_updater::ask(std::optional<internal_query>& question, routing::node_id whom) {
    leave_server(engine_, whom, error{errc::client_closed, std::string{may_lead_elsewhere}},
                 [](const connection& c) { return c.is_for_probes() && c.unused(); });
    auto command = routing::on_own_connection(routing::query_of(routing::question::role));
    question.emplace(engine_, whom, std::move(command), [this, &question](const result<reply_view>& answer) {
        if (engine_.closed()) return;
        found(*question, answer);
        if (busy()) return;
        is_over_ = true;
        engine_.timers().add(*this, io::clock::now());  // not now, since connections are on the stack
    });
    question->ask(io::clock::now() + patience());
}

// If the URL leads to a replica, a publisher goes on to its primary. A subscriber gets more messages at the replica.
void single_server_updater::found(const internal_query& by, const result<reply_view>& answer) {
    // Between the calls of a synchronous client, a question makes no progress.
    asks_again_ = !answer && answer.error() == errc::timed_out && engine_.has_waiters() && &by == &*search_;
    if (!routing::has_reply(routing::outcome_of(answer))) return;
    connection* const on = by.wire.on;  // nullptr: the question was withheld
    const auto role = answer ? topology::read_role(*answer) : std::nullopt;
    if (role ? role->primary : on != nullptr && on->protocol() == 3 && !on->greeting().at_replica()) {
        better_ = by.node();
        return;
    }
    if (on != nullptr) on->renew();  // other addresses of its name are tried first
    if (&by != &*search_ || why_ == reason::listening) return;
    const routing::node_id named = role ? engine_.router().named(role->follows, by.node()) : routing::no_node;
    if (named == doubted_ || named == by.node()) return;
    if (!reads_where_named()) {
        if (why_ == reason::disconnected) better_ = by.node();  // unless there is a better one, its REDIRECT leads on
        wants_redirect_ = named == routing::no_node;
    }
    if (named != routing::no_node) ask(named_, named);
}

void single_server_updater::on_due(io::time_point now) {
    if (std::exchange(is_over_, false)) {
        const routing::node_id better = std::exchange(better_, routing::no_node);
        if (better != routing::no_node && !stays_at(doubted_)) move_to(better);
        if (asks_again_ && why_ == reason::disconnected && !engine_.nodes().connected(doubted_, false))
            ask_url(doubted_, why_);
        if (std::exchange(wants_redirect_, false) && (!redirect_ || redirect_->idle())) {
            // The user may not run ROLE. The router learns from the REDIRECT.
            redirect_.emplace(engine_, routing::no_node, routing::query_for_redirect(), internal_query::handler{});
            redirect_->ask(now + patience());
        }
    }
    engine_.nodes().end_hold();
}

void single_server_updater::move_to(routing::node_id primary) {
    routing::router& router = engine_.router();
    const error why{errc::client_closed, "the server is no longer the primary that the URL leads to"};
    engine_.report().tell(
        &observer::happened,
        {.name = "wrong_node", .level = log_level::warning, .node = &router.at(doubted_), .why = &why});
    router.replace_primary(primary);
    engine_.preparer().review_reader();
    demoted_ = routing::no_node;
    forget_if_unusable(doubted_);
    // Older connections to an address may lead to the former primary. A publisher may have known for long that this
    // is a replica, and a subscriber may have reached the new primary since.
    leave_server(engine_, primary, why, [this](const connection& c) {
        const bool has_moved = why_ == reason::publishing && c.is_listener_only() && replica_since_ &&
                               c.ready_at() > *replica_since_ && c.protocol() == 3 && !c.greeting().at_replica();
        return c.ready_at() < searched_at_ && !has_moved;
    });
    replica_since_.reset();
    if (primary != doubted_) leave_server(engine_, doubted_, why, [](const connection& c) { return !c.reading(); });
    engine_.topology().changed();
}

void single_server_updater::hold(routing::node_id node, io::clock::duration limit) {
    engine_.nodes().end_hold();
    engine_.nodes().hold(node);
    engine_.timers().add(*this, io::clock::now() + limit);
}

}  // namespace valkeyxx::clients
