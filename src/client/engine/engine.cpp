#include "client/engine/engine.hpp"

#include <algorithm>
#include <new>
#include <string>

#include "base/brief_error.hpp"
#include "client/engine/confirmed_call.hpp"
#include "client/engine/refresh_call.hpp"
#include "command/blocking.hpp"
#include "command/keys.hpp"
#include "command/without_keys.hpp"
#include "io/context.hpp"
#include "resp/server_error.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/replication/replication.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/program_error.hpp"

#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/observer.hpp>
#include <valkeyxx/print.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {
namespace {

constexpr const char* wait_needs_slot =
    "with several lanes, only the target on_slot() leads it to the connection of a write: use that, or confirmed_by()";

// The deadline of a command that may block forever.
io::time_point far_future(io::time_point from) {
    return from + std::chrono::hours{24 * 365 * 10};
}

// What an error reply means to the router. Errors that come from scripts and functions are worded differently.
routing::redirect said_by(const request& r, std::string_view error, retry_on retries) {
    const command_facts& facts = r.facts();
    // The client's own script returns the errors of the user's script as a part of its reply.
    if (!routing::runs_program(facts) || facts.how == handling::once_script) {
        routing::redirect said = routing::read_redirect(error);
        const bool conditions = (retries & (retry_on::busy | retry_on::resources)) != retry_on::nothing;
        if (said.kind == routing::rejection::none && conditions) said.kind = routing::read_condition(error);
        return said;
    }
    return routing::read_program_error(error, facts.route == key_route::slot ? facts.slot : slot_count,
                                       facts.repeatable || facts.retry_if_refused);
}

// Names the first two keys that are in different slots, for the error text.
std::string slots_of_keys(const listed_command& info, std::string_view bytes) {
    const auto words = routing::words_of(bytes);
    std::vector<std::uint32_t> positions;
    find_keys(info, words, positions);
    const auto first = positions.empty() ? std::uint32_t{0} : positions.front();
    const auto other = std::find_if(positions.begin(), positions.end(),
                                    [&](std::uint32_t at) { return key_slot(words[at]) != key_slot(words[first]); });
    if (other == positions.end()) return {};
    const auto described = [&](std::uint32_t at) {
        const std::string_view key = words[at].substr(0, 64);
        const resp::node text{
            .at = 0, .size = static_cast<std::uint32_t>(key.size()), .span = 1, .kind = value_kind::bulk_string};
        return to_cli_text({key.data(), &text}) + (key.size() < words[at].size() ? "..." : "") + " is in slot " +
               std::to_string(key_slot(words[at]));
    };
    return ": " + described(first) + ", " + described(*other);
}

}  // namespace

engine::engine(io::context& loop, config settings, detail::server_kind servers, drive how, std::uint64_t seed)
    : connection_context{loop, std::move(settings), servers.layout, how, seed},
      policy_{.max_redirects = config_.max_redirects,
              .max_retries = config_.max_retries,
              .first_delay = config_.retry_delay,
              .max_delay = config_.max_retry_delay,
              .max_patience = config_.max_retry_delay * 5 / 2,
              .retries = config_.retries,
              .pauses = config_.pauses,
              .pause_before = config_.pause_before ? &config_.pause_before : nullptr,
              .reads = config_.reads,
              .one_server = servers_ != detail::layout::cluster,
              .follow_redirect = servers_ == detail::layout::one_server},
      updater_{servers.make_updater(*this)},
      timer_{std::make_unique<io::timer>(loop)} {
    look_for_special();
    router_.set_own_zone(config_.availability_zone);
    if (servers_ == detail::layout::one_server || servers_ == detail::layout::sentinels) adopt_seeds();
    sight_->there = this;
}

// Without discovery, the seeds are the topology: the first is the primary, and the others can take its place.
void engine::adopt_seeds() {
    const auto reached = [this](const endpoint& seed) {
        return config_.remap_seeds && config_.address_remap ? config_.address_remap(seed) : seed;
    };
    shard_info all{.primary = {.address = reached(config_.seeds.front())}, .slots = {{0, slot_count - 1}}};
    for (std::size_t i = 1; i < config_.seeds.size(); ++i) {
        all.replicas.push_back({.address = reached(config_.seeds[i])});
    }
    router_.adopt(shard_map{{std::move(all)}}, router_.tick());
}

