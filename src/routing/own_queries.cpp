#include "routing/own_queries.hpp"

#include <array>
#include <initializer_list>
#include <new>
#include <vector>

#include "base/refused_login.hpp"
#include "resp/encoder.hpp"
#include "routing/retry/redirect.hpp"

namespace valkeyxx::routing {

query query_of(command_id what, std::span<const std::string_view> words) {
    query made{.bytes = {}, .info = &info_of(what)};
    resp::append_command(made.bytes, words);
    return made;
}

query query_of(question what) {
    const auto of = [](command_id id, std::initializer_list<std::string_view> words) { return query_of(id, words); };
    switch (what) {
        case question::cluster_info:
            return of(command_id::cluster_info, {"CLUSTER", "INFO"});
        case question::cluster_nodes:
            return of(command_id::cluster_nodes, {"CLUSTER", "NODES"});
        case question::cluster_slots:
            return of(command_id::cluster_slots, {"CLUSTER", "SLOTS"});
        case question::dbsize:
            return of(command_id::dbsize, {"DBSIZE"});
        case question::hello:
            return of(command_id::hello, {"HELLO", "3"});
        case question::hello_in_resp2:
            return of(command_id::hello, {"HELLO", "2"});
        case question::info_memory:
            return of(command_id::info, {"INFO", "memory"});
        case question::info_replication:
            return of(command_id::info, {"INFO", "REPLICATION"});
        case question::info_server:
            return of(command_id::info, {"INFO", "SERVER"});
        case question::ping:
            return of(command_id::ping, {"PING"});
        case question::role:
            return of(command_id::role, {"ROLE"});
        case question::unwatch:
            break;
    }
    return of(command_id::unwatch, {"UNWATCH"});
}

query on_own_connection(query what) noexcept {
    what.has_own_connection = true;
    return what;
}

query about_connections(command_id what, std::span<const std::int64_t> clients) {
    std::vector<std::string> words{"CLIENT", what == command_id::client_kill ? "KILL" : "LIST", "ID"};
    for (const std::int64_t client : clients) words.push_back(std::to_string(client));
    return on_own_connection(query_of(what, std::vector<std::string_view>{words.begin(), words.end()}));
}

query query_for_redirect(std::string_view key) {
    return query_of(command_id::exists, std::array<std::string_view, 2>{"EXISTS", key});
}

error not_asked() {
    return error{errc::server_error, "ERR unknown command: not sent, since the server would close the connection"};
}

query_outcome outcome_of(const result<reply_view>& answer) noexcept {
    return answer ? query_outcome::answered : outcome_of(answer.error());
}

query_outcome outcome_of(const error& why) noexcept try {
    if (base::is_refused_login(why)) return query_outcome::shut_out;
    switch (why.which()) {
        case errc::access_denied:
            return query_outcome::denied;
        case errc::server_error:
            if (is_lost_by_proxy(why.text())) return query_outcome::unreachable;
            return may_answer_later(why) ? query_outcome::busy : query_outcome::unsupported;
        default:
            return query_outcome::unreachable;
    }
} catch (const std::bad_alloc&) {
    return query_outcome::busy;  // Only the target of a redirect needs memory.
}

}  // namespace valkeyxx::routing
