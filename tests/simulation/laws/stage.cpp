#include "laws/stage.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace valkeyxx::simulation::laws {

stage::stage(scenario s, trace::mode m)
    : plan{std::move(s)},
      servers{plan.servers, m},
      neighbour{has_fault(fault::reuse_address) || has_fault(fault::change_cluster) ? std::make_unique<world>(&servers)
                                                                                    : nullptr} {}

bool stage::has_fault(fault kind) const {
    const auto& planned = plan.servers.faults;
    return std::any_of(planned.begin(), planned.end(), [kind](const planned_fault& f) { return f.kind == kind; });
}

void stage::violates(symptom what, const call_record& r, const std::string& text) {
    found.violations.push_back({.what = what, .text = text + ": " + calls.describe(r)});
}

std::string stage::channel_of(channel_kind kind) const {
    if (kind == channel_kind::shard) return "news" + servers.keys.keys()[0].tag;
    return kind == channel_kind::channel ? "news" : "topic.sport";
}

bool stage::share_a_slot(const call_record& a, const call_record& b) const {
    const auto slot = [this](std::size_t key) { return servers.keys.keys()[key].slot; };
    const auto has_key_of = [&](const call_record& r, const call_record& other) {
        return slot(r.key) == slot(other.key) ||
               (r.what == verb::read_many && slot(key_beside(r.key)) == slot(other.key));
    };
    return has_key_of(a, b) || has_key_of(b, a);
}

bool stage::is_lost(const call_record& write) const {
    const chunk_index chunk = servers.keys.chunk_with(write.key);
    const bool had_other_owner =
        !std::has_single_bit(history.owners_of(write.key, scheduler::start, time_point::max()));
    const int owner = servers.nodes.owner(chunk);
    return had_other_owner && owner != nobody &&
           servers.nodes.at(owner).read(write.key).find(write.token()) == std::string::npos;
}

node_set stage::nodes_for(const call_record& r) const {
    if (r.primary == nobody || (r.is_keyless() && (plan.is_cluster() || r.options.target != aim::none)))
        return all_nodes;
    const node_set owners = history.owners_of(r.key, r.started, r.done.value_or(time_point::max()));
    return replicas_may_answer(r) || r.options.target == aim::replica ? owners | r.shard : owners;
}

bool stage::replicas_may_answer(const call_record& r) const {
    if (!r.reads() || r.how == way::session) return false;
    if (r.options.target != aim::none) return r.options.target == aim::replica;
    if (r.what == verb::cached_read && settings().cache.enabled && r.how != way::transaction) return false;
    if (r.options.at_most_stale) return r.options.at_most_stale->count() != 0;
    return r.options.read.value_or(settings().reads) != read_from::primary;
}

bool stage::takes_effect_once(const call_record& r) const {
    if (r.how >= way::session || r.module_command != nullptr) return false;
    if (r.options.exactly_once) return true;
    const bool by_setting = settings().repeat == repeat_policy::exactly_once && !r.options.repeatable;
    return by_setting && (r.what == verb::append || r.what == verb::push || r.what == verb::set);
}

bool stage::may_run_twice(const call_record& r) const {
    return !takes_effect_once(r) && (r.options.repeatable || settings().repeat == repeat_policy::at_least_once);
}

int stage::most_confirmations_for(const call_record& r) const {
    if (r.reads() && r.how != way::transaction && r.how != way::session) return 0;
    const bool may_be_recorded = r.options.exactly_once || settings().repeat == repeat_policy::exactly_once;
    const int of_records = may_be_recorded && r.how < way::session ? settings().min_replicas_acknowledging : 0;
    const bool may_write = r.writes() || r.reads() || r.what == verb::exec;
    const int of_client = may_write && !r.options.unconfirmed ? settings().confirmed_by : 0;
    return std::max(r.options.confirmed_by != 0 ? r.options.confirmed_by : of_client, of_records);
}

int stage::confirmations_for(const call_record& r) const {
    if ((!r.writes() && r.what != verb::exec) || r.how == way::queued) return 0;
    const bool opts_out = (r.what == verb::exec ? calls.of(r.about) : r).options.unconfirmed || r.what == verb::pop;
    const int asked = r.options.confirmed_by != 0 || opts_out ? r.options.confirmed_by : settings().confirmed_by;
    const bool is_recorded =
        takes_effect_once(r) && (r.what == verb::append || r.what == verb::push || r.what == verb::set);
    return std::max(asked, is_recorded ? settings().min_replicas_acknowledging : 0);
}

}  // namespace valkeyxx::simulation::laws
