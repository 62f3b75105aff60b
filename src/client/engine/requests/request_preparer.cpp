#include "client/engine/requests/request_preparer.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <new>
#include <utility>
#include <vector>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/exactly_once/once_calls.hpp"
#include "client/engine/exactly_once/once_choice.hpp"
#include "client/engine/exclusive/call_leases.hpp"
#include "client/engine/fanout/scatter.hpp"
#include "client/engine/topology/refresh_call.hpp"
#include "command_core/blocking.hpp"
#include "command_core/without_keys.hpp"
#include "features/caching/cache_rules.hpp"
#include "features/exactly_once/outcome_request.hpp"
#include "resp/request_words.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/option_rules.hpp"
#include "routing/replication/confirmation_rules.hpp"
#include "routing/replication/replication.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/order_key.hpp"
#include "routing/retry/repeat_rule.hpp"

#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {
namespace {

constexpr const char* wait_needs_slot =
    "with several lanes, only the target on_slot() leads it to the connection of a write: use that, or confirmed_by()";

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

bool asks_for_record(const request& r) noexcept {
    return r.facts().how == handling::named_once ||
           (r.wants(demand::exactly_once) && routing::harmful_twice(r.facts()));
}

// The first argument of an unknown command counts as its key.
bool has_key_in(const request& r, std::uint16_t slot) noexcept {
    std::size_t at = 0;
    const bool has_key = r.facts().route == key_route::slot ||
                         (r.facts().route == key_route::unlisted && resp::read_header(r.bytes(), at) > 1);
    return has_key && r.facts().slot == slot;
}

}  // namespace

bool request_preparer::goes_by_channel(const request& r) const noexcept {
    return r.facts().info->id == command_id::publish && engine_.settings().channels_by_slot && !engine_.one_shard() &&
           r.facts().route == key_route::any && r.facts().how == handling::ordinary && r.session() == nullptr;
}

