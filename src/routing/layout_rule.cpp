#include "routing/layout_rule.hpp"

#include "routing/retry/redirect.hpp"
#include "topology/cluster_reply.hpp"

namespace valkeyxx::routing {

auto layout_rule::after(const result<reply_view>& answer, bool is_standalone) -> verdict {
    // A node of a cluster that is being made has no slots yet.
    if (answer) return topology::read_cluster_slots(*answer, "seed") ? verdict::cluster : verdict::one_server;
    const error& why = answer.error();
    closes_in_a_row_ = why == errc::connection_lost ? closes_in_a_row_ + 1 : 0;
    if (closes_in_a_row_ == closes_of_a_proxy) return verdict::one_server;
    const bool is_refused = why == errc::server_error && why.which() != errc::authentication_failed;
    return is_refused && (is_standalone || !may_answer_later(why)) ? verdict::one_server : verdict::ask_again;
}

}  // namespace valkeyxx::routing
