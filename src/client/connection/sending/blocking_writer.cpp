#include "client/connection/sending/blocking_writer.hpp"

#include <string>

#include "client/connection/connection.hpp"

namespace valkeyxx::clients {

void blocking_writer::write(request& r, bool asking) {
    const auto now = written_at_ = io::clock::now();
    if (!r.wire.blocking) {
        r.position = out_.add(r, r.bytes(), protocol::entry_kind::blocking);
        life_.begin_block({.position = r.position, .until = std::nullopt, .wake_at = std::nullopt}, now);
        return;
    }
    if (owner_.withholds(command_id::xrevrange)) r.wire.blocking->ask_without_xrevrange();
    // WAIT does not count for a write that had to block.
    const bool polls = r.is_confirmed() && !owner_.history().can_confirm_by_offsets();
    const auto next = polls ? r.wire.blocking->poll()
                            : r.wire.blocking->send(now, {.deadline = r.deadline(), .round_trip = owner_.round_trip()});
    for (const std::string& question : next.questions) {
        out_.add_own(question, protocol::entry_kind::last_id);
        if (asking) out_.add_own(request_writer::asking_bytes, protocol::entry_kind::asking);
    }
    r.position = out_.add(r, next.command, protocol::entry_kind::blocking);
    if (r.wire.blocking->must_not_be_sent_again()) r.route.attempt.reads_from_now();
    const auto until = next.blocks_for ? std::optional{now + *next.blocks_for} : std::nullopt;
    life_.begin_block({.position = r.position, .until = until, .wake_at = next.wake_at}, now);
}

request* blocking_writer::in_flight() const noexcept {
    for (std::size_t i = 0; i != mux_.size(); ++i) {
        if (mux_.at_front(i).kind() == protocol::entry_kind::blocking) return mux_.at_front(i).owner;
    }
    return nullptr;
}

void blocking_writer::last_id_reply(reply_view reply) {
    request* const r = in_flight();
    if (r == nullptr) return;
    r->wire.blocking->answered(reply);
    if (!r->wire.blocking->reads_from_ids()) return;
    r->facts().repeatable = true;
    r->route.attempt.allow_repeat();
}

}  // namespace valkeyxx::clients
