#include "features/exactly_once/once_plan.hpp"

#include <algorithm>

#include "command_core/library_calls.hpp"
#include "command_core/table.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::features {

once_plan::once_plan(std::string_view request, const command_facts& facts, bool named, bool one_server)
    : single_{request, &facts} {
    obstacle_ = facts.how == handling::transaction ? plan_transaction(one_server) : plan_command(named, one_server);
}

const char* once_plan::obstacle_behind(protocol::peer_kind peer) const {
    if (is_script(form_) || !needs_one_key(peer, form_, *commands().front().facts->info)) return nullptr;
    const auto key = only_key_of(commands().front());
    const bool has_one_key =
        key && std::ranges::all_of(commands(), [&](const auto& c) { return only_key_of(c) == key; });
    return has_one_key ? nullptr
                       : "it has several keys, and the server may be a proxy that keeps them on different servers";
}

const char* once_plan::plan_command(bool named, bool one_server) {
    if (named) {
        name_ = read_once_name(single_.bytes);
        single_.bytes = without_once_name(single_.bytes);
        // All commands without a name would share one record, and only the first would run.
        if (name_.text.empty()) return "its name is empty";
    }
    form_ = has_program(*single_.facts) ? once_form::script : named ? once_form::named : once_form::one;
    return once_obstacle(single_, one_server);
}

// A transaction has no slot if each of its commands has keys of several, or none.
const char* once_plan::plan_transaction(bool one_server) {
    const command_facts& whole = *single_.facts;
    const auto all = routing::queued_in(single_.bytes);
    if (all.empty() || (whole.route != key_route::slot && !one_server)) return "it has no key";
    queued_facts_.reserve(all.size());  // `queued_` points to its elements
    queued_.reserve(all.size());
    for (const std::string_view command : all) {
        const listed_command& info = entry_of(routing::words_of(command));
        queued_facts_.push_back({.info = &info, .slot = whole.slot, .route = key_route::slot, .how = info.how});
        queued_.push_back({command, &queued_facts_.back()});
        if (has_program(queued_facts_.back())) return "it contains a script, which no other script can run";
        if (const char* const why = once_obstacle(queued_.back(), one_server)) return why;
    }
    return nullptr;
}

}  // namespace valkeyxx::features
