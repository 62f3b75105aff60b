#include "client/engine/requests/request_preparer.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <new>
#include <utility>
#include <vector>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/exclusive/call_leases.hpp"
#include "client/engine/order/request_traits.hpp"
#include "client/engine/topology/refresh_call.hpp"
#include "command_core/blocking.hpp"
#include "command_core/without_keys.hpp"
#include "resp/request_words.hpp"
#include "resp/server_error.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/fanout/reach_rules.hpp"
#include "routing/layout_rule.hpp"
#include "routing/option_rules.hpp"
#include "routing/replication/replication.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/order_key.hpp"
#include "routing/retry/repeat_rule.hpp"

#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {
namespace {

// What a command that may block forever adds to its deadline.
constexpr std::chrono::hours ten_years{24 * 365 * 10};

[[gnu::always_inline]] inline void choose_lease(request& r) noexcept {
    const auto of_call = r.leases() != nullptr ? r.leases()->reason() : routing::lease_reason::none;
    r.set_lease_reason(routing::reason_for(
        {.in_session = r.session() != nullptr, .how = r.facts().how, .of_call = of_call, .apart = r.own().apart()}));
}

// Of PUBLISH. The server refuses one without a channel.
std::uint16_t slot_of_channel(const request& r) noexcept {
    std::size_t at = 0;
    if (resp::read_header(r.bytes(), at) < 2) return 0;
    resp::read_word(r.bytes(), at);
    return key_slot(resp::read_word(r.bytes(), at));
}

}  // namespace

bool request_preparer::goes_by_channel(const request& r) const noexcept {
    return routing::goes_to_publisher(r.facts()) && engine_.settings().channels_by_slot && !engine_.one_shard() &&
           r.session() == nullptr;
}

bool request_preparer::adopt(request& r, const detail::call_options& own) noexcept try {
    const auto refuses = [&] {
        const auto why = routing::objection_to(own, r.facts(), {.client = &engine_.settings()});
        if (why) engine_.refuse(r, *why);
        return why.has_value();
    };
    if (own.once()) {
        r.route.demands.add(demand::exactly_once);
        // A write is judged when it gets its record.
        if (!r.facts().info->has(command_flags::write) && refuses()) return false;
    }
    if (!own.for_this_call() && !own.unconfirmed()) return true;
    if (routing::needs_early_check(own) && refuses()) return false;
    r.set_own(own);
    if (own.has_limit()) r.set_deadline(engine_.deadline_of(own, r.deadline() - engine_.settings().command_timeout));
    if (own.has_reads() && own.reads_or(engine_.settings().reads) == read_from::primary) {
        r.insist_on_primary();
    } else if (own.has_reads() || (own.bounded() && r.facts().how != handling::transaction)) {
        engine_.topology().want_replicas();
    }
    return true;
} catch (const std::bad_alloc&) {
    engine_.refuse(r, base::no_memory(executed::no));
    return false;
}

bool request_preparer::prepare(request& r) {
    const bool is_special = engine_.tracks_all() || engine_.plain().any() || engine_.report().wants_commands() ||
                            !r.route.demands.empty() || !detail::is_plain(r.facts(), {});
    if (is_special) {
        apart_calls& apart = engine_.apart();
        if (apart.is_active()) apart.review();
        if (r.is_wrapped()) {  // The request that it stands for has been prepared.
            choose_lease(r);
        } else if (!prepare_special(r)) {
            return false;
        }
        r.route.attempt.reset(subject_of(r));
        return hooks::prepared(engine_, r);
    }
    r.route.attempt.reset({.route = key_route::slot, .slot = r.facts().slot, .repeatable = r.facts().repeatable});
    if (!r.has_own_clock()) engine_.timers().add(r, r.deadline());
    return true;
}

bool request_preparer::prepare_special(request& r) {
    if (engine_.report().wants_commands()) engine_.report().started(r);
    if (r.facts().how == handling::moved_from) return engine_.refuse_started(r, detail::moved_from());
    if (r.facts().how == handling::without_keys) {
        answer_without_keys(r);
        return false;
    }
    const bool by_words = r.facts().how == handling::binds || r.facts().how == handling::blocks;
    const auto words = by_words ? routing::words_of(r.bytes()) : std::vector<std::string_view>{};
    if (by_words) r.facts().how = handling_of(*r.facts().info, words);
    if (counts_replicas(*r.facts().info) && r.session() == nullptr)
        return engine_.refuse_argument(r, wait_needs_session);
    if (counts_replicas(*r.facts().info) && r.session()->in_multi())
        return engine_.refuse_argument(r, "after MULTI it would not count the writes before it: send it after EXEC");
    const bool has_other_way = r.wants(demand::own_target) || r.route.substitute;
    if ((has_other_way || r.facts().how == handling::uncacheable) && !accepts_options(r)) return false;
    choose_lease(r);
    if ((engine_.cache() != nullptr || r.facts().how == handling::cached) && hooks::answers_at_once(engine_, r))
        return false;
    if (!accepts_command(r)) return false;
    if (r.facts().how == handling::blocks) prepare_blocking(r, words);
    if (routing::publishes_anywhere(r.facts()) && engine_.router().ready()) [[unlikely]]
        report_publishing(r);
    engine_.reads().begin_write(r);
    if (!hooks::prepare(engine_, r)) return false;
    if (r.facts().how == handling::refreshes) {
        r.substitute_by(std::make_unique<refresh_call>(engine_, r));
    }
    if (r.route.session != nullptr && !enter_session(r)) return false;
    if (!r.has_own_clock()) engine_.timers().add(r, r.deadline());
    engine_.reads().begin_read(r);
    return true;
}