bool request_preparer::adopt(request& r, const detail::call_options& own) noexcept try {
    if (own.once()) r.route.demands.add(demand::exactly_once);
    if (!own.for_this_call() && !own.unconfirmed()) return true;
    if (routing::needs_early_check(own)) {
        if (const auto why = routing::objection_to(own, r.facts(), {.client = &engine_.settings()})) {
            engine_.refuse(r, *why);
            return false;
        }
    }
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

void request_preparer::submit_to(request& r, const target& to, bool each) noexcept try {
    if (r.facts().how == handling::refreshes && (each || to.to() != target::where::by_command)) {
        engine_.refuse(r,
                       error{errc::invalid_argument, "it cannot have a target: the client chooses the nodes to ask"});
        return;
    }
    if (each && r.fills_buffer()) {
        engine_.refuse(r, error{errc::invalid_argument, "into() has room for one reply: use execute() with a target"});
        return;
    }
    // Another lane has other connections.
    if (routing::asks_for_replicas(r.facts()) && to.to() != target::where::slot && !engine_.has_waiters() &&
        engine_.settings().lanes > 1) {
        engine_.refuse(r, error{errc::invalid_argument, wait_needs_slot});
        return;
    }
    if (r.facts().how == handling::without_keys) {
        if (!each) {
            engine_.submit(r);
            return;
        }
        r.facts().how = handling::ordinary;  // the caller asks what each node says
    }
    const bool to_one = !each || r.facts().route == key_route::named_node;
    switch (to.to()) {
        case target::where::by_command:
            if (to_one) {
                engine_.submit(r);
                return;
            }
            break;
        case target::where::primary:
            if (to_one) {
                r.insist_on_primary();
                engine_.submit(r);
                return;
            }
            break;
        case target::where::replica:
            engine_.topology().want_replicas();
            if (to_one) {
                r.prefer_replica();
                engine_.submit(r);
                return;
            }
            break;
        case target::where::slot:
            if (to.slot() >= slot_count) {
                engine_.refuse_as_is(
                    r, error{errc::invalid_argument,
                             "slot " + std::to_string(to.slot()) + " is not below " + std::to_string(slot_count)});
                return;
            }
            // For the slot of its own keys, the target says nothing new: the command follows redirects, and keeps its
            // order. But exactly_once() refuses each target that names nodes.
            if (to_one && has_key_in(r, to.slot()) && !asks_for_record(r)) {
                r.facts().route = key_route::slot;
                r.insist_on_primary();
                engine_.submit(r);
                return;
            }
            break;
        default:
            break;
    }
    r.route.substitute = std::make_unique<scatter>(engine_, r, to, each);
    r.facts().route = key_route::any;  // the parts have routes of their own
    engine_.submit(r);
} catch (const std::bad_alloc&) {
    engine_.no_memory(r, executed::no);
}

void request_preparer::review_reader() noexcept {
    engine_.tracks_all_for().set(tracking::named_replica, engine_.router().only_reader() != routing::no_node);
}

bool request_preparer::prepare(request& r) {
    const bool is_special = !engine_.tracks_all_for().empty() || engine_.features().any() ||
                            engine_.report().wants_commands() || !r.route.demands.empty() ||
                            !detail::is_plain(r.facts(), {});
    if (is_special) {
        apart_calls& apart = engine_.apart();
        if (apart.is_active()) apart.review();
        if (!prepare_special(r)) return false;
        if (r.facts().how == handling::cached && engine_.cached().waits_for_same(r)) return false;
        return !apart.is_active() || apart.admits(r);
    }
    r.route.attempt.reset({.route = key_route::slot, .slot = r.facts().slot, .repeatable = r.facts().repeatable});
    if (!r.has_own_clock()) engine_.timers().add(r, r.deadline());
    return true;
}

bool request_preparer::prepare_special(request& r) {
    if (r.is_wrapped()) {  // sent in place of another request, which was prepared
        engine_.once().note_script();
        if (r.is_confirmed()) engine_.features().note_confirmed_write();
        if (r.wants(demand::for_group)) engine_.commits().begin_write(r);
        choose_lease(r);
        watch_write(r);
        r.route.attempt.reset(subject_of(r));
        return true;
    }
    if (engine_.report().wants_commands()) engine_.report().started(r);
    if (r.facts().how == handling::moved_from) {
        r.route.session = nullptr;  // the request has not started there
        r.route.attempt.reset({});
        engine_.fail(r, detail::moved_from(), executed::no);
        return false;
    }
    // From the first write on, reads follow the configuration, so that the client reads its own writes. A bound on
    // staleness needs the primary, too.
    if (engine_.router().only_reader() != routing::no_node &&
        (r.own().bounded() || routing::may_change_keys(r.facts(), r.bytes()))) {
        engine_.router().read_by_policy();
        review_reader();
    }
    if (r.facts().how == handling::without_keys) {
        answer_without_keys(r);
        return false;
    }
    const bool by_words = r.facts().how == handling::binds || r.facts().how == handling::blocks;
    const auto words = by_words ? routing::words_of(r.bytes()) : std::vector<std::string_view>{};
    if (by_words) r.facts().how = handling_of(*r.facts().info, words);
    const bool has_other_way = r.wants(demand::own_target) || r.route.substitute;
    if ((has_other_way || r.facts().how == handling::uncacheable) && !accepts_options(r)) return false;
    choose_lease(r);
    if (r.facts().how == handling::cached && engine_.cached().answers_request(r)) return false;
    if (engine_.cache() != nullptr && !r.facts().info->has(command_flags::readonly)) engine_.cached().begin_write(r);

    if (r.facts().how == handling::breaks || (r.facts().how == handling::binds && r.route.session == nullptr)) {
        const auto* const why = r.facts().how == handling::breaks
                                    ? "the client cannot send this command, since it does not have exactly one reply"
                                    : "it changes the state of the connection, which is shared: run it in a session";
        return engine_.refuse_argument(r, why);
    }
    if (r.route.session != nullptr && r.route.session->in_multi() && r.fills_buffer())
        return engine_.refuse_argument(r, "after MULTI it is only queued, so it cannot have into(): use a transaction");
    if (r.facts().how == handling::blocks) prepare_blocking(r, words);
    if (r.facts().how == handling::transaction && engine_.settings().once_prefix != features::usual_once_prefix &&
        features::asks_for_outcome(r.bytes())) {
        return engine_.refuse_argument(r, "with config::once_prefix, find_outcome() cannot be part of a transaction");
    }
    if (r.facts().how == handling::transaction && !engine_.one_shard() &&
        r.facts().info == &routing::exec_across_slots()) {
        return refuse_transaction_across_slots(r);
    }
    if (routing::publishes_anywhere(r.facts()) && engine_.router().ready()) [[unlikely]] {
        const bool has_own_node = r.facts().route == key_route::slot && !engine_.one_shard();
        const routing::node_id node = has_own_node         ? routing::no_node
                                      : goes_by_channel(r) ? engine_.router().publisher_for(slot_of_channel(r))
                                                           : engine_.router().default_node();
        engine_.updater().relies_on(node, topology::reliance::publishing);
    }
    if (r.is_confirmed() || engine_.settings().confirmed_by != 0) choose_replicas(r);
    if (engine_.features().has_confirmed_writes() && !r.facts().info->has(command_flags::readonly))
        engine_.commits().begin_write(r);
    engine_.reads().begin_write(r);
    if (engine_.runs_once() || r.facts().how == handling::once || r.facts().how == handling::named_once ||
        r.wants(demand::exactly_once)) {
        if (!take_effect_once(engine_, r)) return false;
    }
    if (!r.route.substitute && !r.is_part() && !choose_substitute(r)) return false;
    if (r.route.session != nullptr) {
        // A part is sent in place of the session's command.
        if (const auto why = r.is_part() ? std::nullopt : r.route.session->begin()) {
            r.route.session = nullptr;  // the request has not started there
            engine_.fail(r, *why, executed::no);
            return false;
        }
        if (!r.route.session->open()) r.route.pinned = r.route.session->node();
        r.order.after_multi = r.route.session->in_multi();
    }
    if (!r.has_own_clock()) engine_.timers().add(r, r.deadline());
    watch_write(r);
    engine_.reads().begin_read(r);
    r.route.attempt.reset(subject_of(r));
    return true;
}

// The transaction was started before the client knew that it has a cluster. Later ones get a more exact error.
bool request_preparer::refuse_transaction_across_slots(request& r) {
    r.route.session = nullptr;  // the request has not started there
    r.route.attempt.reset({});
    engine_.fail(r,
                 error{errc::cross_slot,
                       "its commands are for several slots or nodes, but a transaction runs on one node; give its keys "
                       "a common hash tag such as {user:1}"},
                 executed::no);
    return false;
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

// After the user's MULTI, commands are only queued. Their EXEC is confirmed.
void request_preparer::choose_replicas(request& r) {
    const bool has_asked = r.is_confirmed();
    // A group has the facts of only one of its commands, and the number for all.
    int replicas = r.wants(demand::for_group)
                       ? r.own().replicas()
                       : routing::replicas_for(r.facts(), r.own(), engine_.settings().confirmed_by);
    if (session_binding* const session = r.session(); session != nullptr && session->in_multi() && replicas != 0) {
        const bool is_exec = r.facts().info->id == command_id::exec;
        if (!is_exec) session->note_queued_write();
        if (!has_asked && !(is_exec && session->has_queued_write())) replicas = 0;
    }
    if (replicas != 0 || has_asked) r.need_replicas(replicas);
    if (replicas != 0) engine_.features().note_confirmed_write();
}

[[gnu::always_inline]] inline bool request_preparer::choose_substitute(request& r) {
    if (r.facts().how == handling::refreshes) {
        if (r.route.session != nullptr) return engine_.refuse_argument(r, "it cannot run in a session");
        r.route.substitute = std::make_unique<refresh_call>(engine_, r);
    } else if (routing::asks_for_replicas(r.facts()) && r.route.session == nullptr) {
        if (!engine_.has_waiters() && engine_.settings().lanes > 1) return engine_.refuse_argument(r, wait_needs_slot);
        r.route.substitute = std::make_unique<scatter>(engine_, r, routing::spread::primaries);
    } else if (r.facts().how == handling::names_slot && !r.wants(demand::own_target) && !engine_.one_shard()) {
        r.route.substitute = std::make_unique<scatter>(engine_, r, on_slot(r.facts().slot), false);
    }
    if (r.route.substitute) r.facts().route = key_route::any;  // the substitute has a route of its own
    return true;
}

void request_preparer::described(request& r) noexcept {
    if (r.is_confirmed() && !routing::may_be_replicated(r.facts())) r.need_replicas(0);
    choose_lease(r);
    watch_write(r);
}

void request_preparer::watch_write(request& r) noexcept {
    const bool is_followed = engine_.tracks_all_for().has_other_than(tracking::named_replica) ||
                             (engine_.features().has_confirmed_writes() && !r.is_confirmed());
    if ((!is_followed && r.has_free_choice()) || r.route.substitute || !routing::is_replicated(r.facts())) return;
    r.at_end.add(on_end::tell_write);
    const routing::lease_reason of_connection = r.leases() != nullptr ? r.leases()->reason() : r.lease_reason();
    if (!routing::terms_of(of_connection).like_shared) engine_.writes().exclusive_write_begins();
}

void request_preparer::answer_without_keys(request& r) {
    r.route.session = nullptr;  // it does not need its turn there
    r.route.attempt.reset({});
    engine_.finished(r, nullptr);
    r.on_reply(*reply_without_keys(r.facts().info->id));
}

routing::subject request_preparer::subject_of(const request& r) const noexcept {
    const bool where_named = engine_.router().only_reader() != routing::no_node;
    const bool reads = r.route.read == routing::read_reason::replica;
    const bool any_slot =
        engine_.one_shard() && r.facts().route != key_route::any && r.facts().route != key_route::unlisted;
    const bool apart = r.terms().stands_alone || (r.leases() != nullptr && !r.has_caller());
    const bool in_order = !reads && !apart && r.route.pinned == routing::no_node && !r.route.substitute;
    const bool by_channel = goes_by_channel(r);
    return {
        .route = any_slot ? key_route::slot : r.facts().route,
        .slot = by_channel ? slot_of_channel(r) : r.facts().slot,
        .repeatable = r.facts().repeatable || r.own().repeatable() ||
                      routing::is_repeated_by(engine_.settings().repeat, r.facts()),
        .reads = reads,
        .any_will_do = r.facts().info->has(command_flags::no_mandatory_keys),
        .apart = apart,
        .promised = reads && r.route.pinned == routing::no_node && engine_.reads().has_promise(r),
        .no_redirects = r.wants(demand::no_redirects),
        .has_script = r.facts().how == handling::script || r.is_wrapped() || r.facts().how == handling::once_record,
        .by_reader = r.route.by_reader || (where_named && reads && r.route.pinned == engine_.router().only_reader()),
        .persistent = r.is_wrapped(),
        .by_lease = r.leases() != nullptr,
        .spans_slots = engine_.one_shard() && in_order && routing::spans_slots(r.facts()),
        .by_channel = by_channel,
        .policy = reads ? engine_.reads().policy_of(r) : read_from::primary,
        .pinned = r.route.pinned,
        .shard = r.route.shard};
}

}  // namespace valkeyxx::clients
