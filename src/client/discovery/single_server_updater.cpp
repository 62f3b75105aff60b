#include "client/discovery/single_server_updater.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "client/discovery/become_cluster.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "command_core/keys.hpp"
#include "protocol/run_id_memory.hpp"
#include "routing/reads/primary_rule.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/program_error.hpp"
#include "topology/node_facts.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using sign = topology::primary_search::sign;
using server_role = topology::primary_search::role;

constexpr std::chrono::seconds pause_after_refusal{55};  // each one is an entry in the ACL LOG
constexpr io::time_point no_time = io::time_point::max();

std::string server_of(const connection& c) {
    return c.greeting().sure_run_id();
}

// Of the shared connection, or else of any other that is open.
std::string server_at(engine& e, routing::node_id node) {
    if (e.open_connections(node) == 0) return {};
    const connection* const open = first_connection_to(e, node, [](const connection& c) {
        return c.ready() && !c.reading() && (c.is_common() || !server_of(c).empty());
    });
    return open != nullptr ? server_of(*open) : std::string{};
}

// One that the user may probably read. Of a transaction, only the first command counts.
std::string first_key_of(const request& r) {
    const auto words = routing::words_of(r.bytes(), r.facts().how == handling::transaction ? 1 : 0);
    const listed_command* const info = routing::listed(words);
    std::vector<std::uint32_t> keys;
    const bool has_key = info != nullptr && find_keys(*info, words, keys) == key_search::found && !keys.empty();
    return has_key ? std::string{words[keys.front()]} : std::string{};
}

}  // namespace

single_server_updater::single_server_updater(engine& e)
    : engine_{e},
      replicas_{e},
      search_{e.settings().seeds.size(), e.settings().replicas.size()},
      staying_{e, search_, [this] { doubt({.what = sign::listeners_behind}); }} {}

routing::node_id single_server_updater::primary() const noexcept {
    return engine_.router().primary(0);
}

auto single_server_updater::address_of(const endpoint& told, routing::node_id by) -> search::address {
    const routing::node_id node = engine_.router().named(told, by);
    return node == routing::no_node ? search::no_address : engine_.router().address_of(node);
}

io::clock::duration single_server_updater::patience() const noexcept {
    return std::min<io::clock::duration>(engine_.settings().connect_timeout, longest_question);
}

std::string single_server_updater::problem() const {
    return search_.has_failed(search::no_address, io::clock::now()) ? problem_ : std::string{};
}

void single_server_updater::stop() noexcept {
    replicas_.stop();
    staying_.stop();
    timer_queue::remove(*this);
}

bool single_server_updater::is_over() const noexcept {
    return engine_.closed() || !engine_.one_shard();
}

// Only the server in the URL counts, and not one that it has named, or that the client reads from.
bool single_server_updater::met_cluster(connection& on) {
    if (is_over() || engine_.router().address_of(on.node()) != engine_.topology().first_seed()) return false;
    become_cluster(engine_, on);
    return true;
}

void single_server_updater::began_at_replica(const connection& c) noexcept {
    is_at_named_replica_ = true;
    named_replica_redirects_ = c.role().takes_redirects();
    engine_.router().begin_at_replica(c.node());
    if (engine_.settings().reads != read_from::primary || engine_.connect_state_of(c.node()).in_cluster == true) return;
    engine_.report().warn("url_names_replica", errc::invalid_argument,
                          "the URL leads to a replica, so reads go to its primary or fail: to read from this server, "
                          "set read_from=prefer_replica",
                          &c.at());
}

// A user who names a replica has chosen where to publish and listen. But notifications come from the primary, if the
// replica would send a read there, too.
bool single_server_updater::means_replica() const noexcept {
    const subscription_service* const messages = engine_.subscriptions();
    const bool follows = named_replica_redirects_ && engine_.settings().reads == read_from::primary;
    return is_at_named_replica_ && !(follows && messages != nullptr && messages->has_notifications());
}

// --- signs ---

