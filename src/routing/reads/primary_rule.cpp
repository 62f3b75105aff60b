#include "routing/reads/primary_rule.hpp"

#include "command_core/table.hpp"

namespace valkeyxx::routing {
namespace {

bool calls_program(const listed_command& command) noexcept {
    return command.id == command_id::eval || command.id == command_id::evalsha || command.id == command_id::fcall;
}

}  // namespace

read_from usual_readers(const config& settings) noexcept {
    const bool is_single = !settings.cluster && !settings.may_be_cluster && settings.service.empty();
    const bool stays = is_single && settings.max_redirects == 0;
    return stays && reads_at_named_server(settings) ? read_from::primary : settings.reads;
}

bool is_withheld(const command_facts& command, read_wish wish, way_to_replica way) noexcept {
    const listed_command& info = *command.info;
    // Their scripts write a record, or belong to one that does.
    if (command.how == handling::once_script || command.how == handling::once_record) return false;
    // The library's scans ask for the primary only to keep their cursor at one server.
    const bool insists = wish == read_wish::primary && info.reach != command_reach::cursor;
    if (wish == read_wish::replica || (way.is_accepted && !insists)) return false;
    if (command.how == handling::transaction) return command.route != key_route::any;  // It may call a script.
    if (calls_program(info) || info.id == command_id::exec) return true;
    // What follows MULTI cannot be withheld, and a command that the client does not know may be a read.
    const bool may_read =
        info.has(command_flags::readonly) || info.id == command_id::multi || &info == &info_of(command_id::raw);
    return may_read && !way.redirects_reads;
}

bool leaves_no_trace(const command_facts& command) noexcept {
    return command.how == handling::transaction ? command.repeatable : command.info->has(command_flags::readonly);
}

bool changes_its_server(const listed_command& command) noexcept {
    if (command.reach == command_reach::acts_on_node) return !command.has(command_flags::write);
    return command.id == command_id::config_set || command.id == command_id::config_rewrite ||
           command.id == command_id::config_resetstat;
}

}  // namespace valkeyxx::routing