[[gnu::always_inline]] inline bool request_preparer::accepts_command(request& r) {
    const handling how = r.facts().how;
    const session_binding* const session = r.session();
    if (how == handling::breaks)
        return engine_.refuse_argument(r,
                                       "the client cannot send this command, since it does not have exactly one reply");
    if (how == handling::binds && session == nullptr && r.facts().info->id == command_id::auth)
        return engine_.refuse_argument(r, "the client logs in by itself: put the password into its URL or its config");
    if (how == handling::binds && session == nullptr)
        return engine_.refuse_argument(r,
                                       "it changes the state of the connection, which is shared: run it in a session");
    if (session != nullptr && session->in_multi() && r.fills_buffer())
        return engine_.refuse_argument(r, "after MULTI it is only queued, so it cannot have into(): use a transaction");
    if (session != nullptr && session->in_multi() && how == handling::transaction)
        return engine_.refuse_argument(r, "the session is after MULTI already: send EXEC or DISCARD first");
    if (how == handling::refreshes && session != nullptr)
        return engine_.refuse_argument(r, "it cannot run in a session");
    return accepts_reach(r);
}

bool request_preparer::accepts_reach(request& r) {
    if (r.session() != nullptr && routing::needs_other_nodes(*r.facts().info, engine_.other_nodes()))
        return engine_.refuse_argument(r, "it is for several nodes, but a session has one: run it with the client");
    if (r.facts().how != handling::transaction || engine_.one_shard()) return true;
    if (routing::is_transaction_across_slots(r.facts())) {
        // It was started before the client knew that it has a cluster. Later ones get a more exact error.
        return engine_.refuse_started(
            r, error{errc::cross_slot,
                     "its commands are for several slots or nodes, but a transaction runs on one node: give its keys a "
                     "common hash tag such as {user:1}, and run commands such as DBSIZE by themselves"});
    }
    const bool has_node =
        r.facts().route != key_route::any || r.route.substitute || (r.session() != nullptr && r.session()->is_bound());
    const listed_command* const for_one = has_node ? nullptr : routing::first_needing_target(r.bytes());
    return for_one == nullptr ||
           engine_.refuse_argument(
               r, std::string{for_one->name} + " is for one node, which a transaction without keys does not name");
}

// Its entry in the order has the sequences of a single server.
bool request_preparer::prepare_for_cluster(request& r) {
    if (r.order.entry != nullptr) engine_.order().ended(r);
    if (r.route.shard != routing::no_node) {  // Its call chooses the nodes again.
        engine_.fail(r, base::brief_error(errc::connection_lost, routing::server_is_in_cluster), executed::no);
        return false;
    }
    if (const auto refusal = routing::refusal_by_cluster(r.facts()); r.is_wrapped() && !refusal.empty()) {
        static_cast<void>(r.wrapped()->refused(refusal));
        engine_.fail(r, resp::read_server_error(refusal), executed::no);
        return false;
    }
    const bool may_have_run = r.route.attempt.may_have_run();
    engine_.reads().forget_write(r);
    engine_.reads().begin_write(r);
    r.route.attempt.reset(subject_of(r));
    if (may_have_run) r.route.attempt.runs_again();
    return accepts_reach(r);
}

void request_preparer::report_publishing(const request& r) {
    const bool has_own_node = r.facts().route == key_route::slot && !engine_.one_shard();
    const routing::node_id node = has_own_node         ? routing::no_node
                                  : goes_by_channel(r) ? engine_.router().publisher_for(slot_of_channel(r))
                                                       : engine_.router().default_node();
    engine_.updater().relies_on(node, topology::reliance::publishing);
}

bool request_preparer::enter_session(request& r) {
    session_binding& session = *r.session();
    // A part is sent in place of a command that has entered the session already.
    if (const auto why = r.is_part() ? std::nullopt : session.begin()) return engine_.refuse_started(r, *why);
    if (!session.open()) r.route.pinned = session.node();
    r.order.after_multi = session.in_multi();
    return true;
}

