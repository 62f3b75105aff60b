#include "routing/reads/primary_rule.hpp"

#include "command_core/table.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::routing {
namespace {

bool calls_program(const listed_command& command) noexcept {
    return command.id == command_id::eval || command.id == command_id::evalsha || command.id == command_id::fcall;
}

// A server that redirects refuses a whole transaction for one command that reads or writes, but not for a script.
bool is_answered_by_replica(const command_facts& transaction, std::string_view request, way_to_replica way) noexcept {
    bool has_program = false;
    bool may_use_data = transaction.route != key_route::any;
    for (; !request.empty(); request.remove_prefix(request_size(request))) {
        const listed_command* const info = first_listed(request);
        const bool uses_data =
            info != nullptr && (info->has(command_flags::readonly) || info->has(command_flags::write));
        if (uses_data && way.redirects_reads) return false;
        may_use_data = may_use_data || uses_data || info == nullptr;
        has_program = has_program || (info != nullptr && calls_program(*info));
    }
    return has_program || (!way.redirects_reads && may_use_data);
}

}  // namespace

read_from usual_readers(const config& settings) noexcept {
    const bool is_single = !settings.cluster && !settings.may_be_cluster && settings.service.empty();
    const bool stays = is_single && settings.max_redirects == 0;
    return stays && reads_at_named_server(settings) ? read_from::primary : settings.reads;
}

bool is_withheld(const command_facts& command, std::string_view request, read_wish wish, way_to_replica way) noexcept {
    const listed_command& info = *command.info;
    // Their scripts write a record, or belong to one that does.
    if (command.how == handling::once_script || command.how == handling::once_record) return false;
    // The library's scans ask for the primary only to keep their cursor at one server.
    const bool insists = wish == read_wish::primary && info.reach != command_reach::cursor;
    if (wish == read_wish::replica || (way.is_accepted && !insists)) return false;
    if (command.how == handling::transaction) return is_answered_by_replica(command, request, way);
    // What follows MULTI cannot be withheld, and may be a script.
    if (calls_program(info) || info.id == command_id::multi || info.id == command_id::exec) return true;
    // A command that the client does not know may be a read.
    const bool may_read = info.has(command_flags::readonly) || &info == &info_of(command_id::raw);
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