void engine::refuse(request& r) {
    error why = end_reason();
    if (!closed_) {
        why = error{{.code = errc::queue_full, .text = load(), .command = r.name()}};
    }
    turn_away(r, std::move(why));
}

void engine::refuse(request& r, const error& why) noexcept {
    try {
        turn_away(r, why.with(r.name(), {}, 0, executed::no));
    } catch (const std::bad_alloc&) {
        turn_away(r, error{{.code = why.which()}});
    }
}

void engine::submit_tracked(request& r) noexcept try {
    if (admission_.open_to(r.bytes().size()) || admits(r)) start(r);
} catch (const std::bad_alloc&) {
    no_memory(r, executed::no);
}

void engine::start_all_staged() noexcept {
    called(times_.now());
    for (auto left = staged_.take(); !left.empty();) {
        left = left.subspan(writer_.write(left));
        if (left.empty()) return;
        submit(*left.front());
        left = left.subspan(1);
    }
}

void engine::track(request& r, connection& on, std::uint64_t position) noexcept {
    r.trace = {.began = time_of_call(r)};
    r.before_tracking(on);
    if (reporter_.wants_commands()) r.at_end.add(on_end::tell_observer);
    r.room.counted = true;
    r.route.attempt.reset({.route = key_route::slot, .slot = r.facts().slot, .repeatable = r.facts().repeatable});
    r.route.attempt.was_sent_to(on.node());
    r.wire.on = &on;
    r.wire.position = position;
    r.move_to(request::place::in_flight);
    if (!r.has_own_clock()) timers_.add(r, r.deadline());
}

void engine::ask(request& r) noexcept {
    if (closed_) {
        r.on_error(end_reason());
        return;
    }
    r.room.counted = false;
    r.route.attempt.reset({.by_reader = r.route.by_reader, .pinned = r.route.pinned});
    timers_.add(r, r.deadline());
    proceed(r, [&] { perform(r, r.route.attempt.start(router_, policy_)); });
}

bool engine::prepare(request& r) {
    if (r.facts().how == handling::once_script) {  // sent in place of another request, which was prepared
        watch_write(r);
        r.route.attempt.reset(special_subject(r));
        return true;
    }
    if (reporter_.wants_commands()) reporter_.started(r);
    if (r.facts().how == handling::moved_from) {
        r.route.session = nullptr;  // the request has not started there
        r.route.attempt.reset({});
        fail(r, detail::moved_from(), executed::no);
        return false;
    }
    // From the first write on, reads follow the configuration, so that the client reads its own writes.
    if (router_.only_reader() != routing::no_node && routing::may_change_keys(r.facts(), r.bytes())) {
        router_.read_by_policy();
        look_for_special();
    }
    if (r.facts().how == handling::without_keys) {
        answer_without_keys(r);
        return false;
    }
    if (r.facts().how >= handling::cached && ended_by_cache(r)) return false;
    if (cache_ && !r.facts().info->has(command_flags::readonly)) {
        overwrite(r);
        r.at_end.add(on_end::tell_cache);
    }
    const bool by_words = r.facts().how == handling::binds || r.facts().how == handling::blocks;
    const auto words = by_words ? routing::words_of(r.bytes()) : std::vector<std::string_view>{};
    if (by_words) r.facts().how = handling_of(*r.facts().info, words);
    if (r.facts().how == handling::breaks || (r.facts().how == handling::binds && r.route.session == nullptr)) {
        const auto* const why = r.facts().how == handling::breaks
                                    ? "the client cannot send this command, since it does not have exactly one reply"
                                    : "it changes the state of the connection, which is shared: run it in a session";
        return refuse_argument(r, why);
    }
    if (r.facts().how == handling::blocks) prepare_blocking(r, words);
    if (runs_once() || r.facts().how == handling::once || r.facts().how == handling::named_once ||
        r.wants(demand::exactly_once)) {
        if (!take_effect_once(r)) return false;
    }
    if (!r.route.substitute && !r.is_part() && !choose_substitute(r)) return false;
    if (r.route.session != nullptr) {
        // A part is sent in place of the session's command.
        if (const auto why = r.is_part() ? std::nullopt : r.route.session->begin()) {
            r.route.session = nullptr;  // the request has not started there
            fail(r, *why, executed::no);
            return false;
        }
        if (!r.route.session->open()) r.route.pinned = r.route.session->node();
    }
    if (!r.has_own_clock()) timers_.add(r, r.deadline());
    watch_write(r);
    r.route.attempt.reset(special_subject(r));
    return true;
}

