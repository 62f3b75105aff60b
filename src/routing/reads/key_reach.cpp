#include "routing/reads/key_reach.hpp"

#include "command_core/table.hpp"
#include "routing/replication/replication.hpp"
#include "routing/retry/program_error.hpp"

namespace valkeyxx::routing {

key_reach reach_of_write(const command_facts& command, bool one_shard, bool for_group) noexcept {
    if (!for_group && !is_replicated(command)) return key_reach::nothing;
    // In a cluster it is refused, or split into parts that have a slot each.
    if (command.route == key_route::cross_slot && !one_shard) return key_reach::nothing;
    if (command.route != key_route::slot && command.route != key_route::unlisted) return key_reach::everything;
    const bool is_of_library =
        command.info->has(command_flags::hash_script) || command.info->has(command_flags::of_pattern);
    if (is_of_library && !for_group) return key_reach::slot;
    // A script may use keys that it does not declare, and a transaction may contain one.
    if (for_group || runs_program(command) || command.how == handling::transaction) {
        return one_shard ? key_reach::everything : key_reach::shard;
    }
    return key_reach::slot;
}

key_reach reach_of_read(const command_facts& command) noexcept {
    const bool has_other_keys = runs_program(command) || command.info->id == command_id::sort_ro;  // by BY and GET
    return command.route == key_route::slot && !has_other_keys ? key_reach::slot : key_reach::everything;
}

}  // namespace valkeyxx::routing