routing::successor single_server_updater::refused(connection& on, const routing::redirect& said, const request& r) {
    const bool redirects = said.kind == routing::rejection::redirect;
    const search::address named = redirects && said.target ? address_of(*said.target, on.node()) : search::no_address;
    if (!redirects) refused_key_ = said.hides_redirect ? std::optional{first_key_of(r)} : std::nullopt;
    on.role().doubt();
    if (connection* const shared = engine_.nodes().shared_connection(on.node())) shared->role().doubt();
    // The search does not reach it, and it may be the only connection at a wrong server.
    const auto now = io::clock::now();
    const bool keeps_refusing = engine_.router().status(on.node()).has_refused_for_long(now);
    if (!redirects && on.exclusive() && (!keeps_refusing || topology::has_expired(on.ready_at(), now))) on.renew();
    // The question whether the server redirects needs the shared connection, which confirmed writes do not open.
    if (refused_key_ && !redirects && on.exclusive() && !is_over()) engine_.nodes().connection_to(primary()).open();
    const bool has_failed = search_.has_failed(named, now);
    has_waiting_calls_ = has_waiting_calls_ || !has_failed;
    doubt({.what = redirects ? sign::redirect : sign::read_only, .run_id = server_of(on), .named = named});
    return has_failed ? routing::successor::missing : routing::successor::sought;
}

// At an address of the URL, the question about a silent connection already shows where the URL leads.
//
// Each connection that begins, ends or stays silent leads here. So if there are many, they are searched only now and
// then.
void single_server_updater::primary_down(routing::node_id node, io::time_point now) {
    constexpr std::uint32_t few_connections = 32;
    constexpr std::chrono::milliseconds between_searches{100};
    if (node != primary() || engine_.open_connections(node) == 0) return;
    owes_silence_search_ = engine_.open_connections(node) > few_connections && now < next_silence_search_;
    if (owes_silence_search_) return schedule();
    next_silence_search_ = now + between_searches;
    const bool is_learned = search_.is_learned(engine_.router().address_of(node));
    const connection* const silent = first_connection_to(engine_, node, [&](const connection& c) {
        if (!c.ready() || !c.suspected() || c.reading() || c.is_for_probes()) return false;
        const std::string server = server_of(c);
        return !server.empty() && (is_learned || protocol::are_different_servers(server, newest_run_id_));
    });
    if (silent != nullptr) doubt({.what = sign::silence, .run_id = server_of(*silent)});
}

void single_server_updater::unreachable(routing::node_id node) {
    if (node == primary()) doubt({.what = sign::unreachable, .run_id = server_at(engine_, node)});
}

void single_server_updater::disconnected(routing::node_id node) {
    routing::router& router = engine_.router();
    if (is_over()) return;
    staying_.disconnected(node);
    if (!search_.is_learned(router.address_of(node))) return;
    if (node == primary()) return doubt({.what = sign::lost, .run_id = server_at(engine_, node)});
    if (!router.is_replica(node)) return;
    router.forget_replica(node);
    engine_.topology().edited();
}

void single_server_updater::connected(const connection& c) {
    if (c.node() != primary() || c.reading()) return;
    if (server_of(c) != newest_run_id_) next_silence_search_ = io::clock::now();
    newest_run_id_ = server_of(c);
    const connection* const shared = engine_.nodes().shared_connection(c.node());
    const bool has_moved =
        shared != nullptr && shared->ready() && protocol::are_different_servers(server_of(*shared), newest_run_id_);
    if (has_moved && !means_replica()) check(c.node(), topology::reliance::listening);
    primary_down(c.node(), io::clock::now());
}

void single_server_updater::listens_at_replica(const connection& link) {
    if (link.node() == engine_.router().former_with_listeners()) {
        staying_.check_soon();
    } else if (link.node() == primary() && !means_replica()) {
        doubt({.what = sign::replica, .run_id = server_of(link)});
    }
}