bool engine::refuse_argument(request& r, const char* why) {
    r.route.session = nullptr;  // the request has not started there
    r.route.attempt.reset({});
    fail(r, error{errc::invalid_argument, why}, executed::no);
    return false;
}

// The time to block counts from the call. A part has the deadline of the whole command, which includes that time.
void engine::prepare_blocking(request& r, std::span<const std::string_view> words) {
    // It would hold up its pipeline, so it gets a confirmed_call.
    if (!r.is_part() && !r.route.substitute) r.route.confirmation = nullptr;
    const detail::call_options own = r.own();
    const auto now = io::clock::now();
    const auto begun =
        r.is_part() ? now : std::min(now, r.deadline() - (own.has_limit() ? own.within() : config_.command_timeout));
    if (r.route.session == nullptr || !r.route.session->in_multi()) {  // where nothing blocks
        r.wire.blocking = std::make_unique<routing::blocking_call>(*r.facts().info, r.bytes(), begun,
                                                                   config_.blocking_check_interval);
    }
    if (r.is_part() || config_.limit_blocking || own.has_limit()) return;
    const auto time = *blocking_time(*r.facts().info, words);
    r.set_deadline(time == std::chrono::milliseconds::max() ? far_future(r.deadline()) : r.deadline() + time);
}

// The commands of a pipeline have its replica_wait already.
bool engine::asks_for_confirmation(const request& r) noexcept {
    return r.own().replicas() != 0 && !r.is_part() && r.route.confirmation == nullptr &&
           routing::is_replicated(r.facts());
}

bool engine::choose_substitute(request& r) {
    if (r.facts().how == handling::refreshes) {
        if (r.route.session != nullptr) return refuse_argument(r, "it cannot run in a session");
        r.route.substitute = std::make_unique<refresh_call>(*this, r);
    } else if (routing::asks_for_replicas(r.facts()) && r.route.session == nullptr) {
        if (!has_waiters_ && config_.lanes > 1) return refuse_argument(r, wait_needs_slot);
        r.route.substitute = std::make_unique<scatter>(*this, r, routing::spread::primaries);
    } else if (r.facts().how == handling::names_slot && !r.wants(demand::own_target) && !one_shard()) {
        r.route.substitute = std::make_unique<scatter>(*this, r, on_slot(r.facts().slot), false);
    } else if (asks_for_confirmation(r)) {
        r.route.substitute = std::make_unique<confirmed_call>(*this, r, nullptr);
    }
    if (r.route.substitute) r.facts().route = key_route::any;  // the substitute has a route of its own
    return true;
}

void engine::watch_write(request& r) noexcept {
    if (r.route.substitute || (r.uses_shared_connection() && !writes_.follows_all())) return;
    if (!routing::is_replicated(r.facts())) return;
    r.at_end.add(on_end::tell_write);
    if (!r.uses_shared_connection()) writes_.exclusive_write_begins();
}

// A write that has failed does not count: its caller expects nothing of it.
void engine::tell_write(request& r, const error* why) noexcept {
    r.at_end.remove(on_end::tell_write);
    if (why != nullptr || r.where() != request::place::in_flight || r.wire.on->reading()) return;
    writes_.written(r, *r.wire.on);
    if (r.route.confirmation != nullptr) r.route.confirmation->written(r, *r.wire.on);
}

void engine::blocked_in_vain(request& r, reply_view reply) noexcept {
    if (!r.wire.blocking || !r.wire.blocking->goes_on(io::clock::now())) {
        r.at_end.remove(on_end::tell_write);
        replied(r, reply);
        return;
    }
    r.move_to(request::place::nowhere);
    r.route.last_error.reset();
    // Requests that wait for a connection get this one first.
    if (r.wire.on->unused()) exclusive_.idle(*r.wire.on);
    proceed(r, [&] { perform(r, r.route.attempt.next_slice(router_, policy_for(r))); });
}

