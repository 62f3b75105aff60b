#include "client/engine/requests/transaction.hpp"

#include <string>

#include "routing/fanout/reach_rules.hpp"

namespace valkeyxx::detail {

std::optional<error> transaction_access::problem(const transaction& t, const clients::engine& e) {
    if (t.bytes_.empty() || e.other_nodes() == routing::other_nodes::none) return std::nullopt;
    if (!e.one_shard()) return t.impossible_;
    for (const transaction::entry& each : t.entries_) {
        if (!routing::needs_other_nodes(*each.info, e.other_nodes())) continue;
        return error{
            errc::invalid_argument,
            std::string{each.info->name} + " is also for the replicas, but a transaction runs only at the primary"};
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
