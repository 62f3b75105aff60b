#include "client/engine/exclusive/session_binding.hpp"

#include "command_core/table.hpp"

namespace valkeyxx::clients {

namespace {

// Commands that change the connection for its next user, without doing harm.
bool leaves_a_mark(const listed_command& command) noexcept {
    switch (command.id) {
        case command_id::client_setname:
        case command_id::client_setinfo:
        case command_id::client_no_evict:
        case command_id::client_no_touch:
        case command_id::readonly:
        case command_id::readwrite:
            return true;
        default:
            return false;
    }
}

bool only_watches(const listed_command& command) noexcept {
    return command.id == command_id::watch || command.id == command_id::unwatch;
}

bool ends_multi(const listed_command& command) noexcept {
    return command.id == command_id::exec || command.id == command_id::discard || command.id == command_id::reset;
}

}  // namespace

std::optional<error> session_binding::begin() {
    if (busy_) return error{errc::invalid_argument, "the session is running another command: it runs one at a time"};
    if (state_ == state::bound && !lease_.on->ready()) state_ = state::broken;
    if (state_ == state::broken) {
        return error{errc::connection_lost, "the session's connection was lost: begin a new session"};
    }
    if (state_ == state::ended) return error{errc::client_closed, "the session is over"};
    busy_ = true;
    return std::nullopt;
}

void session_binding::replied(const request& r, reply_view reply) noexcept {
    busy_ = false;
    state_ = state::bound;
    if (r.facts().how == handling::transaction) {
        lease_.watching = false;
        harmless_ = harmless_ && reply.is_null();  // a watched key was changed: the transaction has not run
        return;
    }
    if (r.facts().how != handling::binds || counts_replicas(*r.facts().info)) {
        harmless_ = harmless_ && r.facts().repeatable;
        lease_.marked = lease_.marked || leaves_a_mark(*r.facts().info);
        return;
    }
    in_multi_ = r.facts().info->id == command_id::multi || (in_multi_ && !ends_multi(*r.facts().info));
    has_queued_write_ = has_queued_write_ && in_multi_;
    switch (r.facts().info->id) {
        case command_id::watch:
            lease_.watching = true;
            break;
        case command_id::unwatch:
        case command_id::exec:
        case command_id::discard:
            lease_.watching = false;
            break;
        default:
            lease_.marked = true;
    }
}

void session_binding::failed(const request& r, const error& why) noexcept {
    busy_ = false;
    if (why.executed() != executed::no && !only_watches(*r.facts().info)) harmless_ = harmless_ && r.facts().repeatable;
    const bool is_discarded = why == errc::connection_lost && r.facts().info->id == command_id::exec;  // at a replica
    const bool had_reply = is_discarded || why == errc::server_error || why == errc::transaction_conflict ||
                           r.waited.has_run || (why == errc::unexpected_reply && why.executed() == executed::yes);
    if (had_reply && lease_.on && lease_.on->ready()) {
        state_ = state::bound;
        // Of the commands that end MULTI, only EXEC does so with an error, too.
        in_multi_ = in_multi_ && r.facts().info->id != command_id::exec;
        has_queued_write_ = has_queued_write_ && in_multi_;
        // One that was withheld from a replica has not ended the WATCH.
        if (r.facts().how == handling::transaction && !lease_.on->role().is_replica()) lease_.watching = false;
        return;
    }
    if (state_ == state::bound && !lease_.on->ready()) state_ = state::broken;
}

}  // namespace valkeyxx::clients