void single_server_updater::relies_on(routing::node_id node, topology::reliance how) {
    const auto now = io::clock::now();
    if (!pace_) pace_.emplace(now);
    const bool publishes = how == topology::reliance::publishing;
    if (node != primary() || (means_replica() && !publishes)) return;
    if (publishes && for_next_message_) {
        // Not before this call: a synchronous client would not hear the answers before its next one.
        doubt(*std::exchange(for_next_message_, std::nullopt));
        if (search_.is_running())
            hold(engine_.is_synchronous() ? patience() : io::clock::duration{engine_.settings().suspect_after});
    } else if (pace_->takes(how, now)) {
        check(node, how);
    }
}

// The question precedes the user's command on the shared connection, so a synchronous call reads its answer, too.
void single_server_updater::check(routing::node_id node, topology::reliance how) {
    if (is_over() || (check_ && !check_->idle())) return;
    const connection& shared = engine_.nodes().connection_to(node);
    const bool has_hello = shared.ready() && shared.protocol() == 3;
    check_.emplace(engine_, node, routing::query_of(has_hello ? routing::question::hello : routing::question::role),
                   [this, how](const result<reply_view>& answer) { checked(how, answer); });
    check_->ask(io::clock::now() + patience());
}

void single_server_updater::checked(topology::reliance how, const result<reply_view>& answer) {
    if (routing::is_declined(routing::outcome_of(answer))) pace_.emplace(io::clock::now() + pause_after_refusal);
    if (!answer || !topology::says_replica(*answer) || check_->node() != primary()) return;
    search::evidence found{.what = sign::replica, .run_id = server_of(check_->answered_on())};
    if (how == topology::reliance::publishing) {
        for_next_message_ = std::move(found);
    } else {
        doubt(std::move(found));
    }
}

// --- the search ---

void single_server_updater::doubt(search::evidence found) {
    if (is_over()) return;
    const auto now = io::clock::now();
    ask(search_.doubt(std::move(found), now));
    if (now >= search_.due()) begin_search();
    schedule();
}

void single_server_updater::begin_search() {
    const routing::node_id node = primary();
    has_rested_ = was_interrupted_ = false;
    const connection* const shared = engine_.nodes().shared_connection(node);
    const bool is_opened_for_it = refused_key_ && shared != nullptr && shared->connecting();
    ask(search_.begin({.primary = engine_.router().address_of(node),
                       .is_connected = engine_.open_connections(node) != 0,
                       .can_ask = engine_.nodes().connected(node, false) || is_opened_for_it,
                       .means_replica = means_replica(),
                       .follows_redirects = engine_.settings().max_redirects != 0}));
    if (search_.holds_calls()) hold(engine_.settings().suspect_after);
}

void single_server_updater::ask(std::span<const search::address> all) {
    const auto is_unused = [this](routing::node_id node) {
        const auto is_for_it = [node](const question& q) { return q.query && q.query->node() == node; };
        const auto is_open = [](const connection& c) { return c.ready() || c.connecting(); };
        return node != engine_.router().former_with_listeners() && std::ranges::none_of(questions_, is_for_it) &&
               first_connection_to(engine_, node, is_open) == nullptr;
    };
    const auto now = io::clock::now();
    if (!all.empty()) engine_.timers().add(*this, now);  // for is_stuck()
    for (const search::address at : all) {
        const bool is_present = at == search::present_server;
        const routing::node_id node = is_present ? primary() : engine_.router().spare_at(at, is_unused);
        // Servers answer a script without flags with READONLY, and only a command with REDIRECT. The user may lack the
        // right to any other key than that of the script.
        const bool asks_by_read =
            is_present && refused_key_ && !refused_key_->empty() && !routing::reads_at_named_server(engine_.settings());
        auto what =
            asks_by_read ? routing::query_for_redirect(*refused_key_) : routing::query_of(routing::question::role);
        question& q = questions_.emplace_back();
        q.at = at;
        q.query.emplace(engine_, node, std::move(what),
                        [this, &q](const result<reply_view>& answer) { answered(q, answer); });
        q.query->ask(now + patience() + (is_present ? time_span{} : engine_.settings().connect_timeout));
    }
}

