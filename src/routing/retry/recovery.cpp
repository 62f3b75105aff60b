#include "routing/retry/recovery.hpp"

#include <algorithm>
#include <limits>

#include "command_core/table.hpp"
#include "routing/nodes/refusal.hpp"
#include "routing/retry/all_shards_option.hpp"
#include "routing/retry/program_error.hpp"
#include "routing/retry/repeat_rule.hpp"

namespace valkeyxx::routing {
namespace {

// A topology from before a migration leads to two redirects, and one from before several changes perhaps to three. If
// there are more, the nodes disagree about the slot, and it is useless to send the command again before they agree.
constexpr std::int32_t redirects_at_once = 4;

// A server closes a connection that sends more than its limit, or to which it would have to send more than its limit,
// and all commands on that connection are lost. It also closes connections for reasons that have nothing to do with a
// command. So a command only counts as the reason if it was on several such connections in a row, on which other
// commands were answered. A command above the lowest possible limit is suspected at once.
constexpr std::uint8_t cuts_of_a_suspect = 2;

// The reason is nearly always among the first commands without a reply. Only these become suspects, since each suspect
// takes a round trip of its own. Their number grows fourfold with each cut that a command has been spared.
constexpr std::size_t first_suspects = 16;

// A command that waits for the successor of a single server is released when the search ends. This is only a limit.
constexpr std::chrono::seconds longest_search{4};

bool tries_again(const retry_policy& policy, retry_on after) noexcept {
    return (policy.retries & after) == after;
}

// For a single server. A script may have run before one of its writes was refused, but the server is a replica all the
// same.
void seek_successor(redirect& said, const error_reply& reply, const router& routes, const retry_policy& policy) {
    const bool redirects = said.kind == rejection::redirect;
    // A replica without a link says MASTERDOWN to everything, if replica-serve-stale-data is off.
    const bool by_replica = redirects || reply.is_withheld || said.kind == rejection::master_down ||
                            read_program_error(reply.text, slot_count, true).kind == rejection::read_only;
    if (!by_replica || !reply.is_from_user) return;
    said.hides_redirect = reply.command.how == handling::once_script || runs_program(reply.command) ||
                          (reply.is_withheld &&
                           (reply.command.how == handling::transaction || reply.command.info->id == command_id::multi));
    if (reply.by != routes.primary(0)) return;
    said.by_replica = true;
    if (redirects && policy.max_redirects == 0) {  // The call fails, but the URL may lead to a successor.
        reply.demoted({.kind = rejection::read_only, .target = {}});
        return;
    }
    said.next = reply.demoted(said);
    // Until there is a successor, this is a server that refuses what needs the primary.
    if (redirects && said.next == successor::missing) said.kind = rejection::read_only;
}

}  // namespace

sequel after_refusal(attempt& tried, const error_reply& reply, router& routes, const retry_policy& policy) {
    if (!tried.omits_all_shards() && refuses_all_shards(reply.command, reply.request, reply.text))
        return {.next = tried.omit_all_shards(), .why = comeback::refused};
    redirect said = reply.is_withheld ? redirect{.kind = rejection::read_only, .target = {}}
                                      : read_error_of(reply.command, reply.text, policy.retries);
    if (reply.demoted) seek_successor(said, reply, routes, policy);
    const comeback why = said.kind == rejection::ask ? comeback::asked
                         : said.sends_on()           ? comeback::redirected
                                                     : comeback::refused;
    return {.next = tried.on_error(said, routes, policy), .why = why, .said = said};
}

sequel after_loss(attempt& tried, const lost_call& call, router& routes, retry_policy policy) {
    // Nothing has failed for a command that was not sent on a connection which was closed on purpose.
    if (call.is_on_purpose && !call.how.sent) policy.retries = policy.retries | retry_on::connection;
    loss how = call.how;
    const bool has_record = call.command.how == handling::once_script;
    how.overtaken = how.overtaken && !has_record;  // it may still look for its record
    how.on_its_way =
        !call.by_server && !has_record && !only_reads(call.command) && !is_repeated_by(call.repeat, call.command);
    step next = call.is_shut_out ? tried.on_shut_out(routes, policy) : tried.on_lost(how, routes, policy);
    next.own_reason = next.own_reason || (call.is_its_own && !call.how.sent);
    return {.next = next};
}

// --- the next step of the attempt ---

// The next command for the slot goes to the right node all the same.
step attempt::refuse_redirect(const redirect& r, router& routes) const {
    const bool moved = r.kind == rejection::moved;
    if (moved && r.target) {
        const node_id node = routes.named(*r.target, at_);
        if (node != no_node && node != at_ && routes.primary(r.slot) != node) routes.moved(r.slot, node);
    }
    return finish(verdict::refused, moved);
}

// The only node for the command has become a replica.
step attempt::refuse_replica(const router& routes) const noexcept {
    return finish(verdict::refused, routes.is_primary(at_));
}

step attempt::follow(bool ask, const endpoint* target, router& routes, const retry_policy& policy) {
    if (++so_far_.redirects > policy.max_redirects) return finish(verdict::too_many_redirects, true);
    if (target == nullptr) return back_off(true, routes, policy);
    const node_id node = routes.named(*target, at_);
    if (node == no_node) return back_off(true, routes, policy);
    // A replica redirects commands for slots that its shard does not serve. As a primary, the same node may well serve
    // them.
    if (!ask && node == at_ && !so_far_.reading)
        return back_off(true, routes, policy);  // it names itself: its view is changing, so the client waits
    // If the router knows this already, the command was sent before the change, or its keys were guessed.
    const bool news = !ask && routes.primary(subject_.slot) != node;
    if (news) routes.moved(subject_.slot, node);
    if (ask) routes.note_importing(node);
    so_far_.reading = false;
    so_far_.in_loop = so_far_.redirects > redirects_at_once;
    if (so_far_.in_loop) return back_off(true, routes, policy);
    at_ = node;
    step s = sent_to(node);
    s.asking = so_far_.asking = ask;
    s.refresh = news;
    return s;
}

// The server has become a replica: a failover without a cluster. The command goes on when the client has checked the
// successor, and that is no retry.
step attempt::redirected(const redirect& said, router& routes, const retry_policy& policy) {
    if (!policy.follow_redirect) return back_off(true, routes, policy);
    if (++so_far_.redirects > policy.max_redirects) return finish(verdict::too_many_redirects, true);
    if (said.next == successor::sought) {
        return {.act = action::wait,
                .node = said.target ? routes.named(*said.target, at_) : no_node,
                .delay = longest_search};
    }
    if (so_far_.redirects > redirects_at_once) return back_off(true, routes, policy);
    return sent_to(at_ = routes.primary(0));
}

step attempt::on_error(const redirect& r, router& routes, const retry_policy& policy) {
    so_far_.split = r.kind == rejection::try_again;
    so_far_.refused = scope_of(r.kind, {}) != refusal_scope::none;
    so_far_.needs_primary = r.by_replica;
    so_far_.refused_credentials = false;
    if (policy.one_server && r.by_cluster()) {
        return finish(verdict::of_a_cluster);
    }
    if (r.kind == rejection::no_script && subject_.has_script) {
        if (so_far_.whole) return finish(verdict::reply);  // this error comes from the script itself
        // The scripts were flushed. The command did not run, and the node has no problem.
        if (++so_far_.retries > policy.max_retries) return finish(verdict::exhausted);
        step s = sent_the_same_way();
        s.lost_script = true;
        return s;
    }
    // A replica does not get scripts from its primary, and SCRIPT LOAD may not have reached it.
    if (r.kind == rejection::no_script && so_far_.reading && !subject_.apart &&
        routes.primary(subject_.slot) != no_node) {
        so_far_.reading = false;
        return sent_to(at_ = routes.primary(subject_.slot));
    }
    if (r.kind == rejection::none) return finish(verdict::reply);
    if (so_far_.from_now && r.kind == rejection::redirect) return refuse_replica(routes);
    if (so_far_.from_now) return r.by_cluster() ? refuse_redirect(r, routes) : finish(verdict::refused, true);
    if (subject_.pinned != no_node && r.kind == rejection::redirect) return refuse_replica(routes);
    const bool has_retry = tries_again(policy, retry_needs(r.kind)) && so_far_.retries < policy.max_retries;
    if (r.kind == rejection::read_only && r.hides_redirect && r.next != successor::missing && !has_retry &&
        policy.max_redirects != 0 && subject_.pinned == no_node) {
        so_far_.needs_successor = r.next == successor::sought;
        so_far_.refused = so_far_.straight = false;
        return redirected(r, routes, policy);
    }
    if (subject_.pinned != no_node || !tries_again(policy, retry_needs(r.kind))) return finish(verdict::refused);
    switch (r.kind) {
        case rejection::none:
        case rejection::no_script:
            return finish(verdict::refused);
        case rejection::moved:
        case rejection::ask:
            if (subject_.shard != no_node) return finish(verdict::refused, true);  // it is not routed by its keys
            if (subject_.no_redirects) return refuse_redirect(r, routes);
            if (r.target) {
                // Nearly always, this is the known slot. If the keys were guessed, the server knows better.
                subject_.route = key_route::slot;
                subject_.slot = r.slot;
            }
            return follow(r.kind == rejection::ask, r.target ? &*r.target : nullptr, routes, policy);
        // A migration has split the keys of the command, which is temporary. The earlier redirects do not count: during
        // a migration, each attempt follows the same ASK again.
        case rejection::try_again: {
            so_far_.redirects = 0;
            step s = back_off(false, routes, policy);
            s.own_reason = true;  // commands with one key continue during the migration
            return s;
        }
        // The node is still loading its data, or runs a long script, which is temporary, too.
        case rejection::loading:
        case rejection::busy:
            so_far_.redirects = 0;
            if (so_far_.reading) return read_elsewhere(routes, policy);
            return back_off(false, routes, policy, policy.max_slow_delay);
        case rejection::no_replicas:
        case rejection::no_resources:
            so_far_.redirects = 0;
            return back_off(false, routes, policy, policy.max_slow_delay);
        case rejection::redirect:
            return redirected(r, routes, policy);
        // The topology is older than a failover, or a failover is in progress.
        case rejection::unblocked:
        case rejection::cluster_down:
        case rejection::master_down:
        case rejection::read_only:
            so_far_.redirects = 0;
            if (so_far_.reading) return read_elsewhere(routes, policy);
            return back_off(true, routes, policy);
    }
    return finish(verdict::reply);
}

bool attempt::note_cut(const loss& how) noexcept {
    if (how.no_way) {  // the server was shutting down, or is still down
        so_far_.cuts = 0;
        so_far_.apart = false;
    }
    const bool is_far_back = how.behind >> (2U * so_far_.spared) >= first_suspects;
    if (how.cut_off && how.served && is_far_back && how.bytes < least_request_limit) {
        ++so_far_.spared;
    } else if (how.cut_off && how.served) {
        if (!ends_connections()) ++so_far_.cuts;  // a persistent command may go on for very long
        so_far_.apart = so_far_.cuts >= (how.bytes >= least_request_limit ? 1 : cuts_of_a_suspect);
    } else if (how.cut_off) {  // possibly by a proxy that has no server
        so_far_.cuts = 1;
        so_far_.apart = false;
    }
    if (so_far_.apart) so_far_.straight = false;
    return ends_connections();
}

bool attempt::may_go_elsewhere(const retry_policy& policy) const noexcept {
    return subject_.pinned == no_node && subject_.repeatable && so_far_.retries < policy.max_retries &&
           tries_again(policy, retry_on::connection);
}

step attempt::on_lost(const loss& how, router& routes, const retry_policy& policy) {
    so_far_.may_have_run = so_far_.may_have_run || how.sent;
    so_far_.split = so_far_.refused = false;
    const bool to_blame = note_cut(how);
    if (how.sent && (!subject_.repeatable || how.overtaken)) return finish(verdict::lost);
    if (to_blame && !subject_.persistent) return finish(verdict::ends_connections);
    if (subject_.pinned != no_node) return finish(how.sent ? verdict::lost : verdict::nowhere);
    if (how.by_client && !how.sent) {
        // The node is as good as before, also as the default node.
        if (subject_.route == key_route::any)
            return {.act = action::wait, .refresh = true, .delay = policy.first_delay};
        --so_far_.retries;  // nothing has failed, so the next attempt is no retry
    }
    if (!tries_again(policy, retry_on::connection)) return finish(how.sent ? verdict::lost : verdict::exhausted);
    so_far_.redirects = 0;
    if (so_far_.reading) return read_elsewhere(routes, policy);
    // The previous node has refused the credentials, and this one cannot be reached.
    if (!how.sent && was_shut_out() && all_have_been_tried(routes)) return finish(verdict::shut_out, true);
    step s = back_off(true, routes, policy);
    s.late = s.act == action::wait && how.sent && how.on_its_way;
    return s;
}

// Tries the other nodes that may run the command, once each: the one that serves the slot now, or any other node for a
// command without a slot.
step attempt::on_shut_out(router& routes, const retry_policy& policy) {
    if (subject_.pinned != no_node) return finish(verdict::shut_out);
    if (so_far_.reading) return read_elsewhere(routes, policy);
    node_id next = no_node;
    if (subject_.shard != no_node) {
        next = routes.head_of(subject_.shard);
    } else if (has_slot()) {
        next = routes.primary(subject_.slot);
    } else {
        routes.replace_default_node(at_);
        next = subject_.by_channel ? routes.publisher_for(subject_.slot) : routes.default_node();
    }
    so_far_.refused_credentials = true;
    if (all_have_been_tried(routes) || next == at_) return finish(verdict::shut_out);
    step s = back_off(false, routes, policy);
    s.own_reason = true;
    return s;
}

// Counts one more refusal.
bool attempt::all_have_been_tried(const router& routes) {
    // If one of several nodes takes the commands (sentinels), each of the others may be the next one.
    const auto heads = routes.primaries().size();
    const bool anywhere = subject_.shard == no_node && !has_slot() && heads > 1;
    const auto candidates = anywhere ? heads : routes.members().size();
    return ++so_far_.shut_out >= std::min<std::size_t>(candidates, std::numeric_limits<std::uint8_t>::max());
}

}  // namespace valkeyxx::routing
