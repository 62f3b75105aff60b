#include "client/engine/exactly_once/once_choice.hpp"

#include <array>
#include <memory>
#include <new>
#include <string>
#include <vector>

#include "client/engine/engine.hpp"
#include "client/engine/exactly_once/once_call.hpp"
#include "routing/exactly_once/once_script.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::clients {
namespace {

using routing::once_member;
using routing::once_request;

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

const char* obstacle_in(std::span<const once_member> commands) {
    for (const once_member& c : commands) {
        if (routing::has_program(*c.facts)) return "it contains a script, which no other script can run";
        if (const char* const why = routing::once_obstacle(c)) return why;
    }
    return nullptr;
}

void substitute_once(engine& e, request& r, once_request::form how, std::span<const once_member> commands,
                     const routing::once_name* name) {
    r.route.substitute = std::make_unique<once_call>(e, r, how, commands, name);
    r.facts().route = key_route::any;  // the substitute has a route of its own
}

}  // namespace

bool take_effect_once(engine& e, request& r) {
    const bool named = r.facts().how == handling::named_once;
    const bool asked_for = named || r.facts().how == handling::once || r.wants(demand::exactly_once);
    if (named || r.facts().how == handling::once) r.facts().how = handling::ordinary;
    // The parts of a command with a target are checked one by one. With a name, they would be sent with the name behind
    // them.
    if (!named && (r.route.substitute || !routing::harmful_twice(r.facts()) || r.own().repeatable())) return true;

    const char* why = r.route.session != nullptr
                          ? "it runs in a session, which cannot be continued on another connection"
                      : r.route.substitute || r.wants(demand::own_target) ? "its target names the nodes"
                                                                          : nullptr;
    if (r.facts().how == handling::transaction && why == nullptr) {
        const transaction_parts parts{r};
        const auto commands = parts.members();
        why = r.facts().route == key_route::slot ? obstacle_in(commands) : "it has no key";
        if (why == nullptr) {
            substitute_once(e, r, once_request::form::transaction, commands, nullptr);
            return true;
        }
    }
    const once_member command{named ? routing::without_once_name(r.bytes()) : r.bytes(), &r.facts()};
    const auto name = named ? routing::read_once_name(r.bytes()) : routing::once_name{};
    // All commands without a name would share one record, and only the first would run.
    if (why == nullptr && named && name.text.empty()) why = "its name is empty";
    if (why == nullptr) why = routing::once_obstacle(command);
    if (why == nullptr) {
        const auto form = routing::has_program(r.facts()) ? once_request::form::script : once_request::form::one;
        substitute_once(e, r, form, std::array{command}, named ? &name : nullptr);
        return true;
    }
    if (!asked_for) return true;  // at most once
    return e.preparer().refuse_argument(r, std::string{"it cannot take effect exactly once: "} + why);
}

void submit_together(engine& e, request& r, std::span<const once_member> commands) noexcept {
    try {
        // Then the group can be sent again.
        const bool waits_for_memory = (e.dispatcher().policy_for(r).retries & retry_on::resources) != retry_on::nothing;
        r.route.demands.add(demand::for_group);
        substitute_once(e, r, waits_for_memory ? once_request::form::with_memory : once_request::form::several,
                        commands, nullptr);
    } catch (const std::bad_alloc&) {
        e.no_memory(r, executed::no);
        return;
    }
    e.submit(r);
}

}  // namespace valkeyxx::clients
