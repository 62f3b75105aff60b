#include "client/engine/requests/internal_query.hpp"

#include <new>
#include <string_view>
#include <utility>
#include <vector>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "resp/encoder.hpp"

namespace valkeyxx::clients {

auto internal_query::about_connections(command_id what, std::span<const std::int64_t> clients) -> command {
    std::vector<std::string> words{"CLIENT", what == command_id::client_kill ? "KILL" : "LIST", "ID"};
    for (const std::int64_t client : clients) words.push_back(std::to_string(client));
    std::string bytes;
    resp::append_command(bytes, std::vector<std::string_view>{words.begin(), words.end()});
    return {std::move(bytes), {.info = &info_of(what)}, routing::lease_reason::probe};
}

void internal_query::tell(const result<reply_view>& answer) noexcept {
    under_way_ = false;
    if (std::exchange(awaited_, false)) {
        owner().dispatcher().answer_is_over();
        in_vain_ = !answer && answer.error() == errc::timed_out;
    }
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

void internal_query::ask(io::time_point deadline) noexcept {
    under_way_ = true;
    prepare(owner());
    set_command(what_.bytes, what_.facts);
    set_lease_reason(what_.lease);
    if (what_.for_primary) insist_on_primary();
    set_deadline(deadline);
    // Queries on exclusive connections may last as long as a command that blocks. And while a node hangs, there is a
    // query to it nearly all the time: callers look out for the reply to every second one only. Nothing
    // depends on the time of a reply for_primary().
    awaited_ = what_.lease == routing::lease_reason::none && !what_.for_primary && !std::exchange(in_vain_, false);
    if (awaited_) owner().dispatcher().expect_answer();
    owner().dispatcher().ask(*this);
}

}  // namespace valkeyxx::clients
