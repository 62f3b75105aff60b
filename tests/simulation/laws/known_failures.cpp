#include "laws/known_failures.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <initializer_list>
#include <string>

namespace valkeyxx::simulation::laws {

namespace {

bool says(const violation& v, std::string_view words) {
    return v.call->failure && v.call->failure->message().find(words) != std::string::npos;
}

bool is_one_of(const violation& v, std::initializer_list<symptom> symptoms) {
    return std::find(symptoms.begin(), symptoms.end(), v.what) != symptoms.end();
}

template <class Test>
bool batch_has(const stage& s, const violation& v, Test test) {
    const auto& all = s.calls.all();
    return std::any_of(all.begin(), all.end(),
                       [&](const call_record& r) { return r.batch == v.call->batch && test(r); });
}

bool follows_takeover(const stage& s, const violation& v) {
    const auto& takeovers = s.servers.nodes.takeovers();
    return !takeovers.empty() && takeovers.front().when <= v.call->done.value_or(time_point::max());
}

bool is_stuck(const violation& v) {
    return is_one_of(v, {symptom::cannot_call, symptom::cannot_publish, symptom::cannot_receive, symptom::never_ends});
}

constexpr auto all_known = std::to_array<known_failure>({
    // --- identity ---
    {"follows_other_cluster", "a node of another cluster is used if it has a known address",
     [](const stage& s, const violation& v) {
         return s.calls.has_met_neighbour() && s.plan.is_cluster() &&
                (is_one_of(
                     v, {symptom::other_deployment, symptom::unreported_gap, symptom::message_lost, symptom::failed}) ||
                 is_stuck(v));
     }},
    {"publishes_at_former_node", "a client that only publishes stays at a node that was removed, cut off or demoted",
     [](const stage& s, const violation& v) {
         return v.what == symptom::cannot_publish && v.call->succeeded() && follows_takeover(s, v);
     }},
    {"subscribes_at_former_node",
     "a subscriber stays at a node that was removed, cut off or demoted, and reports no gap",
     [](const stage& s, const violation& v) {
         const bool stays = s.has_fault(fault::remove_node) || s.has_fault(fault::isolate_node) ||
                            (!s.plan.is_cluster() && !s.plan.has_sentinels());
         return is_one_of(v, {symptom::cannot_receive, symptom::unreported_gap}) && stays && follows_takeover(s, v);
     }},
    {"keeps_old_epoch", "sentinels that have started again with a lower epoch are followed late, or never",
     [](const stage& s, const violation& v) {
         const bool is_slow = v.what == symptom::failed && says(v, "which takes a majority");
         return s.has_fault(fault::sentinels_anew) && (is_slow || (is_stuck(v) && follows_takeover(s, v)));
     }},
    {"first_sentinel_call_not_retried",
     "until it has found the primary, a Sentinel client fails at the first silent sentinel",
     [](const stage& /*s*/, const violation& v) {
         return v.what == symptom::failed && *v.call->failure == errc::no_topology && says(v, "no sentinel reported") &&
                v.around != 0;
     }},
    {"keeps_unusable_redirect",
     "after REDIRECT to an address that it cannot reach, the client does not return to its URL",
     [](const stage& s, const violation& v) {
         return (is_stuck(v) || is_one_of(v, {symptom::failed, symptom::message_lost})) && !s.plan.is_cluster() &&
                s.plan.servers.remapped && follows_takeover(s, v);
     }},
    {"waits_at_former_primary",
     "the user's WAIT also goes to a former primary, or to an earlier address of the primary",
     [](const stage& s, const violation& v) {
         return v.call->what == verb::wait && v.what == symptom::failed && *v.call->failure == errc::partly_failed &&
                (!s.plan.is_cluster() || says(v, "WAIT cannot be used with replica") ||
                 s.has_fault(fault::restart_elsewhere));
     }},
    {"session_at_former_primary", "WATCH succeeds at a demoted server, so that each session there fails with REDIRECT",
     [](const stage& s, const violation& v) {
         return v.what == symptom::failed && v.call->how >= way::session && says(v, "REDIRECT") &&
                follows_takeover(s, v);
     }},
    // --- options together ---
    {"asking_inside_multi",
     "a session that has followed ASK sends ASKING after the user's MULTI, which adds replies to those of EXEC",
     [](const stage& s, const violation& v) {
         return v.what == symptom::wrong_reply && v.call->what == verb::exec && s.has_fault(fault::migrate);
     }},
    {"cached_read_at_replica", "a cached read goes to a replica if its pipeline runs apart",
     [](const stage& /*s*/, const violation& v) {
         return is_one_of(v, {symptom::read_at_replica, symptom::stale}) && v.call->what == verb::cached_read &&
                v.call->options.apart;
     }},
    {"refused_in_part",
     "at_most_stale() with a target of several nodes is refused for the replicas and sent to the primaries",
     [](const stage& /*s*/, const violation& v) {
         return v.what == symptom::wrong_executed && says(v, "at_most_stale() needs a choice of nodes");
     }},
    {"overtaken_after_noscript", "an exactly-once write whose script the server has lost is overtaken by later calls",
     [](const stage& s, const violation& v) {
         const auto& all = s.calls.all();
         const auto lacks_script = [](const sighting& at) { return at.refusal.starts_with("NOSCRIPT"); };
         return v.what == symptom::out_of_order && std::any_of(all.begin(), all.end(), [&](const call_record& r) {
                    return r.burst == v.call->burst && std::any_of(r.seen.begin(), r.seen.end(), lacks_script);
                });
     }},
    {"repeatable_overrides_once", "repeatable() of a transaction silently cancels exactly_once() of its commands",
     [](const stage& /*s*/, const violation& v) {
         return is_one_of(v, {symptom::too_few_replicas, symptom::ran_twice}) && v.call->how == way::transaction &&
                v.call->options.repeatable && v.call->options.exactly_once;
     }},
    {"pipeline_waits_for_itself",
     "a pipeline with a blocking command holds the last exclusive connection, and waits for another one",
     [](const stage& s, const violation& v) {
         const auto& all = s.calls.all();
         const auto waits = [](const call_record& r) {
             return r.how == way::pipeline && r.blocks() && r.seen.empty() && r.deadline == time_point::max();
         };
         return v.what == symptom::never_ends &&
                s.settings().max_exclusive_connections != config{}.max_exclusive_connections &&
                std::any_of(all.begin(), all.end(), waits);
     }},
    {"keys_asked_one_at_a_time",
     "commands of a module whose keys only the server can find take a round trip each, also in a pipeline",
     [](const stage& s, const violation& v) {
         const auto& all = s.calls.all();
         const auto is_earlier = [&v](const call_record& r) {
             return r.module_command != nullptr && std::string_view{r.module_command} == "SIM.MOVABLE" &&
                    r.number < v.call->number && r.done > v.call->started;
         };
         return v.what == symptom::failed && s.plan.is_cluster() &&
                (says(v, "in the client for a retry") || says(v, "behind earlier commands")) &&
                std::count_if(all.begin(), all.end(), is_earlier) > 1;
     }},
    {"unknown_command_ignores_its_slot",
     "an unknown command with on_slot() has no order: it is overtaken, and waits for given-up writes of any shard",
     [](const stage& s, const violation& v) {
         const auto is_open = [&v](const call_record& r) {
             return r.module_command != nullptr && r.options.target == aim::slot && r.started <= v.call->started &&
                    r.done > v.call->started;
         };
         const bool is_held_up = v.what == symptom::failed && says(v, "an earlier write for its slot was given up");
         return (is_held_up || v.what == symptom::out_of_order) &&
                std::any_of(s.calls.all().begin(), s.calls.all().end(), is_open);
     }},
    {"retry_mixed_in_group", "commands that share an exactly-once record do not each get their own retry()",
     [](const stage& s, const violation& v) {
         const bool ends_early = v.what == symptom::failed && *v.call->failure == errc::cannot_connect;
         const bool is_once = s.settings().repeat == repeat_policy::exactly_once ||
                              batch_has(s, v, [](const call_record& r) { return r.options.exactly_once; });
         return (v.what == symptom::retried || ends_early) && v.call->how == way::pipeline && is_once &&
                batch_has(s, v, [](const call_record& r) { return r.options.no_retry; });
     }},
});

}  // namespace

std::span<const known_failure> known_failures() noexcept {
    return all_known;
}

}  // namespace valkeyxx::simulation::laws