void engine::answer_without_keys(request& r) {
    r.route.session = nullptr;  // it does not need its turn there
    r.route.attempt.reset({});
    finished(r, nullptr);
    r.on_reply(*reply_without_keys(r.facts().info->id));
}

void engine::want_replicas() {
    if (closed_ || std::exchange(replicas_wanted_, true)) return;
    const auto now = io::clock::now();
    // The refresh may find nothing new, but the client has not looked yet which replicas are well.
    if (router_.ready()) updater_->map_changed(now);
    updater_->want(now);
}

routing::subject engine::special_subject(const request& r) const noexcept {
    const bool where_named = router_.only_reader() != routing::no_node;
    const read_from policy = r.own().reads_or(config_.reads);
    const bool by_policy = policy != read_from::primary && r.facts().how != handling::cached;
    const bool from_replicas = where_named || by_policy || r.wants(demand::replica);
    const bool reads = from_replicas && r.facts().info->has(command_flags::readonly) && !r.wants(demand::primary);
    const bool any_slot = one_shard() && r.facts().route != key_route::any;
    return {
        .route = any_slot ? key_route::slot : r.facts().route,
        .slot = r.facts().slot,
        .repeatable = r.facts().repeatable || r.own().repeatable() || config_.repeat == repeat_policy::at_least_once,
        .reads = reads,
        .any_will_do = r.facts().info->has(command_flags::no_mandatory_keys),
        .apart = r.route.session != nullptr || r.facts().how == handling::blocks ||
                 (r.route.confirmation != nullptr && r.order.caller == nullptr),
        .by_replica = r.wants(demand::replica),
        .no_redirects = r.wants(demand::no_redirects),
        .has_script = r.facts().how == handling::script || r.facts().how == handling::once_script,
        .by_reader = r.route.by_reader || (where_named && reads && r.route.pinned == router_.only_reader()),
        .persistent = r.facts().how == handling::once_script,
        .by_lease = r.route.confirmation != nullptr,
        .policy = policy,
        .pinned = r.route.pinned,
        .shard = r.route.shard};
}

bool engine::must_wait(request& r) {
    if (gate_.keeps_behind(r)) return true;
    if (r.route.attempt.leads_to_primary() && r.route.confirmation == nullptr) {
        const auto head = router_.primary(r.route.attempt.slot());
        if (waiting_.count_for(head) != 0) {
            connection& c = connection_to(head);
            if (!shard_takes(c, r)) {
                shard_is_full(r, c);
                return true;
            }
        }
    }
    if (!waiting_.blocks(r)) return waits_for_siblings(r);
    wait_behind(r);
    return true;
}

void engine::submit(request& r, const target& to, bool each) noexcept try {
    if (r.facts().how == handling::refreshes && (each || to.to() != target::where::by_command)) {
        refuse(r, error{errc::invalid_argument, "it cannot have a target: the client chooses the nodes to ask"});
        return;
    }
    // Another lane has other connections.
    if (routing::asks_for_replicas(r.facts()) && to.to() != target::where::slot && !has_waiters_ && config_.lanes > 1) {
        refuse(r, error{errc::invalid_argument, wait_needs_slot});
        return;
    }
    if (r.facts().how == handling::without_keys) {
        if (!each) {
            submit(r);
            return;
        }
        r.facts().how = handling::ordinary;  // the caller asks what each node says
    }
    const bool to_one = !each || r.facts().route == key_route::named_node;
    switch (to.to()) {
        case target::where::by_command:
            if (to_one) {
                submit(r);
                return;
            }
            break;
        case target::where::primary:
            if (to_one) {
                r.insist_on_primary();
                submit(r);
                return;
            }
            break;
        case target::where::replica:
            want_replicas();
            if (to_one) {
                r.prefer_replica();
                submit(r);
                return;
            }
            break;
        case target::where::slot:
            if (to.slot() >= slot_count) {
                turn_away(r, error{errc::invalid_argument, "slot " + std::to_string(to.slot()) + " is not below " +
                                                               std::to_string(slot_count)});
                return;
            }
            // For the slot of its own keys, the target says nothing new, and the command follows redirects. But
            // exactly_once() refuses each target that names nodes: see take_effect_once().
            if (to_one && r.facts().route == key_route::slot && r.facts().slot == to.slot() &&
                !r.wants(demand::exactly_once)) {
                r.insist_on_primary();
                submit(r);
                return;
            }
            break;
        default:
            break;
    }
    if (!asks_for_confirmation(r)) {
        r.route.substitute = std::make_unique<scatter>(*this, r, to, each);
    } else if (!each) {
        r.route.substitute = std::make_unique<confirmed_call>(*this, r, &to);
    } else {
        refuse(r, error{errc::invalid_argument, "confirmed_by() needs one result for all nodes: use execute()"});
        return;
    }
    r.facts().route = key_route::any;  // the parts have routes of their own
    submit(r);
} catch (const std::bad_alloc&) {
    no_memory(r, executed::no);
}

