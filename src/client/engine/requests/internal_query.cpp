#include "client/engine/requests/internal_query.hpp"

#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

void internal_query::tell(const result<reply_view>& answer) noexcept {
    under_way_ = false;
    if (std::exchange(awaited_, false)) {
        owner().dispatcher().answer_is_over();
        in_vain_ = !answer && answer.error() == errc::timed_out;
    }
    if (!tell_) return;
    telling_ = true;
    try {
        tell_(answer);
    } catch (const std::bad_alloc&) {
        try {
            if (answer && !under_way_) tell_(base::no_memory(executed::yes));
        } catch (const std::bad_alloc&) {
            // This counts as a lost reply: the client sends the query again when it needs the result.
        }
    }
    telling_ = false;
}

// The reply would arrive in any case, and the same question to another node would only slow it down. That also holds
// while the reply to an earlier question is arriving on the connection.
void internal_query::on_due(io::time_point now) noexcept {
    constexpr std::chrono::seconds more_time{1};
    const bool is_at_connection =
        where() == place::in_flight || (where() == place::queued && !wire.on->ready() && !owner().one_shard());
    if (!is_at_connection) return owner().expire(*this);
    const std::size_t before = std::exchange(arrived_, wire.on->arrived_of_answer());
    const std::uint64_t reply_before = std::exchange(arriving_reply_, wire.on->oldest());
    const bool has_ended = before != 0 && (reply_before != arriving_reply_ || arrived_ < before);
    if (!has_ended && arrived_ < before + protocol::liveness::least_part) return owner().expire(*this);
    set_deadline(now + more_time);
    owner().timers().add(*this, deadline());
}

void internal_query::begin(io::time_point deadline) noexcept {
    under_way_ = true;
    arrived_ = 0;
    prepare(owner());
    set_command(what_.bytes, {.info = what_.info});
    if (what_.has_own_connection) set_lease_reason(routing::lease_reason::probe);
    set_deadline(deadline);
    // Queries on exclusive connections may last as long as a command that blocks. And while a node hangs, there is a
    // query to it nearly all the time: callers look out for the reply to every second one only.
    awaited_ = !what_.has_own_connection && !std::exchange(in_vain_, false);
    if (awaited_) owner().dispatcher().expect_answer();
}

void internal_query::ask(io::time_point deadline) noexcept {
    begin(deadline);
    owner().dispatcher().ask(*this);
}

void internal_query::ask_beside(const internal_query& answered, io::time_point deadline) noexcept {
    connection& on = *answered.wire.on;
    what_.has_own_connection = on.exclusive();
    begin(deadline);
    route.attempt.reset({.pinned = node_});
    route.attempt.was_sent_to(node_);
    owner().timers().add(*this, deadline);
    owner().proceed(*this, [&] {
        if (on.withholds(what_.info->id)) return owner().fail(*this, routing::not_asked(), executed::no);
        if (on.awaits_replacement() || !on.ready())
            return owner().fail(*this, error{errc::connection_lost, "the client leaves this server"}, executed::no);
        on.submit_question(*this, false);
    });
}

}  // namespace valkeyxx::clients
