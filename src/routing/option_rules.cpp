#include "routing/option_rules.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <utility>

#include "routing/replication/replication.hpp"
#include "routing/retry/repeat_rule.hpp"

namespace valkeyxx::routing {
namespace {

struct option_rule {
    call_option option;
    call_way way;
    option_effect effect;
    std::string_view note;  // for a refusal: what to do instead
};

// scripts/generate/gen_call_options.py makes the table of docs/commands.md from the next two.
constexpr auto option_names =
    std::to_array<std::string_view>({"within()", "read()", "at_most_stale()", "repeatable()", "exactly_once()",
                                     "exactly_once(name)", "retry()", "confirmed_by()", "apart()", "cached()"});

// What is not listed is honoured.
constexpr auto option_rules = std::to_array<option_rule>({
    {call_option::apart, call_way::pipeline, option_effect::for_all, ""},
    {call_option::apart, call_way::stream, option_effect::refused, "use a pipeline"},
    {call_option::within, call_way::transaction, option_effect::refused, "set it for the transaction"},
    {call_option::read, call_way::transaction, option_effect::refused, "use read_from::primary"},
    {call_option::repeatable, call_way::transaction, option_effect::refused, "set it for the transaction"},
    {call_option::exactly_once, call_way::transaction, option_effect::for_all, ""},
    {call_option::named_once, call_way::transaction, option_effect::refused, "use a script"},
    {call_option::retry, call_way::transaction, option_effect::for_all, ""},
    {call_option::confirmed_by, call_way::transaction, option_effect::refused, "set it for the transaction"},
    {call_option::apart, call_way::transaction, option_effect::refused, "set it for the transaction"},
    {call_option::cached, call_way::transaction, option_effect::met, ""},
    {call_option::read, call_way::session, option_effect::honoured, "the first command chooses the node"},
    {call_option::at_most_stale, call_way::session, option_effect::honoured, "refused at a replica"},
    {call_option::repeatable, call_way::session, option_effect::honoured, "first command only"},
    {call_option::exactly_once, call_way::session, option_effect::refused, "send it by the client"},
    {call_option::named_once, call_way::session, option_effect::refused, "send it by the client"},
    {call_option::retry, call_way::session, option_effect::honoured, "first command only"},
    {call_option::cached, call_way::session, option_effect::met, ""},
    {call_option::read, call_way::nodes, option_effect::refused, "leave it out"},
    {call_option::at_most_stale, call_way::nodes, option_effect::honoured, "refused at a replica"},
    {call_option::repeatable, call_way::nodes, option_effect::honoured, "for shards only"},
    {call_option::exactly_once, call_way::nodes, option_effect::refused, "let its keys choose the node"},
    {call_option::named_once, call_way::nodes, option_effect::refused, "let its keys choose the node"},
    {call_option::retry, call_way::nodes, option_effect::honoured, "for shards only"},
    {call_option::cached, call_way::nodes, option_effect::met, ""},
});

constexpr auto way_names =
    std::to_array<std::string_view>({"alone", "in a pipeline", "for one command of a transaction", "in a session",
                                     "in a command stream", "with a target that names nodes"});

// An option that asks for what happens in any case does not count.
bool asks_for(const option_rule& rule, const detail::call_options& own, const command_facts& command) noexcept {
    switch (rule.option) {
        case call_option::within:
            return own.has_limit();
        case call_option::read:
            return own.reads_or(read_from::primary) != read_from::primary &&
                   (rule.way == call_way::transaction || command.info->has(command_flags::readonly));
        case call_option::at_most_stale:
            return own.bounded();
        case call_option::repeatable:
            return own.repeatable();
        case call_option::exactly_once:
            return own.once() && !own.named() && command.how != handling::without_keys && harmful_twice(command);
        case call_option::named_once:
            return own.named();
        case call_option::retry:
            return command.own_retries;
        case call_option::confirmed_by:
            return own.replicas() != 0;
        case call_option::apart:
            return own.apart();
        case call_option::cached:
            return command.how == handling::cached;
    }
    return false;
}

const char* fault_of_values(const detail::call_options& own, const config* client) noexcept {
    static_assert(detail::call_options::most_replicas == 30);
    if (own.has_no_time()) return "the time for within() is not positive";
    if (own.once() && own.repeatable())
        return "repeatable() allows a second run, and exactly_once() rules it out: leave one of them out";
    if (own.replicas() > detail::call_options::most_replicas)
        return "the number of replicas for confirmed_by() is not between 0 and 30";
    if (client != nullptr && own.reads_or(client->reads) == read_from::same_zone && client->availability_zone.empty())
        return "read_from::same_zone needs config::availability_zone";
    return nullptr;
}

const char* misfit_at_replica(const detail::call_options& own, const command_facts& command) noexcept {
    if (own.bounded() && command.how == handling::transaction)
        return "a command has at_most_stale() or read(read_from::primary), but the session is at a replica: use "
               "another";
    if (own.bounded()) {
        return "at_most_stale() needs a choice of nodes, but its target or session is a replica: leave the target out, "
               "or use on_replica()";
    }
    if (own.reads_or(read_from::prefer_replica) == read_from::primary && command.info->has(command_flags::readonly))
        return "read() asks for the primary, but its target or session is a replica: send it by the client, without a "
               "target";
    return nullptr;
}

const char* misfit_of(const detail::call_options& own, const command_facts& command, const call_setting& in) noexcept {
    if (command.how == handling::uncacheable) {
        return command.kept_for.is_zero()
                   ? "the time for cached() is not positive"
                   : "its reply cannot be cached: the command changes its keys, or its reply depends on more than "
                     "their values; leave cached() out";
    }
    if (own.once() && command.repeatable && command.how != handling::once_script && !only_reads(command))
        return "it is marked as repeatable, so it can have no record: leave exactly_once() out";
    if (own.replicas() != 0 && command.how != handling::without_keys && !command.info->has(command_flags::readonly)) {
        if (!may_be_replicated(command)) return "replicas do not get this command, so it cannot have confirmed_by()";
        if (in.after_multi && command.info->id != command_id::exec)
            return "after MULTI it is only queued: use confirmed_by() on the EXEC";
    }
    return in.at_replica ? misfit_at_replica(own, command) : nullptr;
}

[[gnu::noinline]] std::optional<error> objection_of_way(const detail::call_options& own, const command_facts& command,
                                                        call_way way) {
    for (const option_rule& rule : option_rules) {
        if (rule.way != way || rule.effect != option_effect::refused || !asks_for(rule, own, command)) continue;
        std::string text{name_of(rule.option)};
        text.append(" cannot be used ").append(way_names[static_cast<std::size_t>(way)]).append(": ").append(rule.note);
        return error{errc::invalid_argument, std::move(text)};
    }
    return std::nullopt;
}

static_assert(std::ranges::none_of(option_rules,
                                   [](const option_rule& rule) {
                                       return rule.way <= call_way::pipeline && rule.effect == option_effect::refused;
                                   }),
              "objection_to() does not look for these");

}  // namespace

std::string_view name_of(call_option option) noexcept {
    return option_names[static_cast<std::size_t>(option)];
}

option_effect effect_of(call_option option, call_way way) noexcept {
    for (const option_rule& rule : option_rules) {
        if (rule.option == option && rule.way == way) return rule.effect;
    }
    return option_effect::honoured;
}

std::optional<error> objection_to(const detail::call_options& own, const command_facts& command,
                                  const call_setting& in) {
    const char* why = fault_of_values(own, in.client);
    if (why == nullptr) why = misfit_of(own, command, in);
    if (why != nullptr) return error{errc::invalid_argument, why};
    return in.way > call_way::pipeline ? objection_of_way(own, command, in.way) : std::nullopt;
}

}  // namespace valkeyxx::routing