// There was no memory for a question or its answer.
bool single_server_updater::is_stuck() const noexcept {
    const auto is_open = [](const question& q) { return q.is_wanted && q.query && !q.query->idle(); };
    return search_.is_running() && !search_.is_over() && std::ranges::none_of(questions_, is_open);
}

void single_server_updater::answered(question& q, const result<reply_view>& answer) {
    if (is_over()) return;
    const auto now = io::clock::now();
    engine_.timers().add(*this, now);  // The rest follows when no connection is on the stack.
    if (!q.is_wanted) return;
    // Between the calls of a synchronous client, a question makes no progress.
    const bool is_late = !answer && (answer.error() == errc::timed_out || answer.error() == errc::cannot_connect);
    was_interrupted_ = was_interrupted_ || (is_late && has_rested_ && engine_.is_synchronous());

    search::answer said{.at = q.at};
    const routing::query_outcome outcome = routing::outcome_of(answer);
    connection* const on = q.query->wire.on;  // nullptr: the question was withheld
    const bool is_redirect = !answer && answer.error().server_code() == "REDIRECT";
    if (const auto role = answer ? topology::read_role(*answer) : std::nullopt) {
        said.role = role->primary ? server_role::primary : server_role::replica;
        // In these cases, the refused command could not draw a REDIRECT.
        said.redirects = on != nullptr && on->role().takes_redirects() &&
                         (refused_key_.has_value() || routing::reads_at_named_server(engine_.settings()));
        if (!role->primary) said.follows = address_of(role->follows, q.query->node());
    } else if (is_redirect) {
        said.role = server_role::replica;
        said.redirects = true;
        if (const auto named = routing::read_redirect(answer.error().text()).target)
            said.follows = address_of(*named, q.query->node());
    } else if (routing::is_declined(outcome) && q.query->facts().info->id == command_id::role &&
               (on == nullptr || on->protocol() != 3 || on->greeting().at_replica() ||
                q.at == search::present_server)) {
        // A REDIRECT tells the same as ROLE.
        return q.query->ask(routing::query_for_redirect(refused_key_.value_or("")),
                            now + patience() + engine_.settings().connect_timeout);
    } else if (on != nullptr && (answer || routing::is_declined(outcome))) {
        said.role = on->greeting().at_replica() ? server_role::replica : server_role::primary;
    }
    if (said.role != server_role::no_answer && on != nullptr) said.run_id = server_of(*on);
    if (said.role == server_role::no_answer && q.at != search::present_server && search_.is_learned(q.at)) {
        problem_ = "the server names " + engine_.router().at(q.at).text() +
                   " as its primary, which does not answer: " + answer.error().text();
    }
    // Other addresses of its name are tried first.
    if (said.role == server_role::replica && on != nullptr && q.at != search::present_server) on->avoid_address();
    ask(search_.answered(std::move(said)));
    if (search_.waits_in_vain()) held_until_ = std::min(held_until_, now);
}

void single_server_updater::end_search(io::time_point now) {
    const search::outcome found = search_.finish(now, engine_.router().random());
    const auto is_successor = [&](const question& q) { return q.is_wanted && q.at == found.successor; };
    const auto successor = std::find_if(questions_.rbegin(), questions_.rend(), is_successor);  // the last answer
    if (found.url_has_primary) staying_.release();
    for (question& q : questions_) q.is_wanted = false;
    held_until_ = now;
    if (successor != questions_.rend()) change_to(*successor, found);
    if (found.renews) {
        leave_server(engine_, primary(), error{errc::client_closed, "its address may lead to another server now"},
                     [](const connection& c) { return c.is_common(); });
    }
}

// Questions of earlier searches are left to end by themselves.
void single_server_updater::drop_questions() {
    for (auto q = questions_.begin(); q != questions_.end() && !is_over();) {
        const bool is_done = !q->is_wanted && (!q->query || q->query->idle());
        connection* const own = is_done && q->query && q->at != search::present_server
                                    ? engine_.nodes().shared_connection(q->query->node())
                                    : nullptr;
        if (own != nullptr && own->backlog() == 0 && !engine_.nodes().needed(*own)) {
            own->unused() ? own->close() : own->fail(error{errc::client_closed, "its question has had no reply"});
        }
        q = is_done ? questions_.erase(q) : std::next(q);
    }
}