void engine::start_elsewhere(request& r) {
    if (r.facts().route != key_route::slot && r.facts().route != key_route::unlisted && !r.route.substitute &&
        r.route.pinned == routing::no_node && r.route.shard == routing::no_node && r.route.session == nullptr &&
        !one_shard()) {
        const auto how = routing::spread_of(r.facts());
        // A command that is not in the command table cannot be split: its parts would lack the encoded name.
        const bool whole = how == routing::spread::slots && r.facts().info->id == command_id::raw;
        if (how != routing::spread::one && !whole) r.route.substitute = std::make_unique<scatter>(*this, r, how);
    }
    begin(r);
}

// Routes a request, for the first time or after a wait.
void engine::begin(request& r) {
    if (gate_.keeps_behind(r)) return;
    // The keys of a command that the table does not have are looked up, unless its node is known.
    if (r.facts().route == key_route::unlisted && r.route.pinned == routing::no_node && router_.ready() &&
        !one_shard()) {
        if (!resolver_.resolve(r)) {
            // The answer ends the wait. The time is for later requests: this one may be given up before.
            wait(r, io::clock::now() + policy_.max_delay, false);
            return;
        }
        r.route.attempt.reset(special_subject(r));
        start_elsewhere(r);
    } else if (!r.route.substitute) {
        perform(r, r.route.attempt.start(router_, policy_));
    } else if (router_.ready()) {
        if (gate_.keeps(r)) return;
        r.move_to(request::place::scattered);
        r.route.substitute->start();
    } else {
        perform(r, {.act = routing::action::wait, .refresh = true, .delay = policy_.max_delay});
    }
}

