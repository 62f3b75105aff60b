#include "routing/nodes/refusal.hpp"

namespace valkeyxx::routing {

refusal_scope scope_of(rejection kind, std::string_view text) noexcept {
    // The error of EXEC has the reason behind a prefix.
    const auto says = [text](std::string_view words) { return text.contains(words); };
    switch (kind) {
        case rejection::cluster_down:
            if (says("slot not served")) return refusal_scope::slot;
            return says("only accepts read commands") ? refusal_scope::writes : refusal_scope::keys;
        case rejection::loading:
        case rejection::master_down:
        case rejection::busy:
            return refusal_scope::keys;
        case rejection::read_only:
        case rejection::no_replicas:
            return refusal_scope::writes;
        case rejection::no_resources:
            return says("OOM ") ? refusal_scope::some_writes : refusal_scope::writes;
        case rejection::none:
        case rejection::moved:
        case rejection::ask:
        case rejection::try_again:
        case rejection::redirect:
        case rejection::unblocked:
        case rejection::no_script:
            break;
    }
    return refusal_scope::none;
}

bool is_in_scope(const command_traits& command, refusal_scope scope) noexcept {
    const bool refused_write = command.was_refused && !command.only_reads;
    switch (scope) {
        case refusal_scope::none:
            break;
        case refusal_scope::slot:  // later commands for the slot wait behind it, as behind any retry
            return command.was_refused;
        case refusal_scope::some_writes:
            return refused_write;
        case refusal_scope::writes:
            return command.writes || refused_write;
        case refusal_scope::keys:
            return command.has_keys || command.was_refused;
    }
    return false;
}

}  // namespace valkeyxx::routing
