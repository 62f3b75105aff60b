// Passes each event of the engine to the features that need it. Where their order matters, a comment says why.
#include "client/engine/hooks.hpp"

#include "client/assembly/feature_set.hpp"
#include "client/engine/engine.hpp"
#include "client/exactly_once/once_choice.hpp"
#include "client/fanout/fanout_choice.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx::clients {

cache_front& cache_of(engine& e) noexcept {
    return e.features().cache;
}

confirmed_writes& commits_of(engine& e) noexcept {
    return e.features().commits;
}

gathered_writes& gathered_of(engine& e) noexcept {
    return e.features().gathered;
}

replica_checks& checks_of(engine& e) noexcept {
    return e.features().checks;
}

once_calls& once_of(engine& e) {
    auto& once = e.features().once;
    if (!once) once = std::make_unique<once_calls>(e, e.router().random().next());
    return *once;
}

namespace hooks {

// The cache comes before all checks of a write, since cached reads that wait must be sent before that write.
bool answers_at_once(engine& e, request& r) {
    if (r.facts().how == handling::cached && cache_of(e).answers_request(r)) return true;
    if (e.cache() != nullptr && !r.facts().info->has(command_flags::readonly)) cache_of(e).begin_write(r);
    return false;
}

// Confirmation comes first, since a substitute inherits the number of replicas, and hides the keys of its request.
// Exactly-once comes before fan-out, since it refuses a command whose parts could not share one name.
bool prepare(engine& e, request& r) {
    if (r.is_confirmed() || e.settings().confirmed_by != 0) commits_of(e).choose_replicas(r);
    if (e.plain().has_confirmed_writes() && !r.facts().info->has(command_flags::readonly)) commits_of(e).begin_write(r);
    const bool follows_gathered = gathered_of(e).precede(r.facts());
    if (!take_effect_once(e, r)) return false;
    if (follows_gathered && !r.order.shares_request) gathered_of(e).send();
    if (!r.route.substitute && !r.is_part()) choose_nodes(e, r);
    return true;
}

bool prepared(engine& e, request& r) {
    if (r.is_wrapped()) {
        e.count_commands(-1);  // the command that it stands for has been counted
        if (r.is_confirmed()) e.plain().note_confirmed_write();
        if (r.wants(demand::for_group) && r.has_caller()) commits_of(e).begin_write(r);  // of a pipeline
    }
    return r.facts().how != handling::cached || !cache_of(e).waits_for_same(r);
}

void described(request& r) noexcept {
    if (r.is_confirmed() && !routing::may_be_replicated(r.facts())) r.need_replicas(0);
}

void split(engine& e, request& r) {
    split_by_keys(e, r);
}

void submit_cached(engine& e, request& r, io::time_point now) noexcept {
    cache_of(e).submit(r, now);
}

bool allows_plain(engine& e, const command_facts& command) noexcept {
    if (e.plain().has_confirmed_writes() && (commits_of(e).needs_tracking(command) || gathered_of(e).precede(command)))
        return false;
    return command.info->has(command_flags::readonly) || e.cache() == nullptr || !cache_of(e).needs_tracking(command);
}

void plain_written(engine& e, const command_facts& command, std::string_view bytes) noexcept {
    cache_of(e).overwrite(command, bytes);
}

void write_tracked(engine& e, request& r) noexcept {
    cache_of(e).go_on_with_write(r);
}

bool divert(engine& e, request& r, const routing::step& next) {
    return commits_of(e).divert(r, next);
}

void keep_reply(engine& e, request& write, reply_view reply) noexcept {
    commits_of(e).replied(write, reply);
}

void in_doubt(engine& e, request& write, connection* on) noexcept {
    commits_of(e).in_doubt(write, on);
}

error not_confirmed_in_time(engine& e, const request& write) {
    return commits_of(e).timeout_of(write);
}

void ended(engine& e, request& r, const error* why) noexcept {
    cache_of(e).ended(r, why);
}

bool has_waiting(engine& e) noexcept {
    return cache_of(e).joined().has_ended() || commits_of(e).is_active() || !gathered_of(e).empty();
}

bool can_resume(engine& e) noexcept {
    return (cache_of(e).joined().has_ended() && cache_of(e).joined().can_resume()) ||
           (commits_of(e).is_active() && commits_of(e).can_step()) || !gathered_of(e).empty();
}

void resume(engine& e) noexcept {
    cache_of(e).joined().resume();
}

void before_writing(engine& e) noexcept {
    if (!gathered_of(e).empty()) gathered_of(e).send();
    if (commits_of(e).is_active()) commits_of(e).step();
}

bool send_ahead(engine& e) noexcept {
    if (!commits_of(e).has_enough() && !gathered_of(e).was_full()) [[likely]]
        return false;
    commits_of(e).send_ahead(gathered_of(e).take_was_full());
    return true;
}

void topology_edited(engine& e, bool is_new) {
    if (e.cache() != nullptr) cache_of(e).topology_edited(is_new);
}

void topology_changed(engine& e) noexcept {
    commits_of(e).topology_changed();
}

std::shared_ptr<feature_set> make_features(engine& e) {
    return std::make_shared<feature_set>(e);
}

void layout_decided(engine& e) noexcept {
    commits_of(e).set_one_shard(e.one_shard());
    commits_of(e).topology_changed();  // What is queued for a single server must be routed again.
    cache_of(e).joined().send_all();
    if (e.settings().cache.shared && !e.cache()->is_shared()) cache_of(e).warn_of_own_cache();
}

void close(engine& e, const error& why) noexcept {
    cache_of(e).close(why);
    gathered_of(e).close(why);
    commits_of(e).close(why);
}

}  // namespace hooks
}  // namespace valkeyxx::clients
