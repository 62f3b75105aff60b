#include "routing/layout_rule.hpp"

#include "base/refused_login.hpp"
#include "command_core/table.hpp"
#include "routing/own_queries.hpp"
#include "routing/retry/program_error.hpp"
#include "topology/cluster_reply.hpp"

namespace valkeyxx::routing {

// In RESP3, HELLO has told. A script of the user can return any text as an error.
bool shows_cluster(const command_facts& command, std::string_view reply, int protocol) {
    const bool is_own = command.info->has(command_flags::of_pattern) || command.how == handling::once_script;
    const bool may_be_made_up = runs_program(command) && !is_own;
    return protocol == 2 && !may_be_made_up && read_error_of(command, reply, retry_on::everything).by_cluster();
}

std::string_view refusal_by_cluster(const command_facts& script_call) noexcept {
    if (script_call.route == key_route::slot) return {};
    return "CROSSSLOT the server is a node of a cluster, and the keys are of several slots";
}

error with_way_to_seed(const error& why) {
    if (why != errc::cannot_connect && why != errc::timed_out && why != errc::no_topology) return why;
    return error{{.code = why.which(),
                  .text = why.text() + " (the URL names a node of a cluster: if its nodes announce wrong addresses, "
                                       "set config::address_remap; to use only that node, add cluster=no)",
                  .server_code = std::string{why.server_code()}}};
}

error no_answer_of_seed(const endpoint& seed, const std::string& problem) {
    const error late{errc::timed_out, "not sent, since " + seed.text() +
                                          " has not said within the deadline whether it is a node of a cluster" +
                                          (problem.empty() ? "" : "; the last error was: " + problem)};
    return base::naming_refused_login(late, &late);
}

bool is_unanswered(const error& why) noexcept {
    return why != errc::server_error && why.executed() != executed::no;
}

auto layout_rule::after(const result<reply_view>& answer, std::optional<bool> in_cluster) -> verdict {
    const bool is_standalone = in_cluster == false;
    if (answer) {
        // A node of a cluster that is being made has no slots yet.
        const bool has_slots = topology::read_cluster_slots(*answer, "seed") && !(answer->empty() && is_standalone);
        return has_slots ? verdict::cluster : verdict::one_server;
    }
    const error& why = answer.error();
    unanswered_in_a_row_ = is_unanswered(why) && in_cluster != true ? unanswered_in_a_row_ + 1 : 0;
    if (unanswered_in_a_row_ >= (is_standalone ? 1 : unanswered_by_proxy)) return verdict::one_server;
    const query_outcome outcome = outcome_of(answer);
    return is_declined(outcome) || (is_standalone && outcome == query_outcome::busy) ? verdict::one_server
                                                                                     : verdict::ask_again;
}

auto layout_rule::calls_after(const error& why, bool is_recent, bool fails_fast) noexcept -> failing {
    if (!is_recent) return failing::none;
    if (why.which() == errc::authentication_failed) return failing::all;
    if (why != errc::cannot_connect) return failing::none;
    return fails_fast ? failing::all : failing::without_retries;
}

}  // namespace valkeyxx::routing