// --- the change ---

void single_server_updater::change_to(const question& successor, const search::outcome& found) {
    routing::router& router = engine_.router();
    const routing::node_id former = primary();
    const routing::node_id next = successor.query->node();
    const bool is_down = found.cause == sign::silence || found.cause == sign::lost || found.cause == sign::unreachable;
    const error why{errc::client_closed, "another server has taken over as the primary"};
    if (found.cause != sign::redirect) {
        engine_.report().tell(
            &observer::happened,
            {.name = "wrong_node", .level = log_level::warning, .node = &router.at(former), .why = &why});
    }
    const connection* const checked = engine_.nodes().shared_connection(next);
    newest_run_id_ = checked != nullptr ? server_of(*checked) : std::string{};
    const auto old_ones = connections_to(engine_, former);
    place_subscriptions(old_ones, !is_down && !found.url_has_primary);

    if (engine_.report().active()) engine_.report().assume_topology(engine_.topology().current());
    engine_.fences().server_is_at(next, newest_run_id_);
    router.replace_primary(next);
    is_changing_ = true;
    if (is_down && search_.is_learned(router.address_of(former))) router.forget_replica(former);
    is_at_named_replica_ = false;
    for_next_message_.reset();
    problem_.clear();
    for (const auto& c : old_ones) {
        if (c->reading() || is_over()) continue;
        if (c->ready() && protocol::are_different_servers(server_of(*c), newest_run_id_)) c->supersede();
        c->give_back(why);
    }
}

void single_server_updater::place_subscriptions(std::span<const std::shared_ptr<connection>> at_former, bool may_stay) {
    for (const auto& c : at_former) {
        if (!c->ready() || !c->has_subscriptions() || c->suspected()) continue;
        const bool has_arrived = !newest_run_id_.empty() && server_of(*c) == newest_run_id_;
        if (has_arrived || may_stay) return staying_.stay_at(c->node(), has_arrived);
    }
}

// --- the timer ---

void single_server_updater::hold(io::clock::duration limit) {
    // A question that still waits in the connection would be held with the calls.
    const auto is_unsent = [](const question& q) {
        return q.is_wanted && q.at == search::present_server && q.query && q.query->under_way() &&
               q.query->where() != request::place::in_flight;
    };
    if (std::ranges::any_of(questions_, is_unsent)) return;
    if (engine_.nodes().held() == routing::no_node) engine_.nodes().hold(primary());
    held_until_ = io::clock::now() + limit;
    schedule();
}

void single_server_updater::schedule() {
    if (is_over()) return;
    auto next = search_.is_over() ? io::clock::now() : std::min(search_.due(), held_until_);
    if (owes_silence_search_) next = std::min(next, next_silence_search_);
    if (next != no_time && (!scheduled() || next < due())) engine_.timers().add(*this, next);
}

void single_server_updater::on_due(io::time_point now) {
    bool has_ended = false;
    const bool begins_again = std::exchange(was_interrupted_, false) && !is_second_try_ && !search_.has_successor();
    if (search_.is_running() && (begins_again || is_stuck())) {
        search_.interrupt();
        is_second_try_ = true;
        for (question& q : questions_) q.is_wanted = false;
    } else if (search_.is_over()) {
        end_search(now);
        has_ended = true;
        is_second_try_ = false;
    }
    if (is_changing_) engine_.topology().changed();
    is_changing_ = false;
    drop_questions();
    if (is_over()) return;
    if (now >= held_until_) {
        held_until_ = no_time;
        engine_.nodes().end_hold();
    }
    if (has_ended && std::exchange(has_waiting_calls_, false)) engine_.order().release_all();
    if (now >= next_silence_search_ && std::exchange(owes_silence_search_, false)) primary_down(primary(), now);
    if (!is_over() && now >= search_.due()) begin_search();
    schedule();
}

}  // namespace valkeyxx::clients
