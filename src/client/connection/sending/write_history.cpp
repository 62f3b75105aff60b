#include "client/connection/sending/write_history.hpp"

#include <chrono>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/connection/connection.hpp"
#include "routing/own_queries.hpp"
#include "routing/replication/offset_memory.hpp"

namespace valkeyxx::clients {
namespace {

// A server cannot become a replica, load all data, become the primary again and get an acknowledgement in this time.
constexpr std::chrono::milliseconds shortest_failback{5};
// A replication ID that is older might differ from that of the next write.
constexpr std::chrono::seconds id_valid_for{1};

bool is_of_replica(const result<topology::replica_offsets>& offsets) noexcept {
    return !offsets && offsets.error() == errc::connection_lost;
}

}  // namespace

void write_history::before(const request& r) {
    // Also before other commands, which would later be taken for confirmed writes in flight.
    const replica_listener* const waiting = owner_.replicas_asked_by();
    has_written_ = has_written_ && (!mux_.empty() || (waiting != nullptr && waiting->has_writes()));
    // Nothing can be asked after MULTI, and EXEC may be a confirmed write. It must not be compared with an old ID.
    const bool begins_transaction =
        r.facts().info->id == command_id::multi && (context_.settings().confirmed_by != 0 || !id_.empty());
    if (has_written_ || (!r.is_confirmed() && !begins_transaction) || !owner_.ready() || queue_.is_parked()) return;
    const auto now = io::clock::now();
    first_write_ = now;
    has_written_ = true;
    const node_connect_state& node = context_.connect_state_of(owner_.node());
    if (r.order.after_multi || now < ask_from_ || !node.offsets.may_ask(now)) return;
    if (node.withholds(command_id::info, now)) return note_no_offsets(routing::not_asked());
    out_.reserve(1);
    out_.add_own(routing::query_of(routing::question::info_replication).bytes, protocol::entry_kind::history);
    owner_.mark();
    // What is sent for a write that blocks depends on the answer.
    if ((r.wire.blocking && node.offsets.is_unknown()) || context_.goes_alone(command_id::info, owner_.node()))
        queue_.park(parked_by::lone_question);
}

result<topology::replica_offsets> write_history::read(reply_view info) {
    node_connect_state& node = context_.connect_state_of(owner_.node());
    context_.note_reply(command_id::info, owner_.node());
    auto offsets = routing::offsets_in(info);
    if (offsets && node.offsets.may_ask(io::clock::now())) node.offsets.told(*offsets);
    if (is_of_replica(offsets)) node.offsets.was_replica();
    if (!offsets && routing::never_tells_offsets(offsets.error())) note_no_offsets(offsets.error());
    return offsets;
}

void write_history::answered(reply_view info) {
    const auto offsets = read(info);
    // A replica answers find_outcome() from data that it may discard. So no later ID must count as the same.
    id_ = offsets ? offsets->history : is_of_replica(offsets) ? "replica" : "";
    if (!is_of_replica(offsets)) ask_from_ = io::clock::now() + id_valid_for;
}

result<topology::replica_offsets> write_history::compare(reply_view info) {
    auto offsets = read(info);
    if (!offsets) return offsets;
    const std::string former = std::exchange(id_, offsets->history);
    if (former.empty() || former == id_) return offsets;
    return base::brief_error(errc::connection_lost, "the server has been a replica since it has run the write");
}

void write_history::reset() noexcept {
    id_.clear();
    ask_from_ = io::time_point::min();
    has_written_ = false;
}

bool write_history::lacks_offsets() const noexcept {
    return context_.connect_state_of(owner_.node()).offsets.are_missing();
}

bool write_history::can_confirm_by_offsets() const noexcept {
    return context_.connect_state_of(owner_.node()).offsets.can_confirm();
}

void write_history::note_no_offsets(const error& why) noexcept try {
    context_.connect_state_of(owner_.node()).offsets.withheld(io::clock::now());
    if (!context_.report().is_first(reporter::once::no_offsets)) return;
    context_.report().warn("confirmation_limited", why.which(),
                           "INFO REPLICATION does not help (" + why.text() +
                               "). So a failover can lose what a confirmed write that changed nothing has found, and a "
                               "write that a stalled client confirms after a failback. Give the user the right +info",
                           &owner_.at());
} catch (const std::bad_alloc&) {
    // Only the warning is lost.
}

bool write_history::needs_comparison(io::time_point now) const noexcept {
    return now - first_write_ > shortest_failback && !lacks_offsets();
}

}  // namespace valkeyxx::clients