void engine::perform(request& r, const routing::step& s) {
    if (s.refresh) [[unlikely]] {
        if (s.act == routing::action::send) {
            updater_->patched(io::clock::now(), s.node);
        } else {
            updater_->want(io::clock::now());
        }
    }
    switch (s.act) {
        case routing::action::send:
            if (r.order.late_write != 0 && !first_try_is_over(r, s.node)) return;
            if (waiting_.blocks(r)) {
                wait_behind(r);
            } else if ((!s.asking || s.lost_script) && waits_for_siblings(r)) {
                return;
            } else if (r.route.session != nullptr || r.facts().how == handling::blocks) {
                exclusive_.send(r, s.node, s.reading, s.asking);
            } else if (r.route.confirmation != nullptr && !s.reading && !s.asking) [[unlikely]] {
                send_confirmed(r, s.node);
            } else if (s.apart || (r.route.confirmation != nullptr && !s.reading)) [[unlikely]] {
                send_apart(r, s);
            } else if (r.order.caller != nullptr && s.asking) [[unlikely]] {
                send_ahead(r, s);
            } else {
                connection_to(s.node, s.reading).submit(r, s.asking);
            }
            return;
        case routing::action::wait:
            wait(r, io::clock::now() + s.delay, s.alone);
            return;
        case routing::action::finish:
            break;
    }
    const auto because = [&r] { return r.route.last_error ? ": " + r.route.last_error->text() : std::string{}; };
    switch (s.how) {
        case routing::verdict::reply:
            // An error instead of a transaction's replies: the transaction was discarded.
            fail(r, *r.route.last_error, r.facts().how == handling::transaction ? executed::no : executed::yes);
            return;
        case routing::verdict::refused:
            fail(r, *r.route.last_error, executed::no);
            return;
        case routing::verdict::of_a_cluster:
            fail(r,
                 error{errc::server_error, r.route.last_error->text() +
                                               " (the server is part of a cluster, for which there "
                                               "is valkeyxx::cluster)"},
                 executed::no);
            return;
        case routing::verdict::too_many_redirects:
            fail(r, error{errc::too_many_redirects, "redirected too often; the last redirect" + because()},
                 executed::no);
            return;
        case routing::verdict::lost:
            fail(r,
                 error{errc::connection_lost, "the connection was lost before the reply arrived" + because() +
                                                  (r.route.attempt.was_cut_off() ? likely_limit(r) : std::string{})},
                 executed::unknown);
            return;
        case routing::verdict::ends_connections:
            fail(r,
                 error{errc::connection_lost,
                       "the server closed the connection each time the command was sent, at last on a connection of "
                       "its own" +
                           likely_limit(r)},
                 executed::no);
            return;
        case routing::verdict::nowhere:
            fail(r,
                 r.route.last_error ? *r.route.last_error : error{errc::unknown_node, "the node has left the cluster"},
                 executed::no);
            return;
        case routing::verdict::exhausted:
        case routing::verdict::shut_out:
            fail(r, *r.route.last_error, executed::no);
            return;
        case routing::verdict::no_target:
            fail(r,
                 error{errc::invalid_argument,
                       "it changes the node that runs it, so the client does not choose one: name the node with the "
                       "target on(node), or with set_default_node()"},
                 executed::no);
            return;
        case routing::verdict::cross_slot:
            fail(r,
                 error{errc::cross_slot,
                       "the keys hash to different slots, which no single node can serve" +
                           slots_of_keys(*r.facts().info, r.bytes()) +
                           "; give them a common hash tag such as {user:1}, or use across_slots to send "
                           "one command for each"},
                 executed::no);
            return;
    }
}

std::string engine::likely_limit(const request& r) {
    if (r.bytes().size() >= routing::least_request_limit) {
        return ": its " + std::to_string(r.bytes().size()) +
               " bytes may exceed the server's limit (client-query-buffer-limit)";
    }
    if (!r.route.attempt.ends_connections()) return {};
    return ": its reply may exceed the server's limit (client-output-buffer-limit normal)";
}

// The command of a transaction that the server has refused.
std::string engine::refused_part(const request& r) {
    return std::string{routing::name_in(routing::words_of(r.bytes(), r.wire.transaction->refused))};
}

routing::retry_policy engine::policy_for(const request& r) const noexcept {
    routing::retry_policy policy = policy_;
    if (r.facts().own_retries) policy.retries = static_cast<retry_on>(r.facts().retries);
    return policy;
}