// adopt() has not known its session or its nodes.
bool request_preparer::accepts_options(request& r) {
    detail::call_options own = r.own();
    own.set_once(r.wants(demand::exactly_once));
    if (r.facts().how == handling::named_once) own.set_named();
    if (r.wants(demand::for_group) || (!own.any() && r.facts().how != handling::uncacheable)) return true;
    const session_binding* const session = r.route.session;
    const routing::node_id node = session != nullptr && session->is_bound() ? session->node() : r.route.pinned;
    // A substitute may split the command by its keys. Its parts come here, too, but would be sent with the name.
    const bool names_nodes = !r.route.substitute || own.named();
    const routing::call_setting in{.way = session != nullptr ? routing::call_way::session
                                          : names_nodes      ? routing::call_way::nodes
                                                             : routing::call_way::alone,
                                   .at_replica = node != routing::no_node && engine_.router().is_replica(node),
                                   .after_multi = session != nullptr && session->in_multi()};
    const auto why = routing::objection_to(own, r.facts(), in);
    return !why || engine_.refuse_argument(r, why->text());
}

// The time to block counts from the call. A part has the deadline of the whole command, which includes that time.
void request_preparer::prepare_blocking(request& r, std::span<const std::string_view> words) {
    // On the connection of its pipeline, it would hold up the other commands.
    if (!r.is_part() && !r.route.substitute) r.route.leases = nullptr;
    const detail::call_options own = r.own();
    const auto now = io::clock::now();
    const auto begun =
        r.is_part()
            ? now
            : std::min(now, r.deadline() - (own.has_limit() ? own.within() : engine_.settings().command_timeout));
    if (r.route.session == nullptr || !r.route.session->in_multi()) {  // where nothing blocks
        r.wire.blocking = std::make_unique<features::blocking_call>(*r.facts().info, r.bytes(), begun,
                                                                    engine_.settings().blocking_check_interval);
    }
    r.set_deadline(r.deadline() + time_to_block(r, words));
}

std::chrono::milliseconds request_preparer::time_to_block(const request& r,
                                                          std::span<const std::string_view> words) const noexcept {
    if (r.is_part() || engine_.settings().limit_blocking || r.own().has_limit()) return {};
    const auto time = blocking_time(*r.facts().info, words).value_or(std::chrono::milliseconds{});
    return time == std::chrono::milliseconds::max() ? ten_years : time;
}

std::chrono::milliseconds request_preparer::time_to_block(const request& r) const noexcept try {
    if (r.facts().how != handling::blocks) return {};
    return time_to_block(r, routing::words_of(r.bytes()));
} catch (const std::bad_alloc&) {
    return {};  // only its deadline is affected
}

void request_preparer::described(request& r) noexcept {
    choose_lease(r);
    hooks::described(r);
}

void request_preparer::answer_without_keys(request& r) {
    r.route.session = nullptr;  // it does not need its turn there
    r.route.attempt.reset({});
    engine_.finished(r, nullptr);
    r.on_reply(*reply_without_keys(r.facts().info->id));
}

routing::subject request_preparer::subject_of(const request& r) const noexcept {
    const bool reads = r.route.read == routing::read_reason::replica;
    const bool any_slot =
        engine_.one_shard() && r.facts().route != key_route::any && r.facts().route != key_route::unlisted;
    const bool apart = r.terms().stands_alone || (r.leases() != nullptr && !r.has_caller());
    const bool in_order = !reads && !apart && r.route.pinned == routing::no_node && !r.route.substitute;
    const bool by_channel = goes_by_channel(r);
    return {
        .route = any_slot ? key_route::slot : r.facts().route,
        .slot = by_channel ? slot_of_channel(r) : r.facts().slot,
        .repeatable = r.facts().repeatable || r.own().repeatable() || can_read_again(r) ||
                      routing::is_repeated_by(engine_.settings().repeat, r.facts()),
        .reads = reads,
        .any_will_do = r.facts().info->has(command_flags::no_mandatory_keys),
        .apart = apart,
        .promised = reads && r.route.pinned == routing::no_node && engine_.reads().has_promise(r),
        .no_redirects = r.wants(demand::no_redirects),
        .has_script = r.facts().how == handling::script || r.is_wrapped() || r.facts().how == handling::once_record,
        .by_reader = r.route.by_reader,
        .persistent = r.is_wrapped(),
        .by_lease = r.leases() != nullptr,
        .spans_slots = engine_.one_shard() && in_order && routing::spans_slots(r.facts()),
        .by_channel = by_channel,
        .publishes = in_order && !r.wants(demand::own_target) && routing::is_message(r.facts(), engine_.one_shard()),
        .for_one_shard = engine_.may_become_cluster() && r.route.pinned == routing::no_node &&
                         (r.facts().route != key_route::slot || routing::spans_slots(r.facts())),
        .policy = reads ? engine_.reads().policy_of(r) : read_from::primary,
        .pinned = r.route.pinned,
        .shard = r.route.shard};
}

}  // namespace valkeyxx::clients
