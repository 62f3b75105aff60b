#include "client/discovery/role_probe.hpp"

#include "routing/retry/redirect.hpp"

namespace valkeyxx::clients {

role_probe::role_probe(engine& e, owner& who, routing::node_id whom, bool reading)
    : owner_{who},
      query_{e, whom, internal_query::plain("*1\r\n$4\r\nROLE\r\n", command_id::role),
             [this](const auto& answer) { told(answer); }, reading} {}

void role_probe::told(const result<reply_view>& answer) {
    if (answer) {
        owner_.role_told(*this, topology::read_role(*answer));
        return;
    }
    const error& why = answer.error();
    const bool answered = why == errc::server_error && why.which() != errc::authentication_failed;
    if (answered && routing::read_redirect(why.text()).kind == routing::rejection::none) {
        owner_.role_told(*this, std::nullopt);  // for example NOPERM
    } else {
        owner_.role_not_told(*this);
    }
}

}  // namespace valkeyxx::clients
