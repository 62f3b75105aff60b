#include "routing/fanout/join_rule.hpp"

namespace valkeyxx::routing {

join_rule join_rule_of(const listed_command& command, bool taken_apart) noexcept {
    // Commands for which the table has no policy, or an unsuitable one.
    switch (command.id) {
        case command_id::keys:  // a key can be on two nodes while it migrates
        case command_id::pubsub_channels:
        case command_id::pubsub_shardchannels:
            return join_rule::once_each;
        case command_id::pubsub_numsub:
        case command_id::pubsub_shardnumsub:
            return join_rule::channels;
        case command_id::pubsub_numpat:
            return join_rule::sum;
        case command_id::client_unblock:  // the client is connected to at most one of the nodes
            return join_rule::any_true;
        case command_id::client_pause:
        case command_id::client_unpause:
        case command_id::bgsave:
        case command_id::save:
            return join_rule::first_part;
        default:
            break;
    }
    switch (command.response) {
        case response_policy::one_succeeded:
            return join_rule::first_added;
        case response_policy::all_succeeded:
            return join_rule::first_part;
        case response_policy::agg_logical_and:
            return join_rule::all_true;
        case response_policy::agg_logical_or:
            return join_rule::any_true;
        case response_policy::agg_min:
            return join_rule::least;
        case response_policy::agg_max:
            return join_rule::greatest;
        case response_policy::agg_sum:
            return join_rule::sum;
        case response_policy::special:
            return join_rule::one_per_part;
        case response_policy::none:
            break;
    }
    if (taken_apart) return command.keys.empty() ? join_rule::first_part : join_rule::by_key;
    // Without a request policy, a missing response policy has no meaning.
    const bool spreads = command.request == request_policy::all_nodes || command.request == request_policy::all_shards;
    return spreads ? join_rule::elements : join_rule::one_per_part;
}

join_rule join_rule_by_reach(const listed_command& command) noexcept {
    if (command.id == command_id::randomkey) return join_rule::first_found;
    const join_rule rule = join_rule_of(command, false);
    return rule == join_rule::channels ? join_rule::as_asked : rule;
}

join_rule join_rule_at(const target& to, const listed_command& command) noexcept {
    // A result that can hold the reply of each node gets that: programs rely on it.
    switch (detail::target_access::wants_scalar(to) ? command.id : command_id::raw) {
        case command_id::client_kill:
        case command_id::cluster_count_failure_reports:
        case command_id::cluster_countkeysinslot:
        case command_id::publish:
        case command_id::spublish:
            return join_rule::counts;
        case command_id::bgrewriteaof:
            return join_rule::first_part;
        default:
            return join_rule_of(command, false);
    }
}

}  // namespace valkeyxx::routing
