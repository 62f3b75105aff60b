#include "routing/retry/program_error.hpp"

#include <algorithm>
#include <array>

#include "command_core/table.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::routing {
namespace {

using namespace std::string_view_literals;

// Complete errors of Valkey up to 9.1 and of Redis since 5. Commands inside a program never get them, but others, such
// as "Script attempted to access a non local key".
constexpr std::array before_it_starts{
    "TRYAGAIN Multiple keys request during rehashing of slot"sv,
    "TRYAGAIN Slot is being trimmed"sv,
    "CLUSTERDOWN Hash slot not served"sv,
    "CLUSTERDOWN The cluster is down"sv,
    "CLUSTERDOWN The cluster is down and only accepts read commands"sv,
    "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'."sv,
    "MASTERDOWN Link with MASTER is down and slave-serve-stale-data is set to 'no'."sv,
    "MASTERDOWN Link with MASTER is down, replica-serve-stale-data is set to 'no' and 'allow-stale' flag is not set on the script."sv,
    "READONLY Can not run script with write flag on readonly replica"sv,
    "NOSCRIPT No matching script."sv,
    "NOSCRIPT No matching script. Please use EVAL."sv,
};

// The beginnings of errors that commands inside a program may get. Newer servers append the name of the script.
constexpr std::array also_inside{
    "READONLY You can't write against a read only "sv,
    "NOREPLICAS Not enough good "sv,
};

// "LOADING Valkey is loading the dataset in memory": the text contains the name of the server.
bool is_loading(std::string_view error) noexcept {
    return error.starts_with("LOADING "sv) && error.ends_with(" is loading the dataset in memory"sv);
}

// Whether the error is a redirect in the exact form of a server: nothing follows the target.
bool is_redirect(std::string_view error, const redirect& read, std::uint16_t slot) noexcept {
    const auto words = std::count(error.begin(), error.end(), ' ') + 1;
    if (read.kind == rejection::redirect) return words == 2 && read.target;
    if (read.kind != rejection::moved && read.kind != rejection::ask) return false;
    return words == 3 && read.target && (slot >= slot_count || read.slot == slot);
}

bool lacks_eval_ro(std::string_view error) noexcept {
    constexpr auto unknown = "ERR unknown command "sv;  // a quotation mark follows
    return error.starts_with(unknown) && error.size() > unknown.size() &&
           same_word(error.substr(unknown.size() + 1, 7), "EVAL_RO");
}

// What a server checks before it starts a command with these flags. So the command cannot have passed it on.
rejection condition_before(const listed_command& command, std::string_view error) noexcept {
    if (command.has(command_flags::hash_script)) return read_condition(error);  // only its first write can be refused
    const bool by_server =
        (error.starts_with("BUSY "sv) && error.contains(" is busy running a "sv)) ||
        (command.has(command_flags::denyoom) && error.starts_with("OOM command not allowed when used memory"sv)) ||
        (command.has(command_flags::write) && error.starts_with("MISCONF "sv));
    return by_server ? read_condition(error) : rejection::none;
}

}  // namespace

bool runs_program(const command_facts& command) noexcept {
    switch (command.info->id) {
        case command_id::eval:
        case command_id::eval_ro:
        case command_id::evalsha:
        case command_id::evalsha_ro:
        case command_id::fcall:
        case command_id::fcall_ro:
        case command_id::raw:  // not in the command table, so it may belong to a module
            return true;
        default:
            return command.info->has(command_flags::module);
    }
}

redirect read_program_error(std::string_view error, std::uint16_t slot, bool harmless) {
    if (harmless && error.starts_with("ERR Script attempted to access a slot being trimmed"sv)) {
        return {.kind = rejection::try_again, .target = {}};
    }
    const redirect read = read_redirect(error);
    const bool by_server =
        std::find(before_it_starts.begin(), before_it_starts.end(), error) != before_it_starts.end() ||
        is_loading(error) || is_redirect(error, read, slot);
    const bool passed_on = harmless && std::any_of(also_inside.begin(), also_inside.end(),
                                                   [=](std::string_view words) { return error.starts_with(words); });
    return by_server || passed_on ? read : redirect{};
}

redirect read_error_of(const command_facts& facts, std::string_view error, retry_on retries) {
    const bool conditions = (retries & (retry_on::busy | retry_on::resources)) != retry_on::nothing;
    // The client's own script returns the errors of the user's script as a part of its reply.
    if (!runs_program(facts) || facts.how == handling::once_script) {
        redirect said = read_redirect(error);
        if (said.kind == rejection::none && conditions) said.kind = read_condition(error);
        return said;
    }
    // The next attempt uses EVAL.
    if (facts.how == handling::once_record && lacks_eval_ro(error)) return {.kind = rejection::no_script, .target = {}};
    // A server refuses a command with the flag `write` before it starts. Scripts and functions do not have that flag.
    const listed_command& info = *facts.info;
    redirect said = read_program_error(error, facts.route == key_route::slot ? facts.slot : slot_count,
                                       facts.repeatable || facts.retry_if_refused || info.has(command_flags::write));
    const bool has_flags = info.id == command_id::raw
                               ? !info.name.empty()
                               : info.has(command_flags::module) || info.has(command_flags::hash_script);
    if (said.kind == rejection::none && conditions && has_flags) said.kind = condition_before(info, error);
    return said;
}

}  // namespace valkeyxx::routing
