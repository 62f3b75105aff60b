#include "client/engine/exactly_once/once_choice.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <new>
#include <string>
#include <utility>
#include <vector>

#include "client/engine/engine.hpp"
#include "client/engine/exactly_once/once_call.hpp"
#include "client/engine/exactly_once/once_calls.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::clients {
namespace {

using features::once_form;
using features::once_member;

// The commands between MULTI and EXEC.
struct transaction_parts {
    std::vector<std::string_view> bytes;
    std::vector<command_facts> facts;

    explicit transaction_parts(const request& r) : bytes{routing::queued_in(r.bytes())} {
        for (const std::string_view command : bytes) {
            const listed_command* const known = routing::listed(routing::words_of(command));
            const listed_command& info = known != nullptr ? *known : info_of(command_id::raw);
            facts.push_back({.info = &info, .slot = r.facts().slot, .route = key_route::slot, .how = info.how});
        }
    }
    [[nodiscard]] std::vector<once_member> members() const {
        std::vector<once_member> all;
        all.reserve(facts.size());
        for (std::size_t i = 0; i < facts.size(); ++i) all.push_back({bytes[i], &facts[i]});
        return all;
    }
};

// A transaction has no slot if each of its commands has keys of several, or none.
const char* obstacle_in(const engine& e, const request& transaction, std::span<const once_member> commands) {
    if (commands.empty() || (transaction.facts().route != key_route::slot && !e.one_shard())) return "it has no key";
    for (const once_member& c : commands) {
        if (features::has_program(*c.facts)) return "it contains a script, which no other script can run";
        if (const char* const why = features::once_obstacle(c, e.one_shard())) return why;
    }
    return nullptr;
}

once_call& substitute_once(engine& e, request& r, once_form how, std::span<const once_member> commands,
                           std::vector<request*> observed, const features::once_name* name = nullptr) {
    auto call = std::make_unique<once_call>(e, r, how, commands, std::move(observed), name);
    once_call& made = *call;
    r.route.substitute = std::move(call);
    r.facts().route = key_route::any;  // the substitute has a route of its own
    return made;
}

std::vector<request*> observed_in(const engine& e, request& r) {
    return e.report().follows(r) ? std::vector{&r} : std::vector<request*>{};
}

// Each returns why the request cannot take effect once; nullptr: it has its substitute.
const char* substitute_transaction(engine& e, request& r, bool asked_for) {
    const transaction_parts parts{r};
    const auto commands = parts.members();
    if (const char* const why = obstacle_in(e, r, commands)) return why;
    const auto is_optional = [](const once_member& c) { return features::has_optional_record(*c.facts); };
    const bool optional = !asked_for && (r.facts().route != key_route::slot ||
                                         std::any_of(commands.begin(), commands.end(), is_optional));
    if (optional && e.once().leaves_out_optional()) return once_calls::no_right;
    once_call& call = substitute_once(e, r, once_form::transaction, commands, observed_in(e, r));
    if (optional) call.make_record_optional();
    return nullptr;
}

const char* substitute_command(engine& e, request& r, bool named, bool asked_for) {
    const once_member command{named ? features::without_once_name(r.bytes()) : r.bytes(), &r.facts()};
    const auto name = named ? features::read_once_name(r.bytes()) : features::once_name{};
    // All commands without a name would share one record, and only the first would run.
    if (named && name.text.empty()) return "its name is empty";
    if (const char* const why = features::once_obstacle(command, e.one_shard())) return why;
    const auto form = features::has_program(r.facts()) ? once_form::script : named ? once_form::named : once_form::one;
    const bool optional = !asked_for && features::has_optional_record(r.facts());
    if (optional && e.once().leaves_out_optional()) return once_calls::no_right;
    once_call& call = substitute_once(e, r, form, std::array{command}, observed_in(e, r), named ? &name : nullptr);
    if (optional) call.make_record_optional();
    return nullptr;
}

// Not for a command that the server will refuse, or whose parts take effect once.
bool deserves_warning(const engine& e, const request& r) noexcept {
    if (r.facts().route == key_route::cross_slot && !e.one_shard()) return false;
    if (r.facts().how != handling::transaction && features::is_malformed({r.bytes(), &r.facts()})) return false;
    return features::has_effect_twice(r.facts());
}

}  // namespace

bool take_effect_once(engine& e, request& r) {
    const bool named = r.facts().how == handling::named_once;
    const bool asked_for = named || r.facts().how == handling::once || r.wants(demand::exactly_once);
    if (named || r.facts().how == handling::once) r.facts().how = handling::ordinary;
    // The parts of a command with a target are checked one by one. With a name, they would be sent with the name behind
    // them.
    if (!named && (r.route.substitute || !routing::harmful_twice(r.facts()) || r.own().repeatable())) return true;

    const char* why = nullptr;
    if (r.route.session != nullptr) {
        why = "it runs in a session, which cannot be continued on another connection";
    } else if (r.route.substitute || r.wants(demand::own_target)) {
        why = "its target names the nodes";
    } else {
        why = r.facts().how == handling::transaction ? substitute_transaction(e, r, asked_for)
                                                     : substitute_command(e, r, named, asked_for);
    }
    if (why == nullptr) return true;
    if (asked_for) return e.refuse_argument(r, std::string{"it cannot take effect exactly once: "} + why);
    if (deserves_warning(e, r)) e.once().tell_unsupported(r, why);
    return true;
}

void submit_together(engine& e, request& r, std::span<const once_member> commands,
                     std::vector<request*> observed) noexcept {
    try {
        // Then the group can be sent again.
        const bool waits_for_memory = (e.policy_for(r).retries & retry_on::resources) != retry_on::nothing;
        substitute_once(e, r, waits_for_memory ? once_form::with_memory : once_form::several, commands,
                        std::move(observed));
    } catch (const std::bad_alloc&) {
        e.no_memory(r, executed::no);
        return;
    }
    e.submit(r);
}

}  // namespace valkeyxx::clients
