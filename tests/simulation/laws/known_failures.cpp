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

constexpr auto all_known = std::to_array<known_failure>({
    {"asking_inside_multi",
     "a session that has followed ASK sends ASKING after the user's MULTI, which adds replies to those of EXEC",
     [](const stage& s, const violation& v) {
         return v.what == symptom::wrong_reply && v.call->what == verb::exec &&
                (s.has_fault(fault::migrate) || s.has_fault(fault::add_shard) || s.has_fault(fault::merge_shard));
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
                std::any_of(all.begin(), all.end(), is_earlier);
     }},
    {"unknown_command_ignores_its_slot",
     "a command that is unknown or has on_slot() may be overtaken, or wait for given-up writes of any shard",
     [](const stage& s, const violation& v) {
         const bool is_held_up = v.what == symptom::failed && says(v, "an earlier write for its slot was given up");
         const auto is_open = [&](const call_record& r) {
             const bool is_unknown = r.module_command != nullptr;
             const bool has_slot = r.options.target == aim::slot;
             return (is_held_up ? is_unknown || has_slot : is_unknown && has_slot) && r.started <= v.call->started &&
                    r.done > v.call->started;
         };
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
