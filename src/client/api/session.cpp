#include <valkeyxx/session.hpp>

#include "client/api/client_state.hpp"

namespace valkeyxx {

struct session::state {
    explicit state(client::state& whose) noexcept : of{whose} {}
    state(const state&) = delete;
    state& operator=(const state&) = delete;
    ~state() {
        const clients::engine::turn turn{*of.engine};
        of.engine->exclusive().end(held);
    }

    client::state& of;
    clients::session_binding held;
};

session::session(client::state& of) : state_{std::make_unique<state>(of)} {}
session::session(session&&) noexcept = default;
session& session::operator=(session&&) noexcept = default;
session::~session() = default;

void session::run(const encoded_command& c, detail::receiver& r) {
    if (!state_) return detail::refuse_moved_from(r);
    state_->of.run(r, c.options(), [&](clients::engine& e, clients::waiting_request& request) {
        request.set_command(c.bytes(), c.facts());
        if (!e.preparer().adopt(request, c)) return;
        request.run_on(state_->held);
        e.submit(request);
    });
}

result<pipeline_result> session::try_execute(const transaction& t) {
    if (!state_) return detail::moved_from();
    return state_->of.run(t, &state_->held);
}

const config& session::settings() const noexcept {
    return state_->of.engine->settings();
}

bool session::harmless() const {
    const std::lock_guard lock{state_->of.engine->mutex()};
    return state_->held.harmless();
}

}  // namespace valkeyxx
