#include "client/connection/reporter.hpp"

#include <new>
#include <string>
#include <string_view>
#include <utility>

#include "command_core/table.hpp"
#include "protocol/handshake.hpp"
#include "routing/procedure.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/repeat_rule.hpp"

namespace valkeyxx::clients {
namespace {

command_class class_of(const command_facts& facts) noexcept {
    if (facts.how == handling::blocks) return command_class::blocking;
    if (facts.how == handling::transaction) return command_class::transaction;
    if (facts.how == handling::script || facts.info->has(command_flags::hash_script)) return command_class::script;
    if (facts.info->has(command_flags::readonly)) return command_class::read;
    return facts.info->has(command_flags::write) ? command_class::write : command_class::other;
}

bool changes_nothing(const command_facts& facts) noexcept {
    return routing::only_reads(facts) || class_of(facts) == command_class::read;
}

// The name of a command that is not in the command table. Without the memory for it, the table's general name is used.
std::string unlisted_name(const request& r) noexcept {
    try {
        return r.facts().info->id == command_id::raw ? r.name() : std::string{};
    } catch (const std::bad_alloc&) {
        return {};
    }
}

// Without the memory for it, the observer gets none.
std::string procedure_called_by(const request& r) noexcept {
    try {
        return routing::procedure_of(r.facts(), r.bytes());
    } catch (const std::bad_alloc&) {
        return {};
    }
}

// What a transaction consists of.
struct contents {
    std::size_t commands = 1;
    std::string_view all_name = {};
};

// `bytes` are those of a request. For a transaction: MULTI, its commands, EXEC.
contents contents_of(const command_facts& facts, std::string_view bytes) noexcept {
    if (facts.how != handling::transaction) return {};
    try {
        contents found{.commands = 0};
        bool same = true;
        for (const std::string_view command : routing::queued_in(bytes)) {
            const std::string_view name = routing::name_in(routing::words_of(command));
            same = same && (found.commands == 0 || name == found.all_name);
            found.all_name = name;
            ++found.commands;
        }
        if (!same) found.all_name = {};
        return found;
    } catch (const std::bad_alloc&) {
        return {.commands = 0};  // unknown
    }
}

}  // namespace

reporter::reporter(const config& settings, const routing::router& router, exception_count::element_type& thrown)
    : to_{settings.watcher.get()},
      settings_{settings},
      router_{router},
      thrown_{thrown},
      wants_commands_{to_ != nullptr && to_->wants_commands()},
      wants_starts_{wants_commands_ && to_->wants_starts()},
      takes_groups_{wants_commands_ && to_->takes_groups()} {}

void reporter::started(request& r) const noexcept {
    if (r.at_end.has(on_end::tell_observer)) return;  // since it began to wait for admission
    if (r.wants(demand::for_group)) return;
    r.trace = {.began = io::clock::now()};
    if (wants_starts_) {
        void* const whole = r.whole_started();
        const std::string unlisted = unlisted_name(r);
        const contents inside = contents_of(r.facts(), r.bytes());
        const std::string procedure = procedure_called_by(r);
        r.trace.started = tell(&observer::command_started, {.name = unlisted.empty() ? r.facts().info->name : unlisted,
                                                            .what = class_of(r.facts()),
                                                            .whole = whole,
                                                            .database = settings_.database,
                                                            .commands = inside.commands,
                                                            .all_name = inside.all_name,
                                                            .procedure = procedure});
    }
    r.at_end.add(on_end::tell_observer);
}

void reporter::ended(request& r, const error* why) const noexcept {
    const std::string unlisted = unlisted_name(r);
    const routing::node_id at = r.route.attempt.at();
    const bool several = r.where() == request::place::substituted;
    const auto of = r.is_part() ? ended_command::scope::part : ended_command::scope::one;
    tell(&observer::command_ended,
         {.name = unlisted.empty() ? r.facts().info->name : unlisted,
          .what = class_of(r.facts()),
          .of = several ? ended_command::scope::several : of,
          .node = several || at == routing::no_node ? nullptr : &router_.at(at),
          .why = why,
          .sends = several ? 0 : r.route.attempt.sends(),
          .took = std::chrono::duration_cast<std::chrono::nanoseconds>(io::clock::now() - r.trace.began),
          .started = r.trace.started,
          .only_reads = why != nullptr && changes_nothing(r.facts())});
}

void reporter::refused(request& r, const error& why) const noexcept {
    if (r.wants(demand::for_group)) return;
    started(r);
    r.at_end.remove(on_end::tell_observer);
    const std::string unlisted = unlisted_name(r);
    tell(&observer::command_ended, {.name = unlisted.empty() ? r.facts().info->name : unlisted,
                                    .what = class_of(r.facts()),
                                    .of = r.is_part() ? ended_command::scope::part : ended_command::scope::one,
                                    .why = &why,
                                    .started = r.trace.started,
                                    .only_reads = changes_nothing(r.facts())});
}

void* reporter::started_plain(const command_facts& facts, void* whole) const noexcept {
    return tell(&observer::command_started,
                {.name = facts.info->name, .what = class_of(facts), .whole = whole, .database = settings_.database});
}

void reporter::found_in_cache(const command_facts& facts, io::time_point called) const noexcept {
    void* const started = wants_starts_ ? started_plain(facts, nullptr) : nullptr;
    tell(&observer::command_ended,
         {.name = facts.info->name, .what = class_of(facts), .took = io::clock::now() - called, .started = started});
}

void reporter::answered(const command_facts& each, std::size_t count, routing::node_id by,
                        std::chrono::nanoseconds took, void* started, ended_command::scope of) const noexcept {
    const ended_command what{.name = each.info->name,
                             .what = class_of(each),
                             .of = of,
                             .node = &router_.at(by),
                             .sends = 1,
                             .took = took,
                             .started = started,
                             .count = takes_groups_ ? count : 1};
    for (std::size_t told = 0; told != count; told += what.count) tell(&observer::command_ended, what);
}

void reporter::sent(const request& r, const endpoint& peer) const noexcept {
    if (follows(r)) tell(&observer::command_sent, {.started = r.trace.started, .peer = &peer});
    for (const request* const command : r.stands_for()) {
        tell(&observer::command_sent, {.started = command->trace.started, .peer = &peer});
    }
}

void reporter::retried(const request& r, const error& why) const {
    if (!active()) return;
    tell(&observer::retried, r.name(), why.text());
    const routing::node_id from = r.route.attempt.at();
    repeated(r, {.how = repeated_command::cause::retry,
                 .from = from == routing::no_node ? nullptr : &router_.at(from),
                 .why = &why});
}

void reporter::redirected(const request& r, const routing::step& next, routing::node_id from) const noexcept {
    if (!active()) return;
    tell(&observer::redirected, next.asking ? observer::redirect_kind::ask : observer::redirect_kind::moved,
         r.route.attempt.slot(), router_.at(from), router_.at(next.node));
    repeated(r, {.how = next.asking ? repeated_command::cause::ask : repeated_command::cause::moved,
                 .from = &router_.at(from),
                 .to = &router_.at(next.node)});
}

void reporter::repeated(const request& r, repeated_command what) const noexcept {
    if (!wants_starts_) return;
    if (follows(r)) {
        what.started = r.trace.started;
        tell(&observer::command_repeated, what);
    }
    for (const request* const command : r.stands_for()) {
        what.started = command->trace.started;
        tell(&observer::command_repeated, what);
    }
}

void reporter::topology_changed(std::shared_ptr<const shard_map> now) {
    const auto before = std::exchange(topology_, std::move(now));
    tell(&observer::topology_changed, *topology_);
    const shard_map none;
    const shard_map& was = before ? *before : none;
    if (was != *topology_) tell(&observer::topology_replaced, was, *topology_);
}

void reporter::attach(const monitor& client) noexcept try {
    attached_ = true;
    tell(&observer::attached, client);
    if (protocol::accepted_client_name(settings_.client_name) == settings_.client_name) return;
    warn("client_name_changed", errc::invalid_argument,
         "config::client_name has characters that servers refuse, which are sent as '_': use printable ASCII "
         "characters without blanks");
} catch (const std::bad_alloc&) {
    // The client works without the warning.
}

bool reporter::is_first(once what) const noexcept {
    const unsigned bit = 1U << static_cast<unsigned>(what);
    return active() && (std::exchange(warned_, warned_ | bit) & bit) == 0;
}

void reporter::warn(std::string_view event, errc kind, std::string_view text, const endpoint* node) const noexcept try {
    const error why{kind, std::string{text}};
    tell(&observer::happened, {.name = event, .level = log_level::warning, .node = node, .why = &why});
} catch (const std::bad_alloc&) {
    // The client works without the warning.
}

}  // namespace valkeyxx::clients
