#include "routing/fanout/reach_rules.hpp"

#include "routing/request_text.hpp"

namespace valkeyxx::routing {

bool needs_target(const listed_command& command, cluster_traits cluster) noexcept {
    if (command.id == command_id::cluster_forget) return cluster.keeps_forget_to_itself;
    return may_need_target(command) && cluster.may_have_several_shards;
}

error target_is_missing(const listed_command& command) {
    const char* const what =
        command.id == command_id::scan ? "it sees the keys of one shard only: use valkeyxx::scan for all keys, or add "
        : command.id == command_id::cluster_forget
            ? "before Redis 7.2, each other node needs it within a minute: add "
            : "it acts only on the node that runs it: add the target on_all_primaries() or on_all_nodes(), or ";
    return error{errc::invalid_argument,
                 std::string{what} + "the target on(node). A valkeyxx::cluster can also use set_default_node()"};
}

const listed_command* first_needing_target(std::string_view transaction) {
    for (const std::string_view each : queued_in(transaction)) {
        const listed_command* const command = listed(words_of(each));
        if (command != nullptr && may_need_target(*command)) return command;
    }
    return nullptr;
}

bool must_reach_all(const listed_command& command) noexcept {
    switch (command.id) {
        case command_id::acl_deluser:
        case command_id::acl_load:
        case command_id::acl_save:
        case command_id::acl_setuser:
        case command_id::config_rewrite:
        case command_id::config_set:
            return true;
        default:
            return false;
    }
}

std::string_view advice_on_missed_node(bool is_cluster) noexcept {
    return is_cluster ? ". Repeat it when all nodes work, choose the nodes with a target such as on(nodes) or "
                        "on_all_primaries(), or remove a node that is gone for good with CLUSTER FORGET"
                      : ". Repeat it when all replicas work, or change only the primary with the target on_primary(). "
                        "Remove a replica that is gone for good with SENTINEL RESET, or from config::replicas";
}

bool needs_other_nodes(const listed_command& command, other_nodes others) noexcept {
    if (others == other_nodes::none) return false;
    if (command.reach == command_reach::all_servers) return must_reach_all(command);
    // A session may ask its own node whether it is alive, or has a script.
    const bool is_for_all = command.reach == command_reach::all_nodes || command.reach == command_reach::all_shards;
    return others == other_nodes::of_cluster && is_for_all && command.id != command_id::ping &&
           command.id != command_id::script_exists;
}

}  // namespace valkeyxx::routing