void engine::rejected(request& r, std::string_view text) noexcept try {
    r.move_to(request::place::nowhere);
    if (r.facts().how == handling::once_script && must_start_over(r, text)) return;
    if (r.facts().how == handling::script) text = r.wire.on->explain_script_error(r, text);
    const bool by_its_parts = r.wire.transaction && r.wire.transaction->refusal;
    if (by_its_parts) {
        text = *r.wire.transaction->refusal;  // the error of EXEC is only a consequence of this one
        if (r.wire.transaction->multi_refused) {
            fail(r, resp::read_server_error(text), executed::unknown);
            return;
        }
    }
    const routing::retry_policy policy = policy_for(r);
    routing::redirect said = said_by(r, text, policy.retries);
    // The connection of a session cannot change to reading from a replica.
    said.of_read =
        r.facts().info->has(command_flags::readonly) && !r.wants(demand::primary) && r.route.session == nullptr;
    if (servers_ == detail::layout::one_server) {
        primary_question_.refused(r, text);
        // A script may have run before one of its writes was refused, but the server is a replica all the same.
        const bool in_script =
            routing::read_program_error(text, slot_count, true).kind == routing::rejection::read_only;
        if (in_script || said.kind == routing::rejection::read_only) r.wire.on->renew();
    }
    const routing::node_id from = r.route.attempt.at();
    const auto before = router_.tick();
    if (said.kind != routing::rejection::none && r.room.counted) r.wire.on->count_refusal();
    const routing::step s = r.route.attempt.on_error(said, router_, policy);
    writes_.sent_again(r, from, s);
    if (router_.tick() != before) {  // a MOVED, whether the command follows it now or after a wait
        map_outdated();
        note_departures();
        if (said.kind == routing::rejection::moved) updater_->slot_moved(said.slot);
        look_for_special();
    }
    // After ASK, others have followed it to the new node: see send_ahead().
    const bool follows_ask = s.asking && !s.lost_script;
    if (r.order.caller != nullptr && s.act != routing::action::finish && !follows_ask &&
        r.route.attempt.leads_to_primary()) {
        come_back_first(r);
    }
    r.route.last_error = resp::read_server_error(text);
    if (by_its_parts) r.route.last_error = r.route.last_error->refusing(refused_part(r));
    if (from != routing::no_node) ++tally(from).errors;
    if (s.lost_script) r.wire.on->forget_scripts_before(r);
    if ((s.act == routing::action::wait || s.lost_script) && is_overtaken(r)) return;
    const bool same_node = s.lost_script || (s.node == from && !s.asking);
    // If the server does not send it on, a replica could not answer a read, which goes to the next node.
    if (s.act == routing::action::send && said.sends_on() && !same_node) {
        note_redirect(s, r, from);
    } else if (s.act != routing::action::finish) {
        ++stats_.retries;
        reporter_.retried(r, *r.route.last_error);
    }
    perform(r, s);
} catch (const std::bad_alloc&) {
    no_memory(r, executed::unknown);  // the error may mean that the command ran in part
}

void engine::note_redirect(const routing::step& s, const request& r, routing::node_id from) {
    ++(s.asking ? stats_.ask : stats_.moved);
    reporter_.redirected(r, s, from);
}

error engine::with_circumstances(const request& r, const error& why, executed ran) const noexcept {
    try {
        const bool sent = r.route.attempt.at() != routing::no_node;
        return why.with(r.name(), sent ? router_.at(r.route.attempt.at()).text() : std::string{},
                        r.route.attempt.sends(), ran);
    } catch (const std::bad_alloc&) {
        return error{{.code = why.which(), .executed = ran}};
    }
}

void engine::no_memory(request& r, executed ran) noexcept {
    if (detach(r)) ran = executed::unknown;
    r.move_to(request::place::nowhere);
    fail(r, base::no_memory(ran), ran);
}

void engine::fail(request& r, const error& why, executed ran) noexcept {
    if (ran == executed::no && r.route.attempt.may_have_run()) ran = executed::unknown;
    error whole = with_circumstances(r, why, ran);
    retire_substitute(r);
    finished(r, &whole);
    r.on_error(std::move(whole));
}

void engine::close() noexcept {
    start_staged();
    if (std::exchange(closed_, true)) return;
    admission_.close();
    updater_->stop();
    authenticator_.close();
    const error why = base::brief_error(errc::client_closed, "the client was closed");
    while (!admission_.waiting().empty()) {
        request& r = admission_.next();
        stop_waiting_for_admission(r);
        refuse(r, why);
    }
    for (connection* const c : std::exchange(full_, {})) {
        while (!c->limit().waiting().empty()) {
            request& r = c->limit().next();
            leave_shard_queue(r);
            fail(r, why, executed::no);
        }
    }
    gate_.close(why);
    no_map(why);
    if (subscriptions_) subscriptions_->close(why);  // before their connections fail, which they would replace
    // The client is closed, so a failing connection can end requests, but start none.
    for (const auto& c : connections_) {
        if (c) c->fail(why);
    }
    barriers_.clear();
    exclusive_.close(why);
    while (!pauses_.empty()) {
        pause& p = pauses_.front();
        timer_queue::remove(p);
        p.on_due(io::clock::now());
    }
    if (timer_) timer_->cancel();
    connections_.clear();
    dirty_.clear();
}

}  // namespace valkeyxx::clients
