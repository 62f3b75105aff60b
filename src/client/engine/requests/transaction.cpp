#include "client/engine/requests/transaction.hpp"

#include <string>

#include "routing/fanout/reach_rules.hpp"

namespace valkeyxx::detail {

std::optional<error> transaction_access::problem(const transaction& t, const clients::engine& e) {
    if (t.bytes_.empty() || e.other_nodes() == routing::other_nodes::none) return std::nullopt;
    if (!e.one_shard() && t.impossible_) return t.impossible_;
    const bool has_node = e.one_shard() || t.facts_.route == key_route::slot;
    if (has_node && !e.one_shard()) return std::nullopt;
    for (const transaction::entry& each : t.entries_) {
        const char* const why = routing::needs_other_nodes(*each.info, e.other_nodes())
                                    ? " is also for the replicas, but a transaction runs only at the primary"
                                : !has_node && routing::may_need_target(*each.info)
                                    ? " is for one node, which a transaction without keys does not name"
                                    : nullptr;
        if (why != nullptr) return error{errc::invalid_argument, std::string{each.info->name} + why};
    }
    return std::nullopt;
}

bool transaction_access::prepare(const transaction& t, clients::request& r, clients::engine& e) {
    command_facts known = t.facts_;
    if (t.bytes_.empty()) known.how = handling::moved_from;  // so the engine refuses it
    r.set_command(t.bytes_, known);
    r.set_inner_commands(t.sent_);
    call_options options = t.options_;
    if (t.has_once_) options.set_once(true);
    if (t.needs_primary_) options.set_bounded();
    if (!t.has_writes_ && options.replicas() == 0 && e.settings().confirmed_by != 0) options.set_replicas(0);
    return e.preparer().adopt(r, options);
}

}  // namespace valkeyxx::detail
