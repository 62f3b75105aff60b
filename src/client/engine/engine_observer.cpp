// How the engine reports to its observer, and to monitors.
#include <algorithm>
#include <cstddef>
#include <new>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/engine/engine.hpp"
#include "command/table.hpp"
#include "io/context.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/monitor.hpp>
#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

command_class class_of(const command_facts& facts) noexcept {
    if (facts.how == handling::blocks) return command_class::blocking;
    if (facts.how == handling::transaction) return command_class::transaction;
    if (facts.how == handling::script) return command_class::script;
    if (facts.info->has(command_flags::readonly)) return command_class::read;
    return facts.info->has(command_flags::write) ? command_class::write : command_class::other;
}

// The name of a command that is not in the command table. Without the memory for it, the table's general name is used.
std::string unlisted_name(const request& r) noexcept {
    try {
        return r.facts().info->id == command_id::raw ? r.name() : std::string{};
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

engine::~engine() {
    const std::lock_guard lock{sight_->mutex};  // waits for threads that access the engine from outside
    sight_->there = nullptr;
}

// Called before the first connection. Not in the constructor, which may still throw.
void engine::introduce() {
    if (!config_.watcher || std::exchange(introduced_, true)) return;
    config_.watcher->attached(monitor{weak_ref()});
}

void engine::tell_map() {
    const auto before = std::exchange(told_map_, current_map());
    config_.watcher->topology_changed(*told_map_);
    const shard_map none;
    const shard_map& was = before ? *before : none;
    if (was != *told_map_) config_.watcher->topology_replaced(was, *told_map_);
}

void engine::refresh_started() {
    ++stats_.refreshes;
    if (config_.watcher) config_.watcher->refresh_started();
}

void engine::watch(request& r) const noexcept {
    if (r.at_end.has(on_end::tell_observer)) return;  // since it began to wait for admission
    r.trace.began = io::clock::now();
    r.trace.started = tell_start(r);
    r.at_end.add(on_end::tell_observer);
}

void* engine::tell_start(request& r) const noexcept {
    if (!wants_starts_) return nullptr;
    void* const whole = r.whole_started();
    const std::string unlisted = unlisted_name(r);
    const contents inside = contents_of(r.facts(), r.bytes());
    return config_.watcher->command_started({.name = unlisted.empty() ? r.facts().info->name : unlisted,
                                             .what = class_of(r.facts()),
                                             .whole = whole,
                                             .database = config_.database,
                                             .commands = inside.commands,
                                             .all_name = inside.all_name});
}

void engine::tell_retry(const request& r, const error& why) {
    config_.watcher->retried(r.name(), why.text());
    if (!wants_starts_ || !r.at_end.has(on_end::tell_observer)) return;
    const routing::node_id from = r.route.attempt.at();
    config_.watcher->command_repeated({.started = r.trace.started,
                                       .how = repeated_command::cause::retry,
                                       .from = from == routing::no_node ? nullptr : &router_.at(from),
                                       .why = &why});
}

void engine::tell_redirect(const request& r, const routing::step& s, routing::node_id from) {
    if (!wants_starts_ || !r.at_end.has(on_end::tell_observer)) return;
    config_.watcher->command_repeated({.started = r.trace.started,
                                       .how = s.asking ? repeated_command::cause::ask : repeated_command::cause::moved,
                                       .from = &router_.at(from),
                                       .to = &router_.at(s.node)});
}

void engine::tell_end(request& r, const error* why) noexcept {
    if (r.at_end.has(on_end::tell_starter)) {
        r.at_end.remove(on_end::tell_starter);
        if (starting_ != nullptr) starting_->ended(r);
    }
    if (r.at_end.has(on_end::tell_cache)) keys_changed(r);
    if (r.at_end.has(on_end::tell_write)) tell_write(r, why);
    if (r.at_end.has(on_end::tell_observer)) tell_observer(r, why);
}

void engine::tell_observer(request& r, const error* why) noexcept {
    r.at_end.remove(on_end::tell_observer);
    const std::string unlisted = unlisted_name(r);
    const routing::node_id at = r.route.attempt.at();
    const bool several = r.where() == request::place::scattered;
    config_.watcher->command_ended({
        .name = unlisted.empty() ? r.facts().info->name : unlisted,
        .what = class_of(r.facts()),
        .of = several       ? ended_command::scope::several
              : r.is_part() ? ended_command::scope::part
                            : ended_command::scope::one,
        .node = several || at == routing::no_node ? nullptr : &router_.at(at),
        .why = why,
        .sends = several ? 0 : r.route.attempt.sends(),
        .took = std::chrono::duration_cast<std::chrono::nanoseconds>(io::clock::now() - r.trace.began),
        .started = r.trace.started,
    });
}

void engine::tell_answered(const command_facts& each, std::size_t count, routing::node_id by,
                           std::chrono::nanoseconds took) const noexcept {
    ended_command what{.name = each.info->name,
                       .what = class_of(each),
                       .node = &router_.at(by),
                       .sends = 1,
                       .took = took,
                       .count = takes_groups_ ? count : 1};
    for (std::size_t told = 0; told != count; told += what.count) config_.watcher->command_ended(what);
}

void engine::tell_lone(const sessions::multiplexer<request>& due, std::size_t count, routing::node_id by) noexcept {
    const auto now = io::clock::now();
    for (std::size_t i = 0; i != count; ++i) {
        const lone_command& c = lone_command::of(due.at_front(i).owner);
        tell_answered(c.facts(), 1, by, now - (c.deadline() - config_.command_timeout));
    }
}

void engine::turn_away(request& r, error why) noexcept {
    r.route.session = nullptr;  // the request has not started there
    retire_substitute(r);
    if (wants_commands_) {
        watch(r);  // every end has a start
        r.at_end.remove(on_end::tell_observer);
        const std::string unlisted = unlisted_name(r);
        config_.watcher->command_ended({.name = unlisted.empty() ? r.facts().info->name : unlisted,
                                        .what = class_of(r.facts()),
                                        .of = r.is_part() ? ended_command::scope::part : ended_command::scope::one,
                                        .why = &why,
                                        .started = r.trace.started});
    }
    r.on_error(std::move(why));
}

stats engine::statistics() const noexcept {
    stats now = stats_;
    now.exceptions = *thrown_;
    now.under_way = admission_.commands();
    now.waiting_for_room = waiting_for_room();
    return now;
}

std::vector<node_stats> engine::node_statistics() const {
    if (inherited_) return {};
    std::vector<node_stats> all(router_.known_nodes());
    for (routing::node_id node = 0; node < all.size(); ++node) {
        node_stats& n = all[node];
        n.node = router_.at(node);
        n.role = is_sentinel(node)          ? node_role::sentinel
                 : !router_.serves(node)    ? node_role::none
                 : router_.is_primary(node) ? node_role::primary
                                            : node_role::replica;
        n.queued = waiting_.count_for(node);
        if (node >= tallies_.size()) continue;
        n.commands = tallies_[node].commands;
        n.errors = tallies_[node].errors;
        n.reconnects = tallies_[node].reconnects;
    }
    const auto add = [&all](const connection& c) {
        node_stats& n = all[c.node()];
        n.connections += c.ready() ? 1 : 0;
        n.connecting += c.connecting() ? 1 : 0;
        n.in_flight += c.in_flight();
        n.queued += c.queued() + c.limit().waiting().size();
        n.queued_bytes += c.queued_bytes();
        n.commands += c.untold_requests();
        n.suspected = n.suspected || c.suspected();
    };
    for (const auto& c : connections_) {
        if (c) add(*c);
    }
    exclusive_.look_at(add, [&all](routing::node_id node, std::size_t line) { all[node].queued += line; });
    std::vector<connection*> links;
    if (subscriptions_) subscriptions_->collect_own_connections(links);
    for (const connection* const c : links) add(*c);
    // Omits addresses that other nodes have named, but that the client has never used.
    std::erase_if(all, [](const node_stats& n) {
        return n.role == node_role::none && n.connections + n.connecting + n.queued == 0 && n.commands + n.errors == 0;
    });
    return all;
}

}  // namespace valkeyxx::clients

namespace valkeyxx {

namespace {

// Calls `ask` under the client's lock. Returns an empty result if the client does not exist any more.
template <class Ask>
auto asked(const std::shared_ptr<clients::weak_engine>& of, Ask ask)
    -> decltype(ask(std::declval<clients::engine&>())) {
    if (!of) return {};
    const std::lock_guard here{of->mutex};
    clients::engine* const there = of->there;
    if (there == nullptr) return {};
    const std::lock_guard lock{there->mutex()};
    there->start_staged();  // so that they count
    return ask(*there);
}

}  // namespace

monitor::monitor(std::shared_ptr<clients::weak_engine> of) noexcept : of_{std::move(of)} {}

bool monitor::alive() const {
    return of_ && of_->there != nullptr;
}

std::vector<node_stats> monitor::nodes() const {
    return asked(of_, [](const clients::engine& e) { return e.node_statistics(); });
}

stats monitor::statistics() const {
    return asked(of_, [](const clients::engine& e) { return e.statistics(); });
}

cache_stats monitor::cache() const {
    return asked(of_, [](const clients::engine& e) { return e.cache_statistics(); });
}

}  // namespace valkeyxx
